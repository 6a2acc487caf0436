# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the ``carry_out`` task files to include before the run plans again. No side effects."""

from __future__ import annotations

import itertools
import typing as t

from ..facts.site_facts import serves_clients
from ..plan_types import Plan, Step
from ..site import Site
from ..steps.copy_step import BackupCopyStep, find_backup_copy_step
from ..steps.host_steps import ISOLATE, RESET
from ..steps.recovery_steps import CHECK_KEYS, RESTORE
from ..steps.store_steps import BACK_UP, SHIP, VERIFY
from . import next_observation
from .restore_facts import find_catalogue_entry
from .run_facts import ObservedRun

Data = dict[str, t.Any]
BEGIN_RECORD = "record/begin_record"
COPY_BACKUP = "copy_backup"


class TaskFiles(t.TypedDict):
    """Task files that are included under one title."""

    title: str
    #: Names without ``.yml``. Empty if the run has finished.
    files: list[str]


class TaskRound(TaskFiles):
    """The task files that run between two plans."""

    #: The files that ``copy_backup.yml`` includes after the copy
    then: TaskFiles
    #: The ``after`` option for the plan that ends the round
    after: Data
    #: The reasons that ``refuse.yml`` reports
    refusals: list[Data]


_NOTHING = TaskFiles(title="", files=[])


class PendingChores(t.NamedTuple):
    """Housekeeping that has become necessary since the previous plan."""

    watcher_is_behind: bool
    has_news: bool
    clients_have_come: bool = False


class AfterOptions(t.NamedTuple):
    """The next plan's ``after`` option for each kind of round."""

    tries: Data
    chores: Data
    step: Data


class StepPosition(t.NamedTuple):
    """A run's position, as in "Step 3 of 7"."""

    number: int = 0
    total: int = 0
    #: The step that was planned to come next, from :func:`_identify_first_step`
    expected: str = ""

    def following(self, steps_left: int, step: str = "") -> StepPosition:
        """Return the next step's position. The numbers of steps that have become unnecessary are skipped.

        :param step: the next step. If it is the expected step, any unnecessary steps come later.
        """
        total = max(self.total, self.number + steps_left)
        is_expected = bool(step) and step == self.expected
        return StepPosition(self.number + 1 if is_expected else total - steps_left + 1, total)

    def last_of(self, count: int) -> StepPosition:
        """Return the position of the last of ``count`` steps that start at this position."""
        return self._replace(number=self.number + count - 1)

    def title(self, *summaries: str) -> str:
        """Return the title for one or more steps that start at this position and run together."""
        if self.total == 1:
            return f"Step: {summaries[0]}"
        last = self.last_of(len(summaries))
        numbers = f"Step {self.number}" if last == self else f"Steps {self.number} to {last.number}"
        return f"{numbers} of {self.total}: {', '.join(summaries)}"


def plan_next_round(
    run: ObservedRun,
    planned: Plan,
    chores: PendingChores,
    after: AfterOptions,
    last: StepPosition,
    refusals: list[Data],
) -> TaskRound:
    """Return the next round of tasks.

    Probes take priority, followed by a refusal, the first step and any remaining housekeeping.

    :param refusals: the plan's refusals as plain data
    """
    if tries := [f"probe/try_{name}" for name in next_observation.list_due_probes(run, planned)]:
        return _build_round("Check the prerequisites for later steps", [*tries, "plan"], after.tries)
    first = _list_chore_files(chores) if run.goal.done else _list_record_files(run, planned)
    if chores.clients_have_come:
        first = ["record/record_clients_served", *first]
    if planned.refusals:
        return stop_round(first, refusals)
    if planned.steps:
        return _plan_step_round(run, planned, first, after, last)
    return _build_round("Finish", [*first, "plan"] if first else [], after.chores)


def stop_round(first: list[str], refusals: list[Data]) -> TaskRound:
    """Return the round that ends a run with a refusal, after these files."""
    files = [*first, "refuse"]
    return TaskRound(title="Stop before the next step", files=files, then=_NOTHING, after={}, refusals=refusals)


def _build_round(title: str, files: list[str], after: Data, then: TaskFiles = _NOTHING) -> TaskRound:
    return TaskRound(title=title, files=files, then=then, after=after, refusals=[])


