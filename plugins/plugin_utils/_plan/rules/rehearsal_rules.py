# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for the spare nodes that join a rehearsal. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import Way
from ..facts.new_members import list_joined_members
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import NONE, Site
from . import remedies

_FIND_OUT_MORE = remedies.check_status("find out what the host holds")


def spares_are_still_free(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """No other cluster may have appeared on a spare node since the rehearsal created its own."""
    own = site.cluster_on(goal.host)
    if goal.rehearsal_ended or not own or not own.is_own:
        return
    for host in goal.spares:
        if site.nodes[host].cluster not in ("", own.name):
            why = f"another cluster has appeared on {host} since this rehearsal began"
            yield Refusal("NODE_IN_USE", host, why, _FIND_OUT_MORE)


def rehearsal_cluster_is_healthy(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """After each join, the rehearsal's cluster must have a quorum, and DSM must work on all nodes that have joined."""
    joined = [step.host for step in goal.done if step.kind.name == "join"]
    cluster = site.cluster_on(goal.host)
    if not goal.spares or goal.rehearsal_ended or not joined or not cluster:
        return
    working = list_joined_members(cluster, site) & cluster.working if cluster.has_quorum else NONE
    failing = [host for host in (goal.host, *joined) if site.nodes[host].name not in working]
    if failing:
        why = f"the rehearsal's cluster is not healthy after the join: DSM is not working on {join_names(failing)}"
        remedy = Way("check the hosts and the network between them, then rehearse again")
        yield Refusal("NOT_SERVING", cluster.name, why, remedy)


def spare_is_isolated(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Neither clients nor production may be able to reach a node that joins a rehearsal."""
    if goal.kind != "rehearse":
        return
    node = site.nodes[step.host]
    if node.name in site.service:
        why = f"the service name points to {step.host}, so it cannot take part in a rehearsal"
        yield Refusal("SERVICE_LEADS_HERE", step.host, why, remedies.lead_to_another(step.host))
    if not node.is_cut_off:
        why = f"{step.host} is not isolated from production, so it must not receive production's keys"
        remedy = Way(f"correct dsm_isolation or dsm_isolate_argv for {step.host}, then rehearse again")
        yield Refusal("NOT_ISOLATED", step.host, why, remedy)


def spares_are_seen_empty(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Every spare node must be seen to be empty at the end of a rehearsal."""
    for host in goal.spares:
        node = site.nodes.get(host)
        if not node:
            why = f"{site.describe_absence(host)}, so it may still hold the rehearsal's copy of production's keys"
            remedy = Way(f"start {host}, then rehearse again, which cleans up first")
            yield Refusal("NODE_UNREADABLE", host, why, remedy)
        elif node.cluster or node.is_joining:
            why = f"{host} was not cleaned up, because it holds another cluster or is still running a join"
            yield Refusal("NODE_IN_USE", host, why, _FIND_OUT_MORE)
