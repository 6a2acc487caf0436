# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Facts that goals and rules derive from a site: which cluster clients use, and the state of the others.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._cluster.quorum import is_majority
from ..site import NO_MAJORITY, NONE, RECOVERY, STARTING, UNKNOWN, Cluster, ProductionGeneration, Site, Stage
from .backup_choice import list_backups_newest_first

# -- clients -----------------------------------------------------------------------------------------------------------


def list_nodes_clients_reach(cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the members that clients reach through the service name, if their cluster has a quorum."""
    if not cluster.has_quorum:
        return NONE
    isolated = {node.name for node in site.nodes.values() if node.isolated}
    return (site.service & cluster.up) - isolated


def serves_clients(cluster: Cluster, site: Site) -> bool:
    """Return whether clients use this cluster and no other."""
    return site.service <= cluster.members and bool(list_nodes_clients_reach(cluster, site))


def any_cluster_serves_clients(site: Site) -> bool:
    return any(serves_clients(cluster, site) for cluster in site.clusters.values())


def list_writers_without_login(site: Site) -> frozenset[str]:
    """Return the production members whose API accepts writes, provided that this run cannot log in to any member.

    A node that the store can reach is not down; the problem may be the controller's connection.
    """
    if site.production_cluster():
        return NONE
    responding_hosts = {node.name for node in site.nodes.values()}
    return (site.production().members & site.api_writes) - responding_hosts


def production_works(site: Site) -> bool:
    """Return whether production can write, according to its nodes or its API."""
    cluster = site.production_cluster()
    return cluster.has_quorum or cluster.writes_unlisted if cluster else bool(list_writers_without_login(site))


def list_read_only_survivors(site: Site) -> frozenset[str]:
    """Return the members of production that may still serve reads although their cluster cannot write."""
    if production_works(site):
        return NONE
    cluster = site.production_cluster()
    if cluster and cluster.serves_reads and cluster.up:
        return cluster.up
    members = site.production().members - site.nodes_without(site.production().cluster)
    return members & site.api_responds


def is_production_inaccessible(site: Site) -> bool:
    """Return whether this run could not query any member, although a majority of them may be up."""
    members = site.production().members
    may_be_up = members.intersection(site.inaccessible)
    return not site.production_cluster() and is_majority(len(may_be_up), len(members))


def is_production_silent(site: Site) -> bool:
    """Return whether production is on record but none of its members responds over SSH or the API."""
    members = site.production().members
    if site.production_cluster() or is_production_inaccessible(site):
        return False
    return bool(members) and members.isdisjoint(site.api_responds)


def list_guests(site: Site) -> list[str]:
    """Return the hosts that joined an operational production cluster to be prepared and have not left yet."""
    production = site.production_with_quorum()
    if not production:
        return []
    return [host for host in site.hosts_with(production.name) if site.nodes[host].name in production.guests]


# -- recoveries --------------------------------------------------------------------------------------------------------


def find_current_recovery(site: Site) -> Cluster | None:
    """Return the cluster to expand after a failover: a recovery in progress, or else one that became production.

    If there are several, prefer the one that clients use, then the one with the newest data, then the most recent.
    """
    restored = [cluster for cluster in site.clusters.values() if is_recovery_with_data(cluster)]
    usable = [cluster for cluster in restored if cluster.state != NO_MAJORITY and not is_abandoned(cluster, site)]
    if len(usable) < 2:
        return next(iter(usable), None)
    contents = [backup.content for backup in list_backups_newest_first(site)]
    latest = site.store.recovery if site.store else None

    def rank(cluster: Cluster) -> tuple[bool, bool, bool, int, bool]:
        # A backup that this store does not know may be the newest.
        age = contents.index(cluster.restored) if cluster.restored in contents else -1
        is_earlier = latest is None or cluster.name != latest.cluster
        is_unused = not serves_clients(cluster, site)
        return cluster.stage is Stage.ACCEPTED, is_unused, not cluster.has_quorum, age, is_earlier

    return min(usable, key=rank)


def is_recovery_with_data(cluster: Cluster) -> bool:
    """Return whether a recovery has data, because a run restored it or an operator approved a manual restore."""
    return cluster.purpose == RECOVERY and cluster.stage in (Stage.RESTORED, Stage.ACCEPTED)


def is_starting_recovery(cluster: Cluster) -> bool:
    """Return whether a restored cluster has no quorum yet, but may gain one without intervention."""
    return is_recovery_with_data(cluster) and cluster.state in (STARTING, UNKNOWN)


def is_abandoned(recovery: Cluster, site: Site) -> bool:
    """Return whether a restored cluster has no clients and another cluster has become production since its restore."""
    if not is_recovery_with_data(recovery) or site.is_production(recovery) or serves_clients(recovery, site):
        return False
    # Every recovery replaces at least the first production cluster.
    return max(recovery.generation, recovery.replaces, 1) < site.production().generation


def was_taken_back(recovery: Cluster, site: Site) -> bool:
    """Return whether a recovery was approved but the cluster that it replaced has become production again."""
    return recovery.stage is Stage.ACCEPTED and recovery.replaces == site.production().generation


def find_replaced_production(recovery: Cluster, site: Site) -> Cluster | None:
    """Return the production cluster that a recovery was meant to replace, if it has a quorum."""
    for cluster in site.clusters.values():
        was_replaced = bool(cluster.generation) and cluster.generation == recovery.replaces
        if was_replaced and cluster.has_quorum and cluster != recovery:
            return cluster
    return None


# -- former production clusters ----------------------------------------------------------------------------------------


def is_former_production(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster was production until another one replaced it."""
    return 0 < cluster.generation < site.production().generation


def has_last_backup(cluster: Cluster, site: Site, after: int = 0) -> bool:
    """Return whether the store has a verified final backup of a cluster.

    :param after: ignore backups up to and including this number
    """
    own = [backup for backup in site.backups if backup.cluster == cluster.name and backup.number > after]
    return any(backup.is_last and backup.verified for backup in own)


def lacks_last_backup(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster is a former production cluster whose final backup has not been taken."""
    return is_former_production(cluster, site) and not has_last_backup(cluster, site)


def awaits_saving(former: ProductionGeneration, site: Site) -> bool:
    """Return whether a former production cluster has no verified final backup, but could still take one."""
    is_saved = any(backup.cluster == former.cluster and backup.is_last and backup.verified for backup in site.backups)
    can_form_majority = is_majority(len(former.members - site.nodes_without(former.cluster)), len(former.members))
    return not is_saved and can_form_majority


def holds_foreign_last_backup(cluster: Cluster | None, site: Site) -> bool:
    """Return whether a cluster was restored from the final backup of a cluster other than production."""
    backup = site.find_backup_with(cluster.restored) if cluster else None
    return backup is not None and backup.is_last and backup.cluster != site.production().cluster


def list_known_members(cluster: Cluster, site: Site) -> frozenset[str]:
    """Return a cluster's members, including any in the event log.

    A cluster without a quorum cannot list them itself.
    """
    recorded = [accepted.members for accepted in site.accepted() if accepted.cluster == cluster.name]
    return cluster.members.union(*recorded)


def can_serve_again(cluster: Cluster, site: Site, dead: frozenset[str] = NONE) -> bool:
    """Return whether enough members may still hold a cluster's data to form a majority."""
    members = list_known_members(cluster, site)
    return is_majority(len(members - dead - site.nodes_without(cluster.name)), len(members))


# -- the store ---------------------------------------------------------------------------------------------------------


def list_running_clusters(site: Site) -> list[str]:
    """Return the clusters that may be delivering backups."""
    return [cluster.name for cluster in site.clusters.values() if cluster.state != NO_MAJORITY]


def has_production_backup(site: Site) -> bool:
    """Return whether the store has a backup of the current production cluster that is not known to be damaged."""
    return any(backup.cluster == site.production().cluster and not backup.is_damaged for backup in site.backups)


def store_takes_backups(site: Site) -> bool:
    """Return whether the store is writable and is not just an empty mount point."""
    return site.store is not None and site.can_record and bool(site.store.accepted or site.store.backups)


def store_knows_members(site: Site) -> bool:
    """Return whether the event log records the current production cluster with its current members."""
    production = site.production()
    return (
        site.store is not None and production in site.store.accepted and not site.store.has_missed(production.cluster)
    )


def list_recovery_hosts(site: Site, stages: t.Container[Stage] = (Stage.RESTORED,)) -> list[str]:
    """Return the hosts whose cluster is in one of ``stages``: by default, restored but not yet production."""
    recoveries = {cluster.name for cluster in site.clusters.values() if cluster.stage in stages}
    return [host for host, node in site.nodes.items() if node.cluster in recoveries]


def predict_power_loss(site: Site, nodes: frozenset[str]) -> Site:
    """Return the site as it would be if these nodes and the rest of their clusters lost power."""
    lost = {node.cluster for node in site.nodes.values() if node.name in nodes} - {""}
    return site._replace(
        nodes={host: node for host, node in site.nodes.items() if node.cluster not in lost},
        clusters={name: cluster for name, cluster in site.clusters.items() if name not in lost},
        api_responds=site.api_responds - nodes,
        service_answers=False,
        served_elsewhere=False,
    )
