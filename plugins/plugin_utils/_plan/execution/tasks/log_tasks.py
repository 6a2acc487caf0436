# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that only bring the event log up to date. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

from ...facts.goal_facts import find_move_sides
from ...plan_types import Goal
from ...site import Cluster, Move, Site
from ..restore_facts import describe_restore_with_loss
from .context import StepContext, TaskValues
from .events import StepEvent
from .member_tasks import BACKED_OUT
from .production_events import build_approval_event, build_fence_event, build_members_event, build_move_event


@dataclass(frozen=True, kw_only=True)
class RecordTasks(TaskValues):
    event: StepEvent


@dataclass(frozen=True, kw_only=True)
class RecordMembersTasks(RecordTasks):
    member: str


@dataclass(frozen=True, kw_only=True)
class CatchUpTasks(TaskValues):
    events: list[StepEvent]


def build_record_members(context: StepContext) -> RecordMembersTasks:
    run = context.run
    more = {"ends_replacement": run.log.replacement.get("sequence")} if run.goal.kind == "replace" else {}
    event = build_members_event(context, context.target.cluster, **more)
    return RecordMembersTasks(event=event, member=context.target.member)


def build_record_move(context: StepContext) -> RecordTasks:
    """Record the start of a move or, if the step has no nodes, its end."""
    move = _build_wanted_move(context.run.goal, context.run.site) if context.step.nodes else None
    return RecordTasks(event=build_move_event(context, move))


def _build_wanted_move(goal: Goal, site: Site) -> Move:
    """Return the move that a run is about to begin."""
    nodes = [site.nodes[host] for host in goal.hosts]
    known_before = site.move.machines if site.move else frozenset()
    return Move(
        hosts=goal.hosts,
        target=goal.move_to,
        leaving=find_move_sides(goal, site).leaving,
        dead=goal.dead_nodes,
        machines=known_before.union(node.seal_target for node in nodes if node.reports_release),
    )


def build_record_departure(context: StepContext) -> CatchUpTasks:
    """End a preparation. A removal is recorded only if the log still has the join."""
    log, node = context.run.log, context.step.node
    has_open_join = log.find_last_join(node) and not log.find_last_removal(node)
    kinds = ["removed", "set_aside"] if has_open_join else ["set_aside"]
    return CatchUpTasks(events=[context.build_event(kind, BACKED_OUT) for kind in kinds])


def build_catch_up(context: StepContext) -> CatchUpTasks:
    run, step = context.run, context.step
    cluster = run.site.clusters.get(step.cluster)
    if not cluster:
        data = {"fingerprint": step.cluster, "called_off": True}
        return CatchUpTasks(events=[context.build_event("trial_reset", data, step.node)])
    events = []
    if cluster.restore_is_unrecorded:
        restored = describe_restore_with_loss(run, step)
        events.append(context.build_event("restored", restored, run.site.nodes[step.host].name))
    if step.generation:
        events += _build_missed_approval_events(context, cluster)
    return CatchUpTasks(events=events)


def _build_missed_approval_events(context: StepContext, cluster: Cluster) -> list[StepEvent]:
    """Return the events for a cluster that has become production.

    The approver is known only to the failover that approved the cluster.
    """
    run = context.run
    is_opening = run.goal.kind == "open"
    was_production_before = run.site.store is not None and run.site.store.knows(cluster.name)
    by = run.given.accepted_by if is_opening else ""
    fence = build_fence_event(context, cluster) if is_opening else None
    approval = build_approval_event(context, cluster, by, is_declared=was_production_before)
    return [event for event in (fence, approval, build_members_event(context, cluster.name)) if event]
