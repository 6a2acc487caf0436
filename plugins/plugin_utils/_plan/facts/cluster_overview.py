# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Identifies a site's clusters, including production, and compares them with the inventory. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import format_person
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.log_records import ReplacementRecord
from ..observe.host_reports import ModuleReports, ReportedEndpoint, list_reported_endpoints
from ..observe.node_identities import NodeIdentities
from ..site import NONE, RECOVERING, RECOVERY, Cluster, InventoryHost, Site, Stage
from .membership import Membership, ProductionHosts
from .site_facts import (
    find_current_recovery,
    has_last_backup,
    is_abandoned,
    list_recovery_hosts,
    production_works,
    was_taken_back,
)

#: Kinds of clusters, other than a restored cluster that has not been approved
PRODUCTION = "production"
RECOVERED = "recovered"  # a restored cluster that became production
REPLACED = "replaced"
ABANDONED = "abandoned"
BEGUN = "begun"  # a recovery that has no data yet
CALLED_OFF = "called off"  # a recovery that is left on some hosts


class ClusterOverview(t.NamedTuple):
    """A summary of one cluster."""

    name: str = ""  # its fingerprint
    kind: str = PRODUCTION
    hosts: t.Mapping[str, str] = {}  # names and addresses
    works: bool = False
    led: bool = False  # the service name is known to point to it
    requested: str = ""  # the backup that its unfinished failover requested
    is_isolated: bool = False  # all of its hosts are isolated
    choice: str = ""  # the backup that an operator recently chose in order to return to older data
    chosen_by: str = ""
    is_saved: bool = False  # the store has its last backup

    @property
    def names(self) -> str:
        return ", ".join(self.hosts)

    @property
    def short_names(self) -> str:
        """The hosts for a finding. A step or a caution lists all of them."""
        return format_hosts(self.hosts)


class SiteOverview(t.NamedTuple):
    """The clusters of a site. Hosts are identified by their inventory names."""

    production: ClusterOverview
    others: t.Sequence[ClusterOverview]  # of several recoveries, the one to continue comes first
    isolated: t.Sequence[ClusterOverview]  # each is an empty host that a run has isolated
    restarted: t.Sequence[str]  # hosts of a lost production cluster that now hold a recovery
    removed: t.Sequence[str]  # hosts that a quorum no longer lists, but that are running with its data
    unjoined: t.Sequence[str]  # empty hosts that only the inventory lists as production
    gone: t.Sequence[str]  # the other hosts that only the inventory lists as production
    former: t.Sequence[str]  # the listed hosts, if only running nodes know of a later production cluster
    without_clients: t.Mapping[str, str]  # new members that are missing from the service name, with their addresses
    replacement: ReplacementRecord  # empty unless a replacement is unfinished
    is_outdated: bool  # the inventory lists a former production cluster
    is_doubtful: bool  # production may only be the last cluster that responds, and the inventory lists another one


def build_site_overview(
    site: Site, hosts: t.Sequence[InventoryHost], reports: ModuleReports, *, log: EventLog, listed: t.Sequence[str]
) -> SiteOverview:
    """Build an overview of the whole site.

    :param listed: the hosts that the inventory lists as production
    """
    production = site.production()
    known = NodeIdentities(hosts, reports["cluster_info"], log)
    endpoints = list_reported_endpoints(reports)
    by_kind = ProductionHosts(site, known, listed)
    has_quorum = site.production_with_quorum() is not None
    is_outdated = by_kind.is_unlisted or bool(by_kind.list_former())
    can_compare = has_quorum and not is_outdated and not site.move
    is_confirmed = by_kind.is_recorded or production.generation > 1 or service_points_to(production.members, site)
    others = [other for other in site.clusters.values() if _classify_cluster(other, site)]
    others.sort(key=lambda other: (other != find_current_recovery(site), other.stage is not Stage.RESTORED))
    logged_in = [_build_cluster_overview(other, site, hosts) for other in others]
    restarted = [host for host in list_recovery_hosts(site) if site.nodes[host].name in production.members]
    return SiteOverview(
        production=_build_production_overview(site, hosts, by_kind.list_members()),
        others=_add_members_without_login(logged_in, site, endpoints, known),
        isolated=_list_isolated_empty_hosts(site),
        restarted=[] if site.production_cluster() else restarted,
        removed=by_kind.select(Membership.REMOVED) if has_quorum else [],
        unjoined=by_kind.select_listed(Membership.EMPTY) if can_compare else [],
        gone=by_kind.select_listed(Membership.SILENT, Membership.ELSEWHERE) if can_compare else [],
        former=by_kind.list_former(),
        without_clients=_list_members_without_clients(site, endpoints),
        replacement=log.replacement if has_quorum and log.production == production.cluster else {},
        is_outdated=is_outdated,
        is_doubtful=bool(listed) and by_kind.is_unlisted and not is_confirmed,
    )


def service_points_to(nodes: frozenset[str], site: Site) -> bool:
    """Return whether the service name is known to point to one of these nodes."""
    return not site.service_is_assumed and not site.service.isdisjoint(nodes)


