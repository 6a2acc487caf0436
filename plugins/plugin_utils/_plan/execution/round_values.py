# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the values that the task files of a round read. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ....module_utils._base.errors import Refused
from ..plan_types import Plan, Step
from ..steps.host_steps import ISOLATE
from ..steps.recovery_steps import RESTORE
from . import next_observation
from .next_round import BEGIN_RECORD, COPY_BACKUP, TaskRound, stop_round
from .restore_facts import find_catalogue_entry
from .run_facts import ObservedRun
from .step_settings import StepSettings
from .tasks.context import RunContext, StepContext, TaskValues, as_plain
from .tasks.probe_tasks import PROBE_TASKS
from .tasks.record_tasks import RunRecord, build_record_start, build_run_record
from .tasks.recovery_tasks import CopyBackupTasks, build_copy_backup
from .tasks.registry import STEP_TASKS
from .tasks.service_tasks import choose_steps_variable

Data = dict[str, t.Any]


@dataclass(frozen=True, kw_only=True)
class RoundValues:
    """The part of ``carry_out_plan`` that only the ``carry_out`` role receives."""

    round: TaskRound
    probes: dict[str, Data]
    backup_copy: CopyBackupTasks | None
    step: TaskValues | None
    record: RunRecord
    steps_variable: str


def build_round_values(run: ObservedRun, planned: Plan, next_round: TaskRound, settings: StepSettings) -> RoundValues:
    """Return the values for a round. If its step needs a setting that cannot be read, the round only reports that."""
    begins_record = BEGIN_RECORD in next_round["files"]
    # A rehearsal that cleans up starts its record before the preflight checks, so that a refusal is recorded too.
    begins_rehearsal = settings.role.cleans_up and not run.goal.done and not run.goal.rehearsal_ended
    if begins_record or begins_rehearsal:
        run_id = _find_record_to_continue(run, planned) or settings.role.run_id or settings.role.new_run_id
        settings = replace(settings, run_id=run_id)
    if settings.run_id:
        next_round = {**next_round, "after": {**next_round["after"], "run_id": settings.run_id}}

    context = RunContext(run, settings)
    restore = next((step for step in planned.steps if step.kind is RESTORE), None)
    copies = COPY_BACKUP in next_round["files"]
    start = None
    if settings.is_followed and (begins_record or begins_rehearsal):
        start = build_record_start(context, begins_with_copy=begins_record and copies)
    values = RoundValues(
        round=next_round,
        probes={},
        backup_copy=None,
        step=None,
        record=build_run_record(context, find_catalogue_entry(run, restore).get("id", "") if restore else "", start),
        steps_variable=choose_steps_variable(run),
    )
    try:
        return _add_task_values(values, context, planned, restore if copies else None)
    except Refused as error:
        # A failed plan would replace the last one, from which a rehearsal knows that it has to clean up.
        return replace(values, round=stop_round([], [reason.as_dict() for reason in error.reasons]))


def _find_record_to_continue(run: ObservedRun, planned: Plan) -> str:
    """Return the ID of the host's recovery record, or "" if there is none or it belongs to an earlier disaster."""
    cluster = run.site.cluster_on(run.subject())
    has_been_production = bool(cluster and cluster.generation)
    restores_again = any(step.kind is RESTORE for step in planned.steps)
    return "" if has_been_production and restores_again else run.host()["run_id"]


def _add_task_values(values: RoundValues, context: RunContext, planned: Plan, copied: Step | None) -> RoundValues:
    run, settings = context.run, context.settings
    if probes := next_observation.list_due_probes(run, planned):
        return replace(values, probes={name: as_plain(PROBE_TASKS[name](context, planned)) for name in probes})
    if not settings.is_followed or planned.refusals or not planned.steps:
        return values
    step = planned.steps[0]
    if copied:
        copy = build_copy_backup(StepContext(run, settings, copied), precedes_isolation=step.kind is ISOLATE)
        values = replace(values, backup_copy=copy)
    waived = sorted({refusal.code for refusal in planned.accepted if refusal.step == step})
    return replace(values, step=STEP_TASKS[step.kind.name](StepContext(run, settings, step, waived)))
