# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the ``ansible-playbook`` and ``ansible`` commands that fixes offer. No side effects.

The summary later adapts each command to how the run was started.
"""

from __future__ import annotations

import json
import re
import shlex
import typing as t

#: The beginning of a Jinja template
TEMPLATE = re.compile(r"\{[{%#]")
#: What ansible-core puts in place of a secret since 2.22, also in the middle of a word
MASK = "$REDACTED$"
#: Stands for the playbook of this run with all its options
THIS_RUN = "THIS_RUN"
#: Stands for the DR node where a message cannot know it. The summary replaces it if it can.
HOST = "HOST"
#: Stands for the operator's name. The operator replaces it.
YOUR_NAME = "YOUR-NAME"
#: Other spellings of that placeholder, including what Ansible keeps of an unquoted value with a space
_PLACEHOLDER = re.compile(r"\W*your([\s_-]*name)?\W*", re.IGNORECASE)


class AnsibleCommand(t.NamedTuple):
    """An ``ansible-playbook`` or ``ansible`` command."""

    playbook: str
    variables: t.Mapping[str, t.Any] = {}
    check: bool = False
    inventory: str = "inventory"
    #: The arguments of ``ansible``, quoted for a shell, if there is no playbook
    ad_hoc: str = ""

    def __hash__(self) -> int:
        return hash((self.playbook, self.check, self.ad_hoc))

    @classmethod
    def from_dict(cls, data: t.Mapping[str, t.Any]) -> AnsibleCommand:
        """Build a command from the result of :meth:`as_dict`, or from a task's arguments."""
        return cls(
            str(data.get("playbook") or ""),
            dict(data.get("variables") or {}),
            bool(data.get("check")),
            str(data.get("inventory") or "inventory"),
            str(data.get("ad_hoc") or ""),
        )

    def as_dict(self) -> dict[str, t.Any]:
        """Return the fields that differ from their defaults, as plain data."""
        fields = self._replace(variables=dict(self.variables))._asdict()
        return {name: value for name, value in fields.items() if value != self._field_defaults.get(name, "")}

    @property
    def is_rerun(self) -> bool:
        return self.playbook == THIS_RUN

    @property
    def line(self) -> str:
        """The command for readers who see no summary. A rerun lists only the options that it adds."""
        options = [format_extra_var(name, value) for name, value in drop_unsafe_variables(self.variables).items()]
        if self.check:
            options.append("--check")
        if self.is_rerun:
            return " ".join(["rerun with", *options]) if options else ""
        inventory = shlex.quote(self.inventory)
        if self.ad_hoc:
            return f"ansible -i {inventory} {self.ad_hoc}"
        return " ".join([f"ansible-playbook -i {inventory} kmsops.fortanix_dsm.{self.playbook}", *options])


def build_command(playbook: str, **variables: str) -> AnsibleCommand:
    """Return the command that runs one of the collection's playbooks. Empty variables are omitted."""
    return AnsibleCommand(playbook, {name: value for name, value in variables.items() if value})


def build_rerun(**variables: str) -> AnsibleCommand:
    """Return the command that repeats this run, with additional variables."""
    return AnsibleCommand(THIS_RUN, variables)


def build_prepare_command(host: str = HOST) -> AnsibleCommand:
    """Return the command that prepares a DR node."""
    return build_command("prepare_dr_node", dsm_confirm=host)


def build_back_out_command(host: str = HOST) -> AnsibleCommand:
    """Return the command that abandons a DR node's preparation."""
    return build_command("prepare_dr_node", dsm_confirm=host, dsm_back_out="true")


def build_rehearse_command(host: str = HOST) -> AnsibleCommand:
    """Return the command that rehearses the recovery on a DR node."""
    return build_command("rehearse", dsm_rehearsal_host=host)


def drop_unsafe_variables(variables: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Remove variables that a shell or Ansible would execute, since they may come from an untrusted host.

    Masked names are kept, because the command would otherwise look complete but have a different meaning.
    """
    return {
        name: value
        for name, value in variables.items()
        if name.replace(MASK, "_").isidentifier() and not TEMPLATE.search(format_value(value))
    }


def format_person(name: t.Any) -> str:
    """Return a person's name on one line."""
    printable = "".join(letter if letter.isprintable() else " " for letter in str(name or ""))
    return " ".join(printable.split())


def format_value(value: t.Any) -> str:
    """Return a value as an operator would type it."""
    if value is None:
        return ""
    return str(value) if isinstance(value, str) else json.dumps(value, ensure_ascii=False)


def format_extra_var(variable: str, value: t.Any) -> str:
    """Return the option that sets a variable.

    A person's name is quoted twice, because both the shell and Ansible split values at spaces.
    """
    text = format_value(value)
    is_name = variable.endswith("_by") and bool(text)
    if isinstance(value, (list, dict)) or re.search(r'["\\$`!]', variable + text):
        return f"-e {shlex.quote(format_value({variable: value}))}"
    if "'" in text:
        return f'-e "{variable}=\\"{text}\\""'
    if is_name or not re.fullmatch(r"[\w@%+=:,./-]*", text):
        return f"-e \"{variable}='{text}'\""
    return f"-e {variable}={text}"


def is_name_placeholder(name: str) -> bool:
    """Whether a command was pasted without replacing :data:`YOUR_NAME`."""
    return bool(_PLACEHOLDER.fullmatch(name))
