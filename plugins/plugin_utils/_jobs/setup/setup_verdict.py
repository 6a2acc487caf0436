# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Judges the findings of ``check_setup``."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory import connection_variables
from ..._inventory.checks.setup_findings import (
    ApiFindings,
    ControllerFindings,
    HostFindings,
    NextPlaybookFindings,
    StoreFindings,
)
from ..._output.task_results import TaskMessage
from ..._settings import run_state
from ..._setup.setup_report import SetupFindings, SetupReport, build_setup_report
from .host_survey import read_connection_defaults

#: The variables in which hosts register the test of pipelining, and the first task of ``configure_backup``
_PIPELINING = "__setup_check_pipelining"
_CONFIG = "backup_config_look"


@dataclass(frozen=True)
class NextChecksOptions:
    finished: str = ""


def report_setup(task: JobTask) -> JobResult:
    """Show the result, and return the problems that block the setup."""
    report = _judge_findings(task, task.accepted)
    return JobResult({"reasons": [reason.as_dict() for reason in report.reasons]}, [TaskMessage(report.fields)])


def track_next_checks(task: JobTask, options: NextChecksOptions) -> JobResult:
    """Return the checks of the next playbooks that each host runs, or record that the task's host has run one."""
    if options.finished:
        found = run_state.read_record(NextPlaybookFindings, task.host)
        pending = [name for name in found.pending if name != options.finished]
        run_state.write_record(replace(found, pending=pending), task.host)
        return JobResult()
    # The other playbooks' checks require reachable hosts and readable variables.
    is_blocked = bool(_judge_findings(task, accepted=[]).reasons)
    if is_blocked:
        return JobResult({"checks": {host: [] for host in task.play_hosts}})
    checks = {host: _list_next_checks(task, host) for host in task.play_hosts}
    for host, names in checks.items():
        has_failed = host not in task.remaining_hosts
        run_state.write_record(NextPlaybookFindings(pending=["survey"] if has_failed else names), host)
    return JobResult({"checks": checks})


def _list_next_checks(task: JobTask, host: str) -> list[str]:
    site = task.site
    checks = {
        "backup_config": host in site.nodes and bool(task.setting("dsm_backup", host)),
        "store": host in site.stores,
        "dr_node": host in site.dr_nodes,
    }
    return [name for name, is_needed in checks.items() if is_needed]


def _judge_findings(task: JobTask, accepted: list[str]) -> SetupReport:
    # Ansible collects all variables of a host each time it is looked up.
    hosts = {host: task.hostvars[host] for group in task.site.setup_groups for host in task.groups.get(group, ())}
    surveys = {host: run_state.read_record(HostFindings, host) for host in hosts}
    defaults = read_connection_defaults()
    proposed = {
        host: connection_variables.propose_from_tests(known, surveys[host].interpreter, known.get(_PIPELINING) or {})
        for host, known in hosts.items()
    }
    found = SetupFindings(
        hosts=surveys,
        store=run_state.read_record(StoreFindings, task.site.store),
        controller=run_state.read_record(ControllerFindings),
        api=run_state.read_record(ApiFindings),
        next_playbooks={host: run_state.read_record(NextPlaybookFindings, host) for host in hosts},
        configs={host: known[_CONFIG] for host, known in hosts.items() if _CONFIG in known},
        faster_settings={host: connection_variables.list_faster_settings(proposed[host], defaults) for host in hosts},
    )
    return build_setup_report(
        task.hostvars, task.groups, task.site.group_names, found, accepted, task.inventory_sources
    )
