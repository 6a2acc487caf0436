# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that add and remove members, and that change the replica count. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .....module_utils._base.names import normalise_name
from ...facts.expansion_facts import copies_can_wait
from ...facts.new_members import is_half_joined
from ...observe.host_reports import ClusterView, ReportedMarker, ReportedMember, read_cluster_marker, read_cluster_view
from ...plan_types import Goal
from ...site import Node
from ...steps.member_steps import JOIN_AS_GUEST
from ..step_settings import Duration
from .context import Data, StepContext, TaskValues
from .events import StepEvent

#: The data of the events that a back-out records. It omits the machine, which may never have had the master key.
BACKED_OUT: Data = {"backed_out": True}
_USUAL_MINIMUM_SIZE = 3


@dataclass(frozen=True, kw_only=True)
class JoinTasks(TaskValues):
    #: Recorded before the join, because production lists a node that is being prepared like any other member
    preparation: StepEvent | None
    host: str
    node: str
    member: str
    peer: str  # that member's address
    marker: ReportedMarker  # that member's marker
    members: list[str]  # the addresses and names of all members
    down: list[str]
    version: str
    datacenter: str  # the label to give the node
    is_guest: bool
    waits_for_pods: bool
    timeout: Duration
    accept: list[str]
    is_permanent: bool
    #: None in a rehearsal, because the event would make the node a member of production
    event: StepEvent | None


@dataclass(frozen=True, kw_only=True)
class MemberTasks(TaskValues):
    member: str


@dataclass(frozen=True, kw_only=True)
class AwaitPodsTasks(MemberTasks):
    nodes: list[str]
    timeout: Duration


@dataclass(frozen=True, kw_only=True)
class NewMemberTasks(MemberTasks):
    node: str
    is_permanent: bool
    event: StepEvent


@dataclass(frozen=True, kw_only=True)
class RemoveTasks(MemberTasks):
    node: str
    also_dead: list[str]
    member_node: str
    minimum_size: int
    timeout: Duration
    accept: list[str]
    serial: str
    #: If the removal is incomplete, the next plan lowers the replica count and tries once more.
    may_fail: bool
    event: StepEvent


@dataclass(frozen=True, kw_only=True)
class RepairTasks(MemberTasks):
    may_fail: bool


@dataclass(frozen=True, kw_only=True)
class ReplicationTasks(TaskValues):
    host: str
    node: str
    datacenter: str
    copies: int
    may_fail: bool


def build_join(context: StepContext) -> JoinTasks:
    run, target = context.run, context.target
    view = _read_view(context)
    listed = view.get("nodes") or []
    is_guest = context.step.kind is JOIN_AS_GUEST
    is_rehearsal = run.goal.kind == "rehearse"
    data = {"platform_id": context.node.machine, **_describe_goal(run.goal)}
    return JoinTasks(
        preparation=context.build_event("set_aside", {"preparation": "begins"}) if is_guest else None,
        host=target.host,
        node=target.node,
        member=target.member,
        peer=run.address(target.member),
        marker=read_cluster_marker(run.report(target.member)),
        members=_list_addresses_and_names(listed),
        down=[str(other["name"]) for other in listed if other.get("up") is False],
        version=str(view.get("version") or ""),
        datacenter=_choose_datacenter_label(context.node, listed),
        is_guest=is_guest,
        waits_for_pods=run.goal.kind != "move",
        timeout=context.role.join_timeout,
        accept=context.accept,
        is_permanent=not is_guest and not is_rehearsal,
        event=None if is_rehearsal else context.build_event("joined" if is_guest else "expanded", data),
    )


def build_delete_join_token(context: StepContext) -> MemberTasks:
    return MemberTasks(member=context.target.member)


def build_await_pods(context: StepContext) -> AwaitPodsTasks:
    timeout = context.read("dsm_start_timeout")
    return AwaitPodsTasks(member=context.target.member, nodes=sorted(context.step.nodes), timeout=timeout)


def build_keep_member(context: StepContext) -> NewMemberTasks:
    target = context.target
    event = context.build_event("expanded", {})
    return NewMemberTasks(member=target.member, node=target.node, is_permanent=True, event=event)


