# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The commands that messages name. The summary of a run adapts them to how that run was started. Pure."""

from __future__ import annotations

import json
import re
import shlex
import typing as t

#: An option that sets variables, without the punctuation after it
OPTION = r"""-e (?:"(?:\\.|[^"\\])*"|'[^']*'(?:"'"'[^']*')*|\S*[^\s.,;])"""
#: A module of the collection that runs on a group, with its arguments
_MODULE = r"""\w+ -b -m kmsops\.fortanix_dsm\.\w+ -a '[^']*'(?:"'"'[^']*')*"""
#: One word for a shell, as ``shlex.quote`` writes it
_WORD = r"""(?:[\w@%+=:,./~-]*[\w/]|'[^']*'(?:"'"'[^']*')*)"""
#: A command with its inventory, its playbook and its options, and the punctuation after it
COMMAND = re.compile(
    rf"ansible(?:-playbook)? -i ({_WORD}|\.+) (?:kmsops\.fortanix_dsm\.(\w+))?"
    rf"((?: ?{OPTION}| ?-m ping {_WORD}|{_MODULE}| --check)*)[.,;]?"
)
#: The beginning of a Jinja template
TEMPLATE = re.compile(r"\{[{%#]")
#: Stands for the playbook of this run with all its options. Only the summary writes it, and replaces it.
THIS_RUN = "THIS_RUN"
#: Stands for the DR node where a message cannot know it. The summary replaces it if it can.
HOST = "HOST"
#: Stands for the name of a person. People replace it.
YOUR_NAME = "YOUR-NAME"
#: The same in other spellings, and what Ansible leaves of it if it has a blank and lacks the inner quotes
_PLACEHOLDER = re.compile(r"\W*your([\s_-]*name)?\W*", re.IGNORECASE)
#: Playbooks that a sentence may tell people to run, with the variables that they need
_NEEDS: dict[str, dict[str, str]] = {
    **{name: {} for name in ("cluster_status", "recover_nodes", "label_datacenters", "simulate_quorum")},
    **{name: {} for name in ("configure_backup", "ship_backups", "verify_backups", "prune_backups", "escrow_parts")},
    "save_former_production": {},
    "prepare_dr_node": {"dsm_confirm": HOST},
    "test_dr_node": {"dsm_confirm": HOST},
    "fail_over": {"dsm_confirm": HOST},
    "declare_production": {"dsm_attested_by": YOUR_NAME},
}
#: Such a sentence, unless the playbook is to be run again, or from somewhere else
_RUN_A_PLAYBOOK = re.compile(
    rf"\b[Rr]un (?:playbook )?({'|'.join(_NEEDS)})\b(?! again| (?:once )?from).*?(?:\.(?= )|$)"
)
#: What a summary may take for advice of the collection, or its reader
_ADVICE = re.compile(rf"ansible(-playbook)? -i|\s-e \S|\b[Rr]un (playbook )?({'|'.join(_NEEDS)})|\bssh \S+ sudo")


def reads_like_advice(name: str) -> bool:
    """Whether a name that somebody else has chosen looks like a command, or an option to add."""
    return bool(_ADVICE.search(name))


def defused(text: str) -> str:
    """Return a text with such a name, in which nothing looks like that any more."""
    return _ADVICE.sub(lambda found: found[0].replace(" ", "\\x20"), text)


def text_of(value: t.Any) -> str:
    """Return a value as people type it."""
    if value is None:
        return ""
    return str(value) if isinstance(value, str) else json.dumps(value, ensure_ascii=False)


def option(variable: str, value: t.Any) -> str:
    """Return the option that sets a variable.

    The name of a person is quoted twice, because both the shell and Ansible split a value at its blanks.
    """
    text = text_of(value)
    is_name = variable.endswith("_by") and bool(text)
    if isinstance(value, (list, dict)) or re.search(r'["\\$`!]', text):
        return f"-e {shlex.quote(text_of({variable: value}))}"
    if "'" in text:
        return f'-e "{variable}=\\"{text}\\""'
    if is_name or not re.fullmatch(r"[\w@%+=:,./-]*", text):
        return f"-e \"{variable}='{text}'\""
    return f"-e {variable}={text}"


def read_options(text: str) -> dict[str, t.Any]:
    """Return the variables that the options in a text set, as :func:`option` writes them."""
    found: dict[str, t.Any] = {}
    for written in re.findall(OPTION, text):
        try:
            word = shlex.split(written)[1]
            name, _equals, value = word.partition("=")
            is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in "'\""
            if word.startswith("{"):
                found.update(json.loads(word))
            else:
                found[name] = value[1:-1] if is_quoted else value
        except ValueError:
            # A message may quote anything, and the summary must not fail at it.
            continue
    # It must not pass on what a shell or Ansible would run, either.
    return {name: value for name, value in found.items() if name.isidentifier() and not TEMPLATE.search(text_of(value))}


#: Options with which a person confirms a wipe, or accepts a cluster as production
ATTESTED = option("dsm_attested_by", YOUR_NAME)
ACCEPTED = option("dsm_accepted_by", YOUR_NAME)


def is_placeholder(name: str) -> bool:
    """Whether a command was pasted without replacing :data:`YOUR_NAME`."""
    return bool(_PLACEHOLDER.fullmatch(name))


def command(playbook: str, *options: str, **variables: str) -> str:
    """Return the command that runs a playbook of the collection."""
    given = [option(name, value) for name, value in variables.items()]
    return " ".join([f"ansible-playbook -i inventory kmsops.fortanix_dsm.{playbook}", *given, *options])


def prepare(host: str = HOST) -> str:
    """Return the command that prepares a DR node."""
    return command("prepare_dr_node", dsm_confirm=host)


def rehearse(host: str = HOST) -> str:
    """Return the command that rehearses the recovery on a DR node."""
    return command("rehearse", dsm_rehearsal_host=host)


def with_commands(text: str) -> str:
    """Return the text with a command after each sentence that only names a playbook, as in "then run ship_backups"."""
    return _RUN_A_PLAYBOOK.sub(
        lambda mention: mention[0] if COMMAND.search(mention[0]) else f"{mention[0]} {_whole(mention[1])}", text
    )


def _whole(playbook: str) -> str:
    return command(playbook, **_NEEDS[playbook])
