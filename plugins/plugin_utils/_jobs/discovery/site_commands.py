# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Checks the commands that a site has configured, without running them."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.checks import command_checks
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state

_SETTINGS = (
    "dsm_restore_steps",
    "dsm_apply_config_argv",
    "dsm_backup_now_argv",
    "dsm_isolation",
    "dsm_isolate_argv",
    "dsm_unisolate_argv",
    "dsm_open_service_steps",
)


@dataclass(frozen=True)
class CommandOptions:
    production: t.Sequence[str] = ()
    articles: str = ""


@dataclass(frozen=True)
class ControlPrograms:
    """The exit code of the search for each program that isolates nodes or redirects clients."""

    searches: t.Mapping[str, int | None] = field(default_factory=dict)


def search_control_programs(task: JobTask) -> JobResult:
    programs = command_checks.list_needed_programs(_read_commands(task), "controller")
    run_state.write_record(ControlPrograms(_search(task, programs)))
    return JobResult()


def check_commands(task: JobTask, options: CommandOptions) -> JobResult:
    """Return the ``blocking`` problems, and warn about the commands that only later steps need."""
    given = _read_commands(task)
    own = command_checks.list_needed_programs(given, "production" if task.host in options.production else "dr")
    searches = [*_search(task, own).items(), *run_state.read_record(ControlPrograms).searches.items()]
    found = [{"program": name, "rc": rc, "host": task.host if name in own else ""} for name, rc in searches]
    problems = command_checks.check_site_commands(given, found, options.articles)
    blocking = [problem.as_dict() for problem in problems if problem.is_hard]
    for_later = [problem for problem in problems if not problem.is_hard]
    return JobResult({"blocking": blocking}, [TaskMessage(SummaryFields(warning=for_later))])


def _read_commands(task: JobTask) -> Result:
    return {name: task.setting(name) for name in _SETTINGS}


def _search(task: JobTask, programs: t.Iterable[str]) -> dict[str, int | None]:
    return {name: task.run_program("sh", "-c", 'command -v -- "$1"', "sh", name).get("rc") for name in programs}