def build_record_join(context: StepContext) -> NewMemberTasks:
    """Take from the observed membership what the join would have reported."""
    run, step = context.run, context.step
    cluster = run.site.clusters[step.cluster]
    view = read_cluster_view(run.report(run.healthy_member(run.site.hosts_with(cluster.name))))
    member = next(member for member in view["nodes"] if normalise_name(member["name"]) == normalise_name(step.node))
    is_guest = step.node in cluster.guests
    data = {
        "joined_at": member["created"],
        "version": cluster.release,
        "platform_id": context.node.machine,
        "addresses": member.get("addresses") or [],
        "host_id": member.get("host_id") or "",
        **_describe_goal(run.goal),
    }
    return NewMemberTasks(
        member=context.target.member,
        node=context.target.node,
        is_permanent=not is_guest,
        event=context.build_event("joined" if is_guest else "expanded", data),
    )


def build_remove(context: StepContext) -> RemoveTasks:
    run, step, member = context.run, context.step, context.target.member
    node = run.site.nodes.get(context.target.host)
    is_unfinished = node is not None and is_half_joined(node, run.site.clusters[step.cluster])
    # Removing a guest restores production's original size, and a move's size is checked before it starts.
    has_checked_size = run.goal.traits.judges_size or is_unfinished
    can_lower_copies = run.goal.traits.exchanges_members and "dsm_replication_steps" not in run.site.unset
    data = {
        **_describe_goal(run.goal),
        "version": str(_read_view(context).get("version") or ""),
        "platform_id": _identify_removed_machine(context, node, is_unfinished),
    }
    return RemoveTasks(
        member=member,
        node=step.node,
        also_dead=sorted(run.goal.dead_nodes),
        member_node=run.site.nodes[member].name if member else "",
        minimum_size=context.role.minimum_size or (1 if has_checked_size else _USUAL_MINIMUM_SIZE),
        timeout=context.role.remove_timeout,
        accept=context.accept,
        serial=context.read_serial(member),
        may_fail=can_lower_copies and step not in run.goal.done,
        event=context.build_event("removed", data),
    )


def _identify_removed_machine(context: StepContext, node: Node | None, is_unfinished: bool) -> str:
    """Return the machine for which the cluster's backups are sealed, or a name that matches no machine."""
    run, step = context.run, context.step
    if run.goal.kind == "back_out" and step.node not in run.site.clusters[step.cluster].working:
        # DSM does not work on the host, so nothing shows that it has received the master key.
        return f"former {step.node}"
    if node is None:
        return ""
    if node.cluster != step.cluster:
        # If the host has lost the cluster's state, the member may have been a different machine.
        return f"former {node.name}"
    if is_unfinished:
        # The host may never have received the master key, so the backups taken meanwhile must not count for it.
        return f"former {node.name}"
    return node.machine


def build_replication(context: StepContext) -> ReplicationTasks:
    return ReplicationTasks(
        host=context.target.host,
        node=context.target.node,
        datacenter=context.step.datacenter,
        copies=context.step.copies,
        may_fail=copies_can_wait(context.run.goal, context.run.site),
    )


def build_repair(context: StepContext) -> RepairTasks:
    return RepairTasks(member=context.target.member, may_fail=copies_can_wait(context.run.goal, context.run.site))


def _read_view(context: StepContext) -> ClusterView:
    return read_cluster_view(context.run.report(context.target.member or context.target.host))


def _describe_goal(goal: Goal) -> Data:
    """Return what the event of a join or a removal records about its goal."""
    if goal.kind == "back_out":
        return BACKED_OUT
    if goal.kind == "replace":
        return {"replacement": {"broken": goal.broken_node, "new": goal.host, "dead": sorted(goal.dead_nodes)}}
    return {}


def _choose_datacenter_label(node: Node, members: t.Iterable[ReportedMember]) -> str:
    """Return a node's data centre label if all other members have one. Partial labelling breaks local quorums."""
    all_have_one = all(member.get("datacenter") for member in members if member["name"] != node.name)
    return node.inventory.datacenter if all_have_one else ""


def _list_addresses_and_names(members: t.Iterable[ReportedMember]) -> list[str]:
    found = []
    for member in members:
        found += [*(member.get("addresses") or ()), member["name"]]
    return [str(text) for text in found]
