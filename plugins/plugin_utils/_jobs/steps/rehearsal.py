# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Plans what the ``rehearsal`` role asks of ``carry_out``, and describes a rehearsal's failure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.reason_wording import build_refusal_result
from ..._common.summary_fields import SummaryFields
from ..._inventory.checks import role_calls
from ..._inventory.rehearsal_hosts import choose_rehearsal_spares, parse_rehearsal_hosts
from ..._output.task_results import TaskMessage
from ..._plan.facts.node_regions import AWAY_STEPS
from ..._plan.observe.host_reports import Result
from ..._redirect import rehearsal_checks, task_files
from ..._settings.scenarios import parse_scenario
from .setting_source import TaskSettingSource
from .step_failure import RescuedFailure


@dataclass(frozen=True)
class RehearsalOptions:
    chosen: t.Sequence[str] = ()
    hosts: t.Sequence[str] = ()


@dataclass(frozen=True)
class CleanUpOptions:
    problem: Result = field(default_factory=dict)
    host_state: str = ""
    has_other_hosts: bool = False


def plan_rehearsal(task: JobTask, options: RehearsalOptions) -> JobResult:
    # The planner refuses the settings that are unreadable.
    read = TaskSettingSource(task, store="").read_or_default
    listed = options.chosen or parse_rehearsal_hosts(task.setting("dsm_rehearsal_host"))
    standby = [host for host in dict.fromkeys((*task.site.spare_nodes, *options.hosts)) if host != task.host]
    spares = choose_rehearsal_spares(task.hostvars, listed, standby, read("dsm_rehearsal_expand"))
    own_checks, redirection = read("dsm_rehearsal_checks"), read(AWAY_STEPS)
    backup = str(task.setting("dsm_backup_id"))
    checks = [
        *({**problem.as_dict(), "refuse": True} for problem in _check_conditions(task, backup)),
        *spares["checks"],
        *rehearsal_checks.validate_rehearsal_checks(own_checks, task.inventory_sources, redirection),
    ]
    is_called_directly = role_calls.has_own_playbook(task.variables)
    return JobResult(
        {
            "dr_node": next(iter(listed), ""),
            "size": 1 + len(spares["hosts"]),
            # Even if they do not join, these hosts are cleaned up after an interrupted rehearsal.
            "other_hosts": choose_rehearsal_spares(task.hostvars, listed, standby, expands=True)["hosts"],
            "backup": backup,
            "check_names": rehearsal_checks.name_rehearsal_checks(own_checks),
            "preflight_checks": checks,
            "has_handlers": is_called_directly and task_files.notifies_handlers(redirection, task.inventory_sources),
        }
    )


def _check_conditions(task: JobTask, backup: str) -> t.Iterator[Problem]:
    if not task.setting("dsm_rehearsal_allowed"):
        yield Problem(
            "REHEARSAL_NOT_ALLOWED",
            f"rehearsals are not allowed on {task.host}. A rehearsal restores a copy of production's keys",
            "if rehearsals are approved on this host, set dsm_rehearsal_allowed for it in the inventory",
        )
    if parse_scenario(task.setting("dsm_scenario")) == "corrupted" and backup.strip().lower() == "latest":
        yield Problem(
            "BACKUP_TIME_MISSING",
            "the scenario is data corruption, so the newest backup would contain the corrupted data",
            Way(
                "replace the time in this command with the time when the corruption began, in UTC",
                build_rerun(dsm_backup_id="before:YYYY-MM-DDTHH:MM:SSZ"),
            ),
        )


def describe_failed_clean_up(task: JobTask, options: CleanUpOptions) -> JobResult:
    """Return the rehearsal's ``problem``, together with the reason why a node could not be cleaned up."""
    if options.host_state == "taken over":
        # The refusal to wipe such a node is correct, so it is not reported as a second error.
        warning = f"A failover has taken over {task.host}, so this rehearsal did not wipe it or change its isolation."
        return JobResult({"problem": options.problem}, [TaskMessage(SummaryFields(warning=[warning]))])
    only_spares_remain = options.host_state == "connected" and options.has_other_hosts
    reasons = [] if only_spares_remain else [_explain_remaining_isolation(task.host, options.host_state).as_dict()]
    failures = [options.problem, RescuedFailure(task).as_data()]
    return JobResult({"problem": build_refusal_result(reasons, after=failures, is_refusal=False)})


def _explain_remaining_isolation(host: str, state: str) -> Problem:
    verb = "stays" if state == "isolated" else "may still be"
    return Problem(
        "ISOLATION_STAYS",
        f"{host} {verb} isolated from clients and from production, because it could not be wiped",
        Way("correct the cause, then rerun rehearse, which will clean up first", build_rerun()),
    )