def _plan_step_round(
    run: ObservedRun, planned: Plan, first: list[str], after: AfterOptions, last: StepPosition
) -> TaskRound:
    """Return the round for the first step. If the backup must be copied first, the copy is part of the same round."""
    step = planned.steps[0]
    is_last_phase = step.kind is RESTORE and all(later.kind is not CHECK_KEYS for later in planned.steps)
    ending = ["record/end_without_key_check"] if is_last_phase and run.goal.traits.is_failover else []
    files = [
        f"steps/{step.kind.name}",
        *ending,
        *_list_observation_files(next_observation.plan_next_observation(run, planned.steps)),
        "plan",
    ]
    copied = after.chores.get("copied", "")
    copy = _find_pending_copy(run, planned, copied)
    if not copy or copy.before:
        position = last.following(len(planned.steps) + bool(copy), _identify_first_step(planned.steps))
        summaries = [joint.summary(run.site) for joint in list_joint_steps(planned.steps, run.site)]
        end = position.last_of(len(summaries))._replace(expected=_identify_first_step(planned.steps[len(summaries) :]))
        after_step = {**after.step, "position": list(end), "copied": copied}
        return _build_round(position.title(*summaries), [*first, *files], after_step)
    position = last.following(len(planned.steps) + 1)
    second = position.following(len(planned.steps))
    return _build_round(
        title=position.title(copy.summary),
        files=[*first, COPY_BACKUP],
        then=TaskFiles(title=second.title(step.summary(run.site)), files=files),
        after={**after.step, "position": list(second), "copied": _read_backup_id(run, copy)},
    )


def _identify_first_step(steps: t.Sequence[Step]) -> str:
    return f"{steps[0].kind.name} {steps[0].host}" if steps else ""


def list_joint_steps(steps: t.Sequence[Step], site: Site) -> list[Step]:
    """Return the first step and any others that its tasks also perform, such as shipping and verifying a backup."""
    joint = [steps[0]]
    for previous, step in itertools.pairwise(steps):
        ships_it = previous.kind is BACK_UP and step.kind is SHIP
        verifies_it = previous.kind is SHIP and step.kind is VERIFY and not site.find_numbered_backup(step.backup)
        if not (ships_it or verifies_it):
            break
        joint.append(step)
    return joint


def _find_pending_copy(run: ObservedRun, planned: Plan, copied: str) -> BackupCopyStep | None:
    """Return the backup copy that is still needed, if any.

    If the host must be isolated again, it has been wiped since the last copy and needs a new one.

    :param copied: the ID of the last backup that this run copied
    """
    copy = find_backup_copy_step(planned.steps, run.site)
    if not copy or planned.steps[copy.before].kind is ISOLATE:
        return copy
    return None if _read_backup_id(run, copy) == copied else copy


def _read_backup_id(run: ObservedRun, copy: BackupCopyStep) -> str:
    return str(find_catalogue_entry(run, copy.restore)["id"])


def recovery_serves_clients(run: ObservedRun, planned: Plan) -> bool:
    """Return whether clients use the restored cluster of an ``open`` goal. False if the run has nothing to do."""
    cluster = run.site.cluster_on(run.goal.host)
    if run.goal.kind != "open" or not cluster:
        return False
    starts_over = any(step.kind is RESET for step in planned.steps)
    has_work = bool(run.goal.done or planned.steps)
    return has_work and not starts_over and serves_clients(cluster, run.site)


def _list_chore_files(chores: PendingChores) -> list[str]:
    is_due = {"record/update_watcher": chores.watcher_is_behind, "show_plan_changes": chores.has_news}
    return [file for file, due in is_due.items() if due]


def _list_record_files(run: ObservedRun, planned: Plan) -> list[str]:
    """Return the task files that record a recovery.

    A rehearsal that cleans up afterwards has already started its record, before the preflight checks.
    """
    kinds = {step.kind for step in planned.steps}
    cleans_up = run.goal.kind == "rehearse" and not run.goal.keep_cluster
    is_due = {
        BEGIN_RECORD: bool(kinds & {RESTORE, CHECK_KEYS}) and not cleans_up,
        "record/note_requested_backup": RESTORE in kinds and bool(run.host()["requested"]),
    }
    return [file for file, due in is_due.items() if due]


def _list_observation_files(ask: next_observation.NextObservation) -> list[str]:
    is_asked = {"ask_hosts": bool(ask["hosts"]), "ask_api": ask["api"], "ask_store": ask["store"]}
    return [f"observe/{file}" for file, asked in is_asked.items() if asked]
