# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The spare nodes' part in a rehearsal: their joins, and the wipe of a cluster that spans several hosts.

No side effects.
"""

from __future__ import annotations

from ..facts.rehearsal_leftovers import list_leftover_hosts
from ..plan_types import Goal, Step
from ..site import Cluster, Node, Site
from ..steps.host_steps import ISOLATE, LIFT_ISOLATION, RESET
from ..steps.member_steps import JOIN, JOIN_AS_GUEST
from ..steps.recovery_steps import CHECK_KEYS, CREATE
from .standby_goals import rehearse_restore

#: The steps that put a host to a new use
_TAKE_A_HOST = (RESET, ISOLATE, CREATE, JOIN, JOIN_AS_GUEST)


def rehearse_recovery(goal: Goal, site: Site) -> Step | None:
    """Goal: this run has restored a backup on the host and joined the spare nodes to it, and all are empty again."""
    if goal.rehearsal_ended:
        return _plan_clean_up(goal, site) or _plan_removing_leftovers(goal, site)
    if goal.did(CHECK_KEYS):
        return _plan_expansion(goal, site) or rehearse_restore(goal, site)
    return _plan_emptying_spares(goal, site) or rehearse_restore(goal, site)


def _plan_emptying_spares(goal: Goal, site: Site) -> Step | None:
    """Return the wipe of a spare node that holds a cluster, so that its refusals come before the restore."""
    for host in goal.spares:
        if cluster := site.cluster_on(host):
            return Step(RESET, host, cluster=cluster.name)
    return None


def _plan_expansion(goal: Goal, site: Site) -> Step | None:
    """Return the step that isolates or joins the next spare node. An earlier run's isolation is not relied on."""
    cluster = site.nodes[goal.host].cluster
    for host in goal.spares:
        isolation = Step(ISOLATE, host)
        join = Step(JOIN, host, cluster=cluster)
        if isolation not in goal.done:
            return isolation
        if join not in goal.done:
            return join
    return None


def _plan_clean_up(goal: Goal, site: Site) -> Step | None:
    """Return the step that wipes the next host or, once all are empty, removes the next isolation."""
    # An earlier rehearsal may have used hosts that this one does not list.
    wiped = [step.host for step in goal.done if step.kind is RESET and step.host != goal.host]
    spares = [host for host in (*goal.spares, *wiped) if host in site.nodes]
    for host in spares:
        cluster = site.cluster_on(host)
        if cluster and cluster.is_rehearsal:
            return Step(RESET, host, cluster=cluster.name)
    if step := rehearse_restore(goal, site):
        return step
    for host in spares:
        node = site.nodes[host]
        is_empty = not node.cluster and not node.is_joining
        if is_empty and node.isolated:
            return Step(LIFT_ISOLATION, host)
    return None


def _plan_removing_leftovers(goal: Goal, site: Site) -> Step | None:
    """Return the step that cleans up a listed host after an earlier rehearsal.

    This comes last, so that a failure on such a host does not keep the DR node from being wiped.
    """
    for host in list_leftover_hosts(goal.host, site):
        if host not in goal.may_clean:
            continue
        cluster = site.cluster_on(host)
        if cluster and cluster.is_rehearsal:
            return Step(RESET, host, cluster=cluster.name)
        if not cluster and not site.nodes[host].is_joining:
            return Step(LIFT_ISOLATION, host)
    return None


def plan_wipe_of_other_hosts(goal: Goal, step: Step, site: Site) -> Step | None:
    """Return the wipe that must precede a step, because other hosts hold a rehearsal that the step's host was in.

    They would connect to whichever cluster the host belongs to next. A host that does not respond is not waited for.
    """
    node = site.nodes.get(step.host)
    if not node or step.kind not in _TAKE_A_HOST:
        return None
    for host, other in sorted(site.nodes.items()):
        cluster = site.cluster_on(host)
        # The goal's own host comes last, because it has the record of the restore.
        is_other_host = other.name != node.name and host != goal.host
        if cluster and is_other_host and _is_left_by(goal, cluster, node, step):
            return Step(RESET, host, cluster=cluster.name)
    return None


def _is_left_by(goal: Goal, cluster: Cluster, node: Node, step: Step) -> bool:
    """Return whether a node leaves a rehearsal's cluster with this step, or has left it in an earlier run."""
    if not cluster.is_rehearsal:
        return False
    if step.kind is RESET:
        return node.cluster == cluster.name
    if cluster.name in goal.wiped:
        # With the first wipe, the cluster may have lost the majority that it needs to list its members.
        return True
    return node.name in cluster.listed and not cluster.is_own
