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


def propose_connection_variables(host: str, known: Result) -> dict[str, t.Any]:
    """Return the connection variables to add for a host. Inconclusive tests add nothing.

    :param known: the host's variables, including the results of ``try_connections.yml``
    """
    found: dict[str, t.Any] = {}
    python = _find_host_result(known.get("__discover_pythons"), host)
    if python.get("rc") == 0 and python["stdout"].startswith("/"):
        found[PYTHON] = python["stdout"].strip()
    pipelined = _find_host_result(known.get("__discover_pipelining"), host)
    # The result says nothing about sudo unless the command ran as root.
    if pipelined.get("rc") == 0 and pipelined["stdout"].strip() == "0":
        found[PIPELINING] = True
    elif needs_terminal(pipelined):
        found[PIPELINING] = False
    return {name: value for name, value in found.items() if not any(one in known for one in _SPELLINGS[name])}


def needs_terminal(result: Result) -> bool:
    """Return whether sudo refused to run a module because of ``requiretty``."""
    return any("must have a tty" in str(result.get(key)) for key in ("msg", "module_stderr", "module_stdout"))


def describe_slow_hosts(hosts: t.Mapping[str, Result]) -> list[str]:
    """Suggest connection variables that would speed up an existing inventory.

    :param hosts: the variables of each host
    """
    lacking = group_by_key(
        (line, host) for host, known in hosts.items() for line in _list_missing_variables(host, known)
    )
    return [f"For a faster failover, set this for {', '.join(names)}: {line}" for line, names in lacking.items()]


def _list_missing_variables(host: str, known: Result) -> t.Iterator[str]:
    """Yield a YAML line for each useful variable, unless Ansible's configuration already has the same effect."""
    proposed = propose_connection_variables(host, known)
    configured = known.get("__setup_check_configured") or {}
    if proposed.get(PIPELINING) and not configured.get("pipelining"):
        yield f"{PIPELINING}: true"
    if PYTHON in proposed and str(configured.get("python")).startswith("auto"):
        yield f"{PYTHON}: {proposed[PYTHON]}"


def _find_host_result(loop: Result | None, host: str) -> Result:
    results = (loop or {}).get("results") or ()
    return next((result for result in results if result["__discover_tried"] == host), {})
