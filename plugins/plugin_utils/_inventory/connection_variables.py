# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Proposes forks and per-host connection variables that reduce SSH round trips. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.tables import group_by_key

Result = t.Mapping[str, t.Any]

PYTHON, PIPELINING = "ansible_python_interpreter", "ansible_pipelining"
#: Each variable with all names under which an inventory can set it
_SPELLINGS = {PYTHON: (PYTHON,), PIPELINING: (PIPELINING, "ansible_ssh_pipelining")}
#: Leaves room for the hosts that a new inventory lacks, such as spare nodes
_FEWEST_FORKS = 10


def propose_forks(host_count: int) -> int:
    """Return enough forks to query all hosts in parallel, so that unreachable hosts time out together."""
    return max(host_count, _FEWEST_FORKS)


def describe_missing_forks(hosts: t.Mapping[str, Result]) -> list[str]:
    """Suggest a ``forks`` setting for ``ansible.cfg`` if this run has fewer forks than hosts.

    :param hosts: the variables of each host
    """
    forks = next((known.get("ansible_forks") for known in hosts.values()), None)
    if not forks or forks >= len(hosts):
        return []
    proposed = propose_forks(len(hosts))
    return [f"To query all hosts in parallel, set forks = {proposed} in the [defaults] section of ansible.cfg."]


def propose_from_tests(known: t.Container[str], interpreter: str, pipelined: Result) -> dict[str, t.Any]:
    """Return the connection variables that a host lacks. Inconclusive tests add nothing.

    :param known: the names of the host's variables
    :param pipelined: the result of ``id -u`` with pipelining
    """
    found: dict[str, t.Any] = {}
    if interpreter.startswith("/"):
        found[PYTHON] = interpreter
    # The result says nothing about sudo unless the command ran as root.
    if pipelined.get("rc") == 0 and pipelined["stdout"].strip() == "0":
        found[PIPELINING] = True
    elif needs_terminal(pipelined):
        found[PIPELINING] = False
    return {name: value for name, value in found.items() if not is_chosen(name, known)}


def is_chosen(name: str, known: t.Container[str]) -> bool:
    """Return whether a host has a connection variable, under any of its names."""
    return any(spelling in known for spelling in _SPELLINGS[name])


def needs_terminal(result: Result) -> bool:
    """Return whether sudo refused to run a module because of ``requiretty``."""
    return any("must have a tty" in str(result.get(key)) for key in ("msg", "module_stderr", "module_stdout"))


class ConnectionDefaults(t.NamedTuple):
    """How Ansible is configured to connect to a host that has no variables for it."""

    uses_pipelining: bool
    discovers_python: bool


def list_faster_settings(proposed: Result, defaults: ConnectionDefaults) -> list[str]:
    """Return a YAML line for each proposed variable, unless Ansible's configuration already has the same effect."""
    lines = []
    if proposed.get(PIPELINING) and not defaults.uses_pipelining:
        lines.append(f"{PIPELINING}: true")
    if PYTHON in proposed and defaults.discovers_python:
        lines.append(f"{PYTHON}: {proposed[PYTHON]}")
    return lines


def describe_slow_hosts(settings: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Suggest connection variables that would speed up an existing inventory.

    :param settings: the result of :func:`list_faster_settings` for each host
    """
    lacking = group_by_key((line, host) for host, lines in settings.items() for line in lines)
    return [f"For a faster failover, set this for {', '.join(names)}: {line}" for line, names in lacking.items()]
