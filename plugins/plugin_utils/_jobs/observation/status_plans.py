# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Makes the plans with the goal ``status``, which describe a site that has just been observed."""

from __future__ import annotations

import typing as t
from collections import ChainMap

from ....module_utils._base.errors import DsmError
from ..._action import plan_call
from ..._action.job_task import JobTask
from ..._action.planner_observations import JUST_OBSERVED
from ..._plan.observe.host_reports import Result
from ..._settings.setting_lookup import Evaluate


def plan_status(task: JobTask, **options: object) -> Result:
    """Return the result of the ``plan`` module for the task's host. A failed result has no state."""
    return plan_status_with(task, task.variables, task.evaluate, options)


def plan_status_with(task: JobTask, variables: Result, evaluate: Evaluate, options: t.Mapping[str, object]) -> Result:
    """Return :func:`plan_status` with the settings in these variables."""
    known: Result = ChainMap({JUST_OBSERVED: True}, t.cast("dict[str, t.Any]", variables))
    extra_vars = task.definition.get_variable_manager().extra_vars
    try:
        params = plan_call.validate_options({"goal": "status", **options})
        planned = plan_call.make_plan(params, known, evaluate, task.is_preview, extra_vars)
    except DsmError as error:
        return {**error.as_result(), "failed": True}
    plan_call.announce_next_step(planned)
    return planned
