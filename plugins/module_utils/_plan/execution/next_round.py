# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Which files in ``roles/carry_out/tasks/`` a run includes before it plans again. Pure."""

from __future__ import annotations

import typing as t

from ..facts.site_facts import serves_clients
from ..plan_types import Plan
from ..steps.copy_step import Copy, find_copy
from ..steps.host_steps import ISOLATE, RESET
from ..steps.recovery_steps import CHECK_KEYS, RESTORE
from . import next_observation
from .run_facts import Run
from .task_arguments import task_arguments

Data = t.Dict[str, t.Any]


class Files(t.TypedDict):
    """Files that are included under one title."""

    title: str
    #: without ``.yml``; none if the run is over
    files: list[str]


class Round(Files):
    """The result ``round`` of module ``plan``."""

    #: what ``copy_first.yml`` goes on with
    then: Files
    #: the option ``after`` for the plan that ends the round
    after: Data


_NOTHING = Files(title="", files=[])


class Chores(t.NamedTuple):
    """What has come up since the plan before."""

    watcher_is_behind: bool
    has_news: bool
    clients_have_come: bool = False


class After(t.NamedTuple):
    """The option ``after`` of the next plan, for each thing that a round may do."""

    tries: Data
    chores: Data
    step: Data


class Position(t.NamedTuple):
    """Where a run is, as in "Step 3 of 7"."""

    number: int = 0
    total: int = 0

    def following(self, steps_left: int) -> Position:
        """Return the position of the next step. Numbers are skipped if a step has made later ones unnecessary."""
        total = max(self.total, self.number + steps_left)
        return Position(total - steps_left + 1, total)

    def title(self, summary: str) -> str:
        return f"Step {self.number} of {self.total}: {summary}"


def next_round(run: Run, planned: Plan, chores: Chores, after: After, last: Position) -> Round:
    """Return what comes next: tries, else a refusal, else the first step, else the chores that are left."""
    if tries := [f"try_{name}" for name in next_observation.tries(run, planned)]:
        return Round(title="Try what later steps need", files=[*tries, "plan"], then=_NOTHING, after=after.tries)
    first = _chores(chores) if run.goal.done else _before_the_first_step(run, planned)
    if chores.clients_have_come:
        first = ["served", *first]
    if planned.refusals:
        return Round(title="Stop before the next step", files=[*first, "refuse"], then=_NOTHING, after={})
    if planned.steps:
        return _round_of_a_step(run, planned, first, after, last)
    return Round(title="Finish", files=[*first, "plan"] if first else [], then=_NOTHING, after=after.chores)


def _round_of_a_step(run: Run, planned: Plan, first: list[str], after: After, last: Position) -> Round:
    """Return the first step. If the backup has to be copied before it, the two share the round and its one plan."""
    step = planned.steps[0]
    is_last_phase = step.kind is RESTORE and all(later.kind is not CHECK_KEYS for later in planned.steps)
    ending = ["end_unchecked"] if is_last_phase and run.goal.is_failover else []
    files = [f"steps/{step.kind.name}", *ending, *_asking(next_observation.asked_next(run, planned.steps)), "plan"]
    copied = after.chores.get("copied", "")
    copy = _copy_that_is_left(run, planned, copied)
    position = last.following(len(planned.steps) + bool(copy))
    if not copy or copy.before:
        after_step = {**after.step, "position": list(position), "copied": copied}
        return Round(
            title=position.title(step.summary(run.site)), files=[*first, *files], then=_NOTHING, after=after_step
        )
    second = position.following(len(planned.steps))
    return Round(
        title=position.title(copy.summary),
        files=[*first, "copy_first"],
        then=Files(title=second.title(step.summary(run.site)), files=files),
        after={**after.step, "position": list(second), "copied": _backup_id(run, copy)},
    )


def _copy_that_is_left(run: Run, planned: Plan, copied: str) -> Copy | None:
    """Return the copy, unless this run has made it. A host that has to be isolated again was wiped since.

    :param copied: the ID of the backup that this run has copied last
    """
    copy = find_copy(planned.steps, run.site)
    if not copy or planned.steps[copy.before].kind is ISOLATE:
        return copy
    return None if _backup_id(run, copy) == copied else copy


def _backup_id(run: Run, copy: Copy) -> str:
    return str(task_arguments(run, copy.restore)["backup"]["id"])


def recovery_serves(run: Run, planned: Plan) -> bool:
    """Return whether clients use the recovery that a run opens, unless that run has nothing to do."""
    cluster = run.site.cluster_on(run.goal.host)
    if run.goal.kind != "open" or not cluster:
        return False
    starts_over = any(step.kind is RESET for step in planned.steps)
    has_work = bool(run.goal.done or planned.steps)
    return has_work and not starts_over and serves_clients(cluster, run.site)


def _chores(chores: Chores) -> list[str]:
    is_due = {"watcher": chores.watcher_is_behind, "news": chores.has_news}
    return [file for file, due in is_due.items() if due]


def _before_the_first_step(run: Run, planned: Plan) -> list[str]:
    """Return the files that record a recovery. A rehearsal that cleans up has begun its report before its checks."""
    kinds = {step.kind for step in planned.steps}
    cleans_up = run.goal.kind == "rehearse" and not run.goal.keep_cluster
    is_due = {
        "report": bool(kinds & {RESTORE, CHECK_KEYS}) and not cleans_up,
        "request": RESTORE in kinds and bool(run.host()["requested"]),
    }
    return [file for file, due in is_due.items() if due]


def _asking(ask: next_observation.Ask) -> list[str]:
    is_asked = {"ask_hosts": bool(ask["hosts"]), "ask_api": ask["api"], "ask_store": ask["store"]}
    return [file for file, asked in is_asked.items() if asked]