def is_leftover_recovery(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster is an abandoned recovery, even if the service name points to it by mistake."""
    return cluster.stage is Stage.RESTORED and is_abandoned(cluster, site._replace(service=NONE))


# -- clusters ----------------------------------------------------------------------------------------------------------


def _build_production_overview(site: Site, hosts: t.Sequence[InventoryHost], members: list[str]) -> ClusterOverview:
    production = site.production()
    cluster = site.production_cluster()
    addresses = {host.name: host.address for host in hosts}
    return ClusterOverview(
        name=production.cluster,
        kind=RECOVERED if cluster and cluster.purpose else PRODUCTION,
        hosts={host: addresses[host] for host in members},
        works=production_works(site),
        led=service_points_to(production.members, site),
    )


def _classify_cluster(cluster: Cluster, site: Site) -> str:
    """Return the kind of a non-production cluster, or "" for production, a rehearsal or an unrelated cluster."""
    if site.is_production(cluster):
        return ""
    if _is_being_called_off(cluster, site):
        return CALLED_OFF
    if cluster.stage is Stage.RESTORED:
        return ABANDONED if is_leftover_recovery(cluster, site) else RECOVERY
    if cluster.stage in RECOVERING:
        return BEGUN
    return REPLACED if cluster.generation else ""


def _is_being_called_off(cluster: Cluster, site: Site) -> bool:
    """Return whether a recovery is being cancelled in favour of an operational production cluster and has no known
    clients.
    """
    has_given_way = cluster.is_called_off or (cluster.purpose == RECOVERY and was_taken_back(cluster, site))
    return has_given_way and production_works(site) and not service_points_to(cluster.members, site)


def _name_host(host: InventoryHost, site: Site) -> str:
    """Return a host's display name. A former production member may have been queried by its address."""
    cluster = site.clusters[site.nodes[host.name].cluster]
    was_asked_by_address = host.name == host.address and _classify_cluster(cluster, site) == REPLACED
    return site.nodes[host.name].name if was_asked_by_address else host.name


def _build_cluster_overview(cluster: Cluster, site: Site, hosts: t.Sequence[InventoryHost]) -> ClusterOverview:
    own_hosts = [host for host in hosts if site.cluster_on(host.name) == cluster]
    recorded = [accepted.members for accepted in site.accepted() if accepted.cluster == cluster.name]
    requests = [site.nodes[host.name].requested_backup for host in own_hosts]
    return ClusterOverview(
        name=cluster.name,
        kind=_classify_cluster(cluster, site),
        hosts={_name_host(host, site): host.address or host.name for host in own_hosts},
        works=cluster.has_quorum or not site.api_writes.isdisjoint(cluster.members),
        led=service_points_to(cluster.members.union(*recorded) - site.production().members, site),
        requested=next(filter(None, requests), ""),
        is_isolated=all(site.nodes[host.name].is_cut_off for host in own_hosts),
        choice="" if cluster.is_old else cluster.chosen,
        chosen_by=format_person(site.nodes[cluster.restored_on].requested_by)
        if cluster.restored_on in site.nodes
        else "",
        is_saved=has_last_backup(cluster, site),
    )


def _add_members_without_login(
    others: list[ClusterOverview], site: Site, endpoints: t.Sequence[ReportedEndpoint], known: NodeIdentities
) -> list[ClusterOverview]:
    """Return the non-production clusters, including recorded members that respond only through their API."""
    found = {cluster.name: cluster for cluster in others}
    service = {endpoint["address"] for endpoint in endpoints if endpoint["service"]}
    of_nodes = {known.name_node_of_host(one["name"]): one for one in endpoints if not one["service"]}
    unclaimed = site.api_responds.intersection(of_nodes) - {node.name for node in site.nodes.values()}
    recoveries = [site.store.recovery] if site.store and site.store.recovery else []
    # A node belongs to the most recent cluster that included it.
    for recorded in (*recoveries, *site.accepted()):
        nodes = unclaimed & recorded.members
        unclaimed -= nodes
        if not nodes or recorded.cluster == site.production().cluster:
            continue
        hosts = {of_nodes[node]["name"]: of_nodes[node]["address"] for node in sorted(nodes)}
        kind = REPLACED if recorded.generation else RECOVERY
        cluster = found.get(recorded.cluster, ClusterOverview(recorded.cluster, kind))
        found[cluster.name] = cluster._replace(
            hosts={**cluster.hosts, **hosts},
            works=cluster.works or not site.api_writes.isdisjoint(nodes),
            led=cluster.led or not service.isdisjoint(hosts.values()),
        )
    return list(found.values())


# -- single hosts ------------------------------------------------------------------------------------------------------


def _list_isolated_empty_hosts(site: Site) -> list[ClusterOverview]:
    """Return the empty hosts that are still isolated after an interrupted recovery or wipe."""
    return [
        ClusterOverview(kind=BEGUN, hosts={host: ""}, requested=node.requested_backup)
        for host, node in site.nodes.items()
        if node.isolated and not node.cluster
    ]


def _list_members_without_clients(site: Site, endpoints: t.Sequence[ReportedEndpoint]) -> dict[str, str]:
    """Return the new members of a restored cluster that must be added to DNS or the load balancer manually.

    The result is empty if task files or a virtual address take care of this.
    """
    production = site.production_with_quorum()
    if not production or not production.restored_on or site.redirects_by_tasks:
        return {}
    addresses = {host: site.nodes[host].inventory.address for host in site.hosts_with(production.name)}
    resolved = {endpoint["address"] for endpoint in endpoints if endpoint["service"]}
    has_virtual_address = not site.is_balanced and resolved.isdisjoint(addresses.values())
    if has_virtual_address:
        return {}
    return {host: own for host, own in addresses.items() if host != production.restored_on and own not in resolved}
