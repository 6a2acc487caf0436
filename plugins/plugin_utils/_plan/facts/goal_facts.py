# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Facts that depend on the goal: which clusters may be wiped, what is saved, and which nodes leave in a move.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.names import may_be_same_node
from ....module_utils._cluster.quorum import is_majority
from ..plan_types import Goal
from ..site import NONE, NOT_RESTORED, RECOVERING, RECOVERY, Cluster, Site, Stage
from .client_facts import (
    ClientUse,
    explain_client_reach,
    find_sign_of_lifted_isolation,
    find_sign_of_use,
    judge_client_use,
)
from .site_facts import can_serve_again, has_last_backup, is_former_production, was_taken_back


def is_given_up(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether the command explicitly discards a cluster that this collection created.

    The operator does this by aborting a recovery or by starting over.
    """
    is_on_host = goal.host in site.nodes and site.nodes[goal.host].cluster == cluster.name
    if goal.kind == "abort":
        if cluster.stage in RECOVERING:
            return is_on_host or not goal.host
        # An interrupted abort may already have made the replaced cluster production again.
        is_named_production = is_on_host and (site.is_production(cluster) or was_taken_back(cluster, site))
        return cluster.stage is Stage.REHEARSAL or (bool(cluster.purpose) and is_named_production)
    if goal.traits.is_failover and goal.start_over and is_on_host:
        return cluster.purpose == RECOVERY and (cluster.stage in RECOVERING or site.is_production(cluster))
    return False


def name_recovery_in_progress(goal: Goal, site: Site) -> str:
    """Return the recovery on a failover's host, or "". The next plan checks that no other run has ended it."""
    cluster = site.cluster_on(goal.host)
    return cluster.name if goal.traits.is_failover and cluster and cluster.purpose == RECOVERY else ""


def is_said_not_to_decrypt(goal: Goal, cluster: Cluster) -> bool:
    """Return whether the operator confirms that DSM is failing to start because the master key did not decrypt.

    A run cannot detect this cause itself.
    """
    return cluster.stage is Stage.RESTORING and goal.accepts_for("KEY_DID_NOT_OPEN", cluster.name)


def is_said_to_be_restored(goal: Goal, cluster: Cluster) -> bool:
    """Return whether the operator confirms that a cluster was restored manually."""
    return cluster.stage in NOT_RESTORED and goal.accepts_for("HALF_DONE", cluster.name)


def may_be_restored_by_hand(goal: Goal, cluster: Cluster) -> bool:
    """Return whether a failover that does not start over has found DSM running after an earlier run's failed restore.

    Fortanix support may have finished that restore.
    """
    continues_failover = goal.traits.is_failover and not goal.start_over
    has_failed_earlier = cluster.stage is Stage.FAILED and bool(cluster.restored_on) and not goal.has_restored
    is_running = cluster.has_quorum or cluster.writes_unlisted or bool(cluster.certificate_problem)
    return continues_failover and has_failed_earlier and is_running


def needs_no_check_of_use(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether the wipe of a cluster needs no token, regardless of its isolation."""
    if not cluster.purpose or cluster.name in goal.wiped:
        return True
    is_restored_rehearsal = cluster.stage is Stage.REHEARSAL and bool(cluster.restored)
    return _is_own_and_unused(cluster, site) and not is_restored_rehearsal


def _is_own_and_unused(cluster: Cluster, site: Site) -> bool:
    has_met_clients = cluster.was_opened or judge_client_use(cluster, site) is ClientUse.YES
    return cluster.is_own and not has_met_clients


def explain_wipe_token(goal: Goal, host: str, site: Site) -> str:
    """Return the reason why clients may have written to the cluster on a host, in which case a wipe requires a token.

    Return "" if there is no such reason, if no override could allow the wipe, or if this run has already started it.
    """
    cluster = site.cluster_on(host)
    if not cluster or needs_no_check_of_use(goal, cluster, site):
        return ""
    if cluster.stage is Stage.REHEARSAL:
        # Scheduled jobs clean up rehearsals unattended, so a token is required only if there is a sign of use.
        may_have_data = bool(cluster.content) or cluster.has_failed
        may_be_in_use = may_have_data and not _is_own_and_unused(cluster, site)
        sign = find_sign_of_use(cluster, site) if may_be_in_use else ""
        return sign or find_sign_of_lifted_isolation(cluster, site)
    if cluster.has_failed and not cluster.restored_on and cluster.stage in RECOVERING:
        return ""  # Cluster creation failed, so DSM is not operational there.
    return explain_client_reach(cluster, site) if _can_be_allowed(goal, host, cluster, site) else ""


def _can_be_allowed(goal: Goal, host: str, recovery: Cluster, site: Site) -> bool:
    """Return whether an operator can authorise this goal to wipe a host of a restored cluster."""
    is_replaced = goal.traits.is_failover and recovery.stage in RECOVERING
    is_member = site.nodes[host].name in recovery.members
    is_stranded = is_member and site.is_production(recovery) and not recovery.has_quorum
    return is_given_up(goal, recovery, site) or is_replaced or is_stranded


def choose_host_to_name(goal: Goal, host: str, site: Site) -> str:
    """Return the host name to use for a cluster in messages, preferring the confirmed host if it is in that cluster."""
    return goal.host if site.cluster_on(goal.host) == site.cluster_on(host) else host


def can_take_last_backup(cluster: Cluster, site: Site) -> bool:
    """Return whether a restored or production cluster can take a final backup, and the store can record it."""
    descends_from_production = cluster.stage in (Stage.RESTORED, Stage.ACCEPTED)
    return (
        descends_from_production and cluster.has_quorum and site.can_record and "dsm_backup_now_argv" not in site.unset
    )


def has_tried_last_backup(goal: Goal, cluster: Cluster) -> bool:
    return any(step.cluster == cluster.name for step in goal.last_backups)


def has_saved_all_writes(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether the store holds everything that clients wrote to a cluster.

    A final backup from an earlier run counts only if the cluster cannot have served clients since then.
    """
    if not can_serve_again(cluster, site, goal.dead_nodes):
        return has_last_backup(cluster, site)
    tries = [step for step in goal.last_backups if step.cluster == cluster.name]
    return any(has_last_backup(cluster, site, after=step.after_backup) for step in tries)


def is_former_member(host: str, goal: Goal, site: Site) -> bool:
    """Return whether a host is a member of a former production cluster that this command does not discard."""
    cluster = site.cluster_on(host)
    if not cluster or site.nodes[host].name not in cluster.members:
        return False
    return is_former_production(cluster, site) and not is_given_up(goal, cluster, site)


def holds_last_writes(host: str, goal: Goal, site: Site) -> bool:
    """Return whether a host is a member of a former production cluster whose latest writes may not be in the store."""
    cluster = site.cluster_on(host)
    return cluster is not None and is_former_member(host, goal, site) and not has_saved_all_writes(goal, cluster, site)


def find_broken_member(goal: Goal, production: Cluster, site: Site) -> str:
    """Return the member that the operator specified as broken, or "" if it has already left the cluster."""
    others = production.members - goal.dead_nodes - {site.nodes[goal.host].name}
    return next((member for member in sorted(others) if may_be_same_node(member, goal.broken_node)), "")


class MoveSides(t.NamedTuple):
    """The current members of production during a move, split into those that stay and those that leave."""

    staying: frozenset[str] = NONE
    leaving: frozenset[str] = NONE

    @property
    def are_equal(self) -> bool:
        """Whether both sites have the same number of members, so that losing either site would stop writes."""
        return 0 < len(self.staying) == len(self.leaving)

    @property
    def new_site_has_majority(self) -> bool:
        return is_majority(len(self.staying), len(self.staying) + len(self.leaving))


def find_move_sides(goal: Goal, site: Site) -> MoveSides:
    """Return which members stay and which leave.

    Both sets are empty unless this is a move and production has a quorum.
    """
    production = site.production_with_quorum() if goal.kind == "move" else None
    if not production:
        return MoveSides()
    return split_members_for_move(goal.hosts, production.members, site)


def split_members_for_move(hosts: t.Iterable[str], members: frozenset[str], site: Site) -> MoveSides:
    """Split ``members`` into those that stay and those that leave when production moves to ``hosts``."""
    wanted = {site.nodes[host].name if host in site.nodes else host for host in hosts}
    return MoveSides(staying=members & wanted, leaving=members - wanted)


def may_leave(goal: Goal, node: str, site: Site) -> bool:
    """Return whether the operator has allowed a node to leave, under its node name or any inventory name."""
    if goal.may_leave is None:
        return True
    hosts = [host for host, other in site.nodes.items() if other.name == node]
    return not goal.may_leave.isdisjoint([node, *hosts])
