# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Judges the nodes' configuration files and a new delivery login, before the backup settings are changed."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields, read_entries
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._setup import config_selection


@dataclass(frozen=True)
class ComparisonOptions:
    hosts: t.Sequence[str] = ()
    results: t.Sequence[Result] | None = None


@dataclass(frozen=True)
class LoginOptions:
    trial: Result = field(default_factory=dict)
    accepted: t.Sequence[str] = ()


def compare_config_files(task: JobTask, options: ComparisonOptions) -> JobResult:
    """Return the host whose file is applied ``first``."""
    found = options.results
    if found is None:
        found = [task.hostvars[host].get("backup_config_look") or {} for host in options.hosts]
    reasons = config_selection.check_config_files(found, options.hosts, task.setting("dsm_config_path"))
    if reasons:
        return JobResult(refusals=[Problem.from_dict(reason) for reason in reasons])
    return JobResult({"first": config_selection.choose_config_host(found, options.hosts)})


def judge_login(_task: JobTask, options: LoginOptions) -> JobResult:
    trial = options.trial
    if trial.get("reasons"):
        return JobResult(refusals=[Problem.from_dict(reason) for reason in trial["reasons"]], accepted=options.accepted)
    warnings = config_selection.warn_of_untested_login(trial)
    fields = SummaryFields(note=read_entries(trial.get("worked")), warning=read_entries(warnings))
    return JobResult(messages=[TaskMessage(fields, is_lasting=True)])
