# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Finds mistyped names among a run's ``-e`` options and a playbook's decisions."""

from __future__ import annotations

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import EvaluatedVariables, JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._settings import value_origins
from ..._settings.extra_variables import check_extra_variables


def check_option_names(task: JobTask, only_warns: bool = False, deletes_backups: bool = False) -> JobResult:
    """Refuse a run that would ignore an option, or warn if it must continue."""
    names = value_origins.list_playbook_names(task.hostvars)
    found = check_extra_variables(
        task.hostvars,
        [*task.site.nodes, *task.site.dr_nodes],
        task.accepted,
        deletes_backups,
        of_playbook=names,
        task_vars=EvaluatedVariables(task, names),
    )
    typos = [Problem.from_dict(reason) for reason in found]
    if typos and only_warns:
        return JobResult(messages=[TaskMessage(SummaryFields(warning=typos))])
    return JobResult(refusals=typos, accepted=task.accepted)
