# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a node joins a cluster. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import HOST, build_command
from ....module_utils._base.problems import DELAY, Fix, Way
from ....module_utils._cluster import topology
from ....module_utils._cluster.parsers import versions
from ....module_utils._cluster.quorum import is_majority
from ....module_utils._lifecycle.guards.membership_guards import NO_REMOVAL_WITHOUT_QUORUM
from ..facts.goal_facts import find_move_sides
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import NONE, REHEARSAL, Cluster, Node, Site
from . import remedies
from .shared_refusals import (
    advise_regaining_quorum,
    build_module_refusals,
    check_cluster_was_asked,
    refuse_untrusted_certificate,
)

#: The codes that ``cluster_join`` reports for a host that already has a cluster. A plan wipes such a host first.
_HAS_A_CLUSTER = ("LEFTOVER", "FOREIGN_MEMBER", "MEMBERSHIP_UNKNOWN")


def cluster_has_quorum(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The step's cluster must be known and have a quorum. Without a quorum, it cannot be changed."""
    cluster = site.clusters.get(step.cluster)
    if cluster and cluster.has_quorum and not cluster.certificate_problem:
        return
    if not step.cluster and goal.kind == "expand":
        why = "no restored cluster with a quorum is responding, so there is no cluster to join"
        yield Refusal("NO_HEALTHY_MEMBER", step.host, why, remedies.fail_over(HOST, "restore a backup on a DR node"))
    elif not step.cluster:
        why = "cannot identify the cluster from the hosts that are responding"
        yield Refusal("CLUSTER_UNKNOWN", step.host, why, remedies.WAIT)
    elif unasked := check_cluster_was_asked("NO_HEALTHY_MEMBER", step.cluster, site):
        yield unasked
    elif goal.traits.exchanges_members and not (cluster and cluster.has_quorum):
        why = "production has no quorum among the nodes that are responding"
        yield Refusal("QUORUM_LOST", step.cluster, why, NO_REMOVAL_WITHOUT_QUORUM)
    elif cluster and cluster.certificate_problem:
        yield refuse_untrusted_certificate(cluster)
    elif step.cluster == site.production().cluster:
        yield _refuse_production_without_quorum(cluster, site)
    else:
        yield _refuse_other_without_quorum(step.cluster, cluster, site)


def _refuse_other_without_quorum(name: str, cluster: Cluster | None, site: Site) -> Refusal:
    """Return the refusal for a non-production cluster without a quorum.

    Once started, that cluster could serve clients alongside production.
    """
    remedy: Fix
    if not cluster:
        remedy = remedies.abort()
    elif cluster.missing:
        remedy = remedies.start_apart(join_names(cluster.missing))
    else:
        remedy = advise_regaining_quorum(cluster, site)
    members = join_names(cluster.members) if cluster else ""
    return Refusal("NO_HEALTHY_MEMBER", name, _describe_lost_majority("the cluster", members, cluster), remedy)


def _refuse_production_without_quorum(cluster: Cluster | None, site: Site) -> Refusal:
    """Return the refusal for a production cluster without a quorum. ``cluster`` is None if no node is responding."""
    production = site.production()
    members = join_names(production.members)
    responding = join_names(site.api_responds & production.members)
    remedy: Fix
    if members and production.members <= site.nodes_without(production.cluster):
        why = f"production ({members}) has been wiped"
        remedy = remedies.FIND_CLIENTS
    elif responding:
        why = f"an unidentified cluster is answering API requests on {responding}"
        remedy = remedies.FIND_CLIENTS
    elif site.service_answers and not cluster:
        why = (
            f"no production node ({members or 'unknown'}) is responding, but something is answering at the service name"
        )
        remedy = (
            "find out which cluster clients are using. Only if they are not using another cluster, "
            f"start {members or 'its nodes'} or repair the network connection"
        )
    else:
        why = _describe_lost_majority("production", members, cluster)
        remedy = advise_regaining_quorum(cluster, site) if cluster else remedies.start(members, site)
    return Refusal("NO_HEALTHY_MEMBER", production.cluster, why, remedy)


def _describe_lost_majority(name: str, members: str, cluster: Cluster | None) -> str:
    can_read = " and may be read-only" if cluster and cluster.serves_reads else ""
    return f"{name} ({members or 'unknown'}) has no quorum{can_read}"


def all_members_up(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Every member must be up or declared dead. DSM does not allow a join while a member is down."""
    if down := _list_awaited_members(goal, step, site):
        why = f"the cluster reports {join_names(down)} as down"
        yield Refusal("OTHER_NODE_DOWN", step.cluster, why, _advise_on_down_members(down, goal, site))


def _advise_on_down_members(down: frozenset[str], goal: Goal, site: Site) -> Fix:
    """Return the fix for members that are down. Only unreachable members need to be started."""
    responding = {host: node for host, node in site.nodes.items() if node.name in down}
    empty = [host for host, node in responding.items() if not node.cluster and not node.is_joining]
    if empty and goal.kind != "replace":
        rejoin = f"{empty[0]} is empty, so starting it will not help. Remove it from the cluster and rejoin it"
        return Way(rejoin, build_command("replace_node", dsm_broken_node=empty[0]))
    hosts = join_names(down)
    repair = remedies.start(hosts, site)
    if len(responding) >= len(down) and not empty:
        repair = Way(f"on {hosts}, see why the database is down (kubectl get pods)")
    return [repair, remedies.RERUN, remedies.give_up_hosts(hosts)]


def _list_awaited_members(goal: Goal, step: Step, site: Site) -> frozenset[str]:
    """Return the down members that must come back before a cluster with a quorum can accept a join."""
    cluster = site.clusters.get(step.cluster)
    if not cluster or not cluster.has_quorum or cluster.certificate_problem:
        return NONE
    if goal.kind == "expand" and not goal.peer:
        return NONE  # A restored cluster that has lost a node urgently needs another one.
    return _list_down_members(cluster, step, site) - goal.dead_nodes


def _list_down_members(cluster: Cluster, step: Step, site: Site) -> frozenset[str]:
    """Return the members that are down, excluding the host whose unfinished join this step completes."""
    node = site.nodes.get(step.host)
    arriving = {node.name} if node and node.is_joining else NONE
    return cluster.members - cluster.up - arriving


def majority_needs_no_guest(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If members are dead, the others must still form a majority once the joining DR node is counted.

    Otherwise, the DR node could never be removed again.
    """
    cluster = site.clusters.get(step.cluster)
    if not cluster or not cluster.has_quorum or cluster.certificate_problem or _list_awaited_members(goal, step, site):
        return
    dead = join_names(_list_down_members(cluster, step, site))
    guest = {site.nodes[step.host].name}
    if dead and not is_majority(len(cluster.up - guest), len(cluster.members | guest)):
        why = f"with {dead} down, production would depend on {step.host} for its quorum and could not remove it again"
        command = build_command("replace_node", dsm_broken_node=dead, dsm_new_node=HOST)
        yield Refusal("OTHER_NODE_DOWN", step.cluster, why, Way(f"replace {dead} first", command))


def one_change_at_a_time(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """No other node may be joining or leaving. Two simultaneous membership changes can lose data."""
    cluster = site.clusters.get(step.cluster)
    changing = join_names(cluster.changing - {site.nodes[step.host].name}) if cluster else ""
    if changing:
        why = (
            f"{changing} is joining or leaving the cluster: either another run is in progress, or a run was interrupted"
        )
        remedy = f"wait for that run to finish, or run the same playbook for {changing}"
        yield Refusal("MEMBERSHIP_CHANGING", step.cluster, why, remedy, DELAY)


def can_leave_again(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production must still have its required minimum number of members when the DR node leaves again."""
    cluster = site.clusters.get(step.cluster)
    if not cluster or not cluster.has_quorum:
        return
    size = len(cluster.permanent_members)
    if size < goal.minimum_size:
        why = (
            f"production has only {size} of the required {goal.minimum_size} nodes, so {step.host} would not be "
            "able to leave it again"
        )
        yield Refusal("BELOW_MINIMUM", step.cluster, why, remedies.EXPAND, DELAY)


def host_can_join(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host's own checks must have found no obstacle. A failed join can leave it partly joined."""
    problems = site.nodes[step.host].join_problems
    yield from build_module_refusals(step.host, [reason for reason in problems if reason.code not in _HAS_A_CLUSTER])


def same_release(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host must run the same DSM version as the cluster, because a master key copy is sealed for one version."""
    cluster = site.clusters.get(step.cluster)
    node = site.nodes[step.host]
    release = node.release
    if cluster and cluster.is_half_upgraded:
        why = f"the cluster's members run different DSM versions ({join_names(cluster.releases)})"
        yield Refusal("VERSION", step.cluster, why, ["finish the upgrade of all members", remedies.RERUN], DELAY)
        if release in cluster.releases:
            return
    if not cluster or not cluster.release or versions.is_same_release(cluster.release, release):
        return
    if release and node.reports_release:
        why = f"{step.host} runs DSM {release}, but the cluster runs {cluster.release}"
        yield Refusal("VERSION", step.host, why, remedies.install(step.host, cluster.release))
    elif _stays_in_production(goal, step, cluster, site) and not _was_seen_before_its_wipe(node, cluster, site):
        why = f"cannot determine the DSM version of {step.host}. The cluster runs {cluster.release}"
        yield Refusal("VERSION_UNKNOWN", step.host, why, remedies.set_variable("dsm_version_argv"), DELAY)


def guest_has_same_release(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The DR node being prepared must run production's DSM version. It may report its version only after joining."""
    if goal.kind == "prepare":
        yield from same_release(goal, step._replace(host=goal.host), site)


def _stays_in_production(goal: Goal, step: Step, cluster: Cluster, site: Site) -> bool:
    """Return whether a node is joining production permanently.

    Expansion after a failover is excluded, because it is too urgent to wait for confirmation.
    """
    grows_after_a_failover = goal.kind == "expand" and bool(cluster.purpose)
    return step.kind.name == "join" and site.is_production(cluster) and not grows_after_a_failover


def _was_seen_before_its_wipe(node: Node, cluster: Cluster, site: Site) -> bool:
    """Return whether a machine ran the cluster's DSM version when the move began. A wiped host reports no version."""
    seen = site.move.machines if site.move else ()
    return any(
        machine == node.machine and versions.is_same_release(cluster.release, release) for machine, release in seen
    )


def has_label(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If the members have data centre labels, the host must have a valid label too.

    Otherwise, no data centre could continue to operate on its own.
    """
    cluster = site.clusters.get(step.cluster)
    labels = cluster.datacenters - {""} if cluster else NONE
    if not labels:
        return
    label = site.nodes[step.host].inventory.datacenter
    if label:
        yield from build_module_refusals(
            step.host, topology.check_label_syntax([label]) + topology.check_label_case({label, *labels})
        )
    else:
        why = f"the other nodes have data centre labels, but dsm_datacenter is not set for {step.host}"
        yield Refusal("DATACENTER_MISSING", step.host, why, remedies.set_variable("dsm_datacenter"))


def peer_stays(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The specified peer must not be in a rehearsal or be a temporary member, because both states end soon."""
    cluster = site.clusters.get(step.cluster)
    if not cluster or not goal.peer:
        return
    if cluster.purpose == REHEARSAL:
        why = f"the cluster on {goal.peer} is a rehearsal cluster"
        yield Refusal("NOT_RESTORED", goal.peer, why, remedies.fail_over(goal.peer))
    elif site.nodes[goal.peer].name in cluster.guests:
        why = f"{goal.peer} is only a temporary member of production while it is being prepared as a DR node"
        yield Refusal("NODE_IN_PRODUCTION", goal.peer, why, remedies.prepare(goal.peer))


def move_has_recent_backup(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must hold a recent backup before a move's first join.

    It is the only fallback if the move goes wrong.
    """
    members = find_move_sides(goal, site)
    has_begun = goal.did(step.kind) or members.are_equal
    if not members.leaving or has_begun or not site.store:
        return
    for backup in site.backups:
        if backup.cluster == step.cluster and backup.verified and not backup.is_old and not backup.suspect:
            return
    why = "the store has no verified production backup that is recent enough to meet dsm_target_data_loss"
    yield Refusal("BACKUP_TOO_OLD", step.cluster, why, remedies.BACK_UP)
