# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Manages the SSH host keys stored with the inventory, and makes AWX jobs verify them. No side effects.

ansible-runner disables host key checking in each job's environment, which only variables can override.
"""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.parsers import host_keys
from ...module_utils._base.problems import UNCHECKED, Problem, Way

#: Below the directory of the inventory. Ansible would read a file at its top as an inventory.
FILE = "group_vars/known_hosts"
_HEADER = "# SSH host keys that jobs in AWX trust. Playbook discover adds hosts, and keeps your lines."
#: Holds the keys approved for a single job, in that job's copy of the project
ACCEPTED_FILE = ".dsm_accepted_host_keys"
#: The variable of job templates that has the path of :data:`FILE` in the project
PATH_VARIABLE = "__dsm_known_hosts"
#: The default of ``ansible_ssh_args``
_USUAL_ARGUMENTS = "-C -o ControlMaster=auto -o ControlPersist=60s"
#: An address that a node has reported may be any text.
_PATTERN = re.compile(r"[\w.:%\[\]-]+", re.ASCII)
#: An ssh option that decides whether unknown host keys are refused, after ``-o`` or joined to it
_STRICT_CHECKING = re.compile(r"(?:-o\s*)?StrictHostKeyChecking[=\s]+(\S+)", re.IGNORECASE)
#: ``accept-new`` is not among these values, because every host is new to a job's container.
_REFUSES_UNKNOWN_KEYS = ("yes", "true", "ask")
#: The variables with ssh options, in the order in which Ansible passes them
SSH_ARGUMENTS = ("ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args")
#: The variables that enable host key checking. The first one takes precedence.
CHECKING = ("ansible_ssh_host_key_checking", "ansible_host_key_checking")
HOW_TO_GET_KEYS = (
    f"run discover on the machine where you normally run playbooks, push the inventory's {FILE} to Git, and run "
    "awx_setup (docs/options/awx.md)"
)
NOT_CHECKED = Problem(
    "HOST_KEYS_UNCHECKED",
    "AWX jobs do not check SSH host keys, so they would send passwords, config.yaml and join tokens to any machine "
    "that responds",
    HOW_TO_GET_KEYS,
    risk=UNCHECKED,
)


class UpdatedKnownHosts(t.NamedTuple):
    """The new contents of :data:`FILE` (empty if no keys are known), and the warnings."""

    text: str
    warnings: list[Problem]


def update_known_hosts(
    existing: str, hosts: t.Sequence[host_keys.ReportedHostKeys], accepted: t.Sequence[str], path: str
) -> UpdatedKnownHosts:
    """Add the keys of new hosts to the file. A host that presents no key or a changed key keeps its existing lines."""
    usable = [host for host in hosts if _PATTERN.fullmatch(host.pattern)]
    lines, changes = host_keys.merge_host_keys(existing.splitlines() or [_HEADER], usable, accepted)
    warnings = [_describe_changed_key(change, path, accepted) for change in changes]
    if unknown := [host.name for host in usable if not host_keys.is_known_host(lines, host.pattern)]:
        message = f"{path} has no SSH host key for {', '.join(unknown)}. AWX jobs require these keys."
        warnings.append(Problem("", message))
    if lines == existing.splitlines():
        return UpdatedKnownHosts(existing, warnings)
    return UpdatedKnownHosts("" if lines == [_HEADER] else "\n".join(lines) + "\n", warnings)


def _describe_changed_key(change: host_keys.HostKeyChange, path: str, accepted: t.Sequence[str]) -> Problem:
    tokens = [*accepted, f"{host_keys.CHANGED}:{change.shown[0]}"]
    replacing = Way("if they match, replace the key", build_command("discover", dsm_accept=",".join(tokens)))
    message = f"{change.message}. {path} keeps the old key"
    return Problem(host_keys.CHANGED, message, [change.remedy, replacing], subject=change.name)


def build_host_key_variables(path: str, own_arguments: str = "") -> dict[str, t.Any]:
    """Return the variables that restrict a job's connections to known hosts.

    :param path: the path of :data:`FILE` within the project, which is the job's working directory
    :param own_arguments: the team's ``ansible_ssh_args``. They come last, because ssh uses the first value of an
        option.
    """
    options = ("StrictHostKeyChecking=yes", f'GlobalKnownHostsFile="{path}"', f"UserKnownHostsFile={ACCEPTED_FILE}")
    checking = " ".join(f"-o {shlex.quote(option)}" for option in options)
    return {
        "ansible_host_key_checking": True,
        "ansible_ssh_args": f"{checking} {own_arguments or _USUAL_ARGUMENTS}",
        PATH_VARIABLE: path,
    }


def are_host_keys_checked(variables: t.Mapping[str, t.Any], by_default: t.Any = False) -> bool:
    """Return whether SSH refuses a host whose key it does not know.

    :param variables: the connection variables
    :param by_default: Ansible's own setting for host key checking, which ansible-runner turns off
    """
    setting = next((variables[name] for name in CHECKING if variables.get(name) is not None), by_default)
    of_ansible = [] if boolean(str(setting), strict=False) else ["no"]
    first, common, extra = (_list_checking_options(str(variables.get(name) or "")) for name in SSH_ARGUMENTS)
    # ssh uses the first value of an option.
    in_effect, *_ignored = [*first, *of_ansible, *common, *extra, "ask"]
    return in_effect in _REFUSES_UNKNOWN_KEYS


def _list_checking_options(arguments: str) -> list[str]:
    """Return the values of ``StrictHostKeyChecking``, except for those within a jump host's command."""
    try:
        words = shlex.split(arguments)
    except ValueError:
        # Ansible cannot connect with these arguments, and reports that itself.
        return []
    return [option[1].lower() for option in map(_STRICT_CHECKING.fullmatch, words) if option]


def describe_missing_key_file(path: str) -> Problem:
    """Return the warning for a job whose project lacks the host key file."""
    message = f"{path} is missing from the project, so this job has no trusted host keys."
    return Problem("", message, "push that file to Git and run awx_setup")


def select_accepted_hosts(accepted: t.Container[str], hosts: t.Iterable[str]) -> list[str]:
    """Return the hosts whose new key the operator has approved for this job."""
    return [host for host in hosts if f"{host_keys.CHANGED}:{host}" in accepted]


def build_key_fetch_argv(address: str, port: str, arguments: t.Iterable[str], file: str) -> list[str]:
    """Return the command that adds a host's key to a file. The command offers no credentials, so its login fails.

    :param arguments: the team's ssh options, which may specify a jump host
    """
    options = (
        "StrictHostKeyChecking=accept-new",
        f'UserKnownHostsFile="{file}"',
        "GlobalKnownHostsFile=/dev/null",
        "PreferredAuthentications=none",
        "BatchMode=yes",
        "ControlPath=none",
        "ConnectTimeout=10",
        *([f"Port={port}"] if port else []),
    )
    ours = [word for option in options for word in ("-o", option)]
    theirs = [word for text in arguments for word in shlex.split(text)]
    return ["ssh", *ours, *theirs, "--", address, "true"]


def explain_missing_host_keys(hosts: t.Sequence[str]) -> Problem:
    """Return the reason to refuse a setup whose jobs could not connect to these hosts."""
    return Problem(
        "UNKNOWN_HOST",
        f"the inventory's {FILE} has no SSH host key for {', '.join(hosts)}, so jobs will not connect to these hosts",
        "run discover while the hosts are reachable, or add their keys manually. Then push the file and rerun "
        "awx_setup",
    )
