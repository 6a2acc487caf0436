# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the first lines of a failover summary: the active cluster, and other copies of its keys. Pure.

A production that is silent, out of this controller's reach, not trusted or not in the inventory needs another action
each time, so each has its own words.
"""

from __future__ import annotations

import typing as t

from ..._cluster.event_log import EventLog
from ..facts.site_facts import (
    is_abandoned,
    is_former_production,
    is_production_inaccessible,
    list_guests,
    list_nodes_clients_reach,
    list_writers_without_login,
)
from ..observe.host_reports import ReportedEndpoint
from ..site import RECOVERING, Cluster, Site, Stage
from .move_wording import describe_unfinished_move, has_equal_sites

_NO_WRITES = "Clients cannot write."


def format_active_cluster(
    site: Site, log: EventLog, store: str, checks: t.Sequence[ReportedEndpoint] = ()
) -> list[str]:
    """Return a line about clients and production, one for each guest and other cluster, and one for a move.

    :param store: the host of the store
    :param checks: what the API has answered, which also shows a cluster that no login has shown
    """
    used = [cluster for cluster in site.clusters.values() if list_nodes_clients_reach(cluster, site)]
    sentences = [_describe_clients(used, site, log) or _describe_unseen_service(checks)]
    if not any(map(site.is_production, used)):
        sentences.append(_describe_production(site, store))
    others = [cluster for cluster in site.clusters.values() if cluster not in used and not site.is_production(cluster)]
    lines = [
        " ".join(filter(None, sentences)),
        *map(describe_guest, list_guests(site)),
        *(_describe_other_cluster(cluster, site) for cluster in others),
    ]
    move = describe_unfinished_move(site)
    # The risk of losing write access comes first.
    lines = [*move, *lines] if has_equal_sites(site) else [*lines, *move]
    return list(filter(None, lines))


def list_failover_authors(site: Site, log: EventLog) -> list[str]:
    """Return a line for each cluster that a failover has created, until it has moved or was replaced."""
    return list(filter(None, (_describe_failover_author(cluster, site, log) for cluster in site.clusters.values())))


def describe_guest(host: str) -> str:
    """Return the state in which an unfinished preparation leaves its host."""
    return f"{host} is still a member of production, and counts towards the quorum."


def format_host_names(nodes: t.Iterable[str], site: Site) -> str:
    """Return nodes as the inventory calls them, as far as they have told."""
    hosts = {node.name: host for host, node in reversed(site.nodes.items())}
    return ", ".join(sorted(hosts.get(name, name) for name in nodes))


def describe_origin_backup(recovery: Cluster, site: Site) -> str:
    """Return what a recovery was restored from."""
    backup = site.find_backup_with(recovery.restored)
    if not backup:
        return f"backup {recovery.restored}"
    return f"backup {backup.name}, taken {backup.taken_text}" if backup.taken else f"backup {backup.name}"


# -- clients -----------------------------------------------------------------------------------------------------------


def _describe_clients(used: t.Sequence[Cluster], site: Site, log: EventLog) -> str:
    if len(used) > 1:
        return f"Clients reach two clusters: {', and '.join(format_host_names(cluster.up, site) for cluster in used)}."
    if used and _may_still_be_isolated(used[0], site):
        hosts = format_host_names(list_nodes_clients_reach(used[0], site), site)
        status = _describe_production_status(used[0], site, log)
        return f"Clients are sent to {hosts}{status}. That cluster works, but the store does not reach it."
    if used:
        reach = _describe_reached_nodes(list_nodes_clients_reach(used[0], site), site)
        return f"{reach}{_describe_production_status(used[0], site, log)}. That cluster works."
    if out_of_reach := list_writers_without_login(site) & site.service:
        return (
            f"{_describe_reached_nodes(out_of_reach, site)}{_describe_approval(site.production().cluster, site, log)}."
        )
    production = site.production_cluster()
    if production and production.writes_unlisted and (reached := site.service & production.up):
        return f"{_describe_reached_nodes(reached, site)}."
    if site.served_elsewhere or site.service_answers:
        return "Something responds to clients under the service name, and no run can tell which cluster that is."
    if production and production.serves_reads and not production.has_quorum and site.service & production.up:
        return _NO_WRITES
    return ""


def _describe_unseen_service(checks: t.Sequence[ReportedEndpoint]) -> str:
    """Return what is known of clients if they reach no cluster that a login has shown."""
    without_quorum = [check for check in checks if check["state"] == "read_only"]
    if any(check["service"] for check in without_quorum):
        return _NO_WRITES
    if without_quorum:
        return "Nodes answer, but not under the service name."
    return "No cluster is seen to serve clients."


def _may_still_be_isolated(cluster: Cluster, site: Site) -> bool:
    """Return whether only the controller reaches an unfinished recovery. An isolation lets the controller pass."""
    is_unfinished = bool(cluster.purpose) and not cluster.makes_backups
    is_closed_to_store = site.store is not None and site.reached_by_store.isdisjoint(cluster.up)
    return is_unfinished and is_closed_to_store and cluster.up <= site.api_responds


def _describe_reached_nodes(nodes: frozenset[str], site: Site) -> str:
    """Behind a load balancer, only a value that a run has written shows where clients are."""
    return (
        f"{'By the records, clients' if site.service_is_assumed else 'Clients'} reach {format_host_names(nodes, site)}"
    )


def _describe_production_status(cluster: Cluster, site: Site, log: EventLog) -> str:
    if site.is_production(cluster):
        return _describe_approval(cluster.name, site, log)
    if is_former_production(cluster, site):
        return ", which was replaced as production"
    return ", which nobody has accepted as production"


def _describe_approval(cluster: str, site: Site, log: EventLog) -> str:
    """Return when a person has made a cluster production, if the store knows."""
    record = log.generation(cluster)
    if site.move or record.get("moved_at"):
        # Beside the nodes of a move, that would read as the decision to move.
        return ""
    if not record.get("accepted_by") or not record.get("accepted_at"):
        return ""
    return f", production since {record['accepted_at']}, decided by {record['accepted_by']}"


def _describe_failover_author(cluster: Cluster, site: Site, log: EventLog) -> str:
    """Return who began the failover to a cluster. Who approved it is added unless the line about clients has that."""
    began, person = log.find_beginning(cluster.name)
    record = log.generation(cluster.name)
    is_history = log.is_retired(cluster.name) or record.get("moved_at")
    if not began or log.is_drill(cluster.name) or is_history:
        return ""
    hosts = site.hosts_with(cluster.name)
    host = cluster.restored_on or (hosts[0] if len(hosts) == 1 else "")
    sentence = f"The failover{f' to {host}' if host else ''} was begun{f' by {person}' if person else ''} at {began}"
    is_said = site.is_production(cluster) and list_nodes_clients_reach(cluster, site) and not site.move
    if record.get("accepted_by") and not is_said:
        return f"{sentence}, and decided by {record['accepted_by']} at {record['accepted_at']}."
    return f"{sentence}."


# -- production, unless clients are seen to use it ---------------------------------------------------------------------


def _describe_production(site: Site, store: str) -> str:
    cluster = site.production_cluster()
    if not cluster:
        return _describe_unreached_production(site, store)
    production = f"Production ({format_host_names(site.production().members | cluster.members, site)})"
    if cluster.certificate_problem:
        return f"{production} responds. Its certificate is not trusted, so no run can tell whether it works."
    if cluster.writes_unlisted:
        return f"{production} works, and only kubectl fails."
    if not cluster.has_quorum:
        return f"{production} has no quorum: {cluster.why}."
    if all(site.nodes[host].isolated for host in site.hosts_with(cluster.name)):
        return f"{production} works, and is still isolated."
    return f"{production} works, and nothing shows that clients are redirected there."


def _describe_unreached_production(site: Site, store: str) -> str:
    """Return what is known of a production on none of whose hosts this run has logged in."""
    if not site.nodes and not site.store and not site.api_responds and not site.inaccessible:
        return "No host responds: check your own connection first."
    recorded = site.production().members or site.listed_as_production
    if not recorded:
        return "" if site.store else "Without the store, nothing tells which cluster is production."
    members = recorded - {node.name for node in site.nodes.values()}
    if not members:
        return f"Production is no longer on {format_host_names(recorded, site)}."
    production = f"Production ({format_host_names(members, site)})"
    writing = list_writers_without_login(site)
    if is_production_inaccessible(site):
        return (
            f"{production} works, but its hosts could not be asked." if writing else f"{production} could not be asked."
        )
    if writing & site.reached_by_store:
        return f"{production} works, and answers {store}. Only this controller cannot log in: check your connection."
    if writing:
        return f"{production} works. Only SSH fails, or the inventory lacks its hosts."
    if responding := members & site.api_responds:
        return f"{production} is not seen to work, but the API port of {format_host_names(responding, site)} responds."
    if not site.silent:
        return f"{production} is not in the inventory, so it was not asked."
    return f"{production} does not respond, neither here nor to {store}." if site.store else f"{production} is silent."


# -- other clusters ----------------------------------------------------------------------------------------------------


def _describe_other_cluster(cluster: Cluster, site: Site) -> str:
    """Return a line about a cluster beside production that clients do not reach. A rehearsal needs none."""
    hosts = ", ".join(sorted(site.hosts_with(cluster.name)))
    if cluster.stage is Stage.RESTORED:
        state = "not needed any more" if is_abandoned(cluster, site) else "not open to clients"
        return f"The recovery on {hosts} is {state}. It has {describe_origin_backup(cluster, site)}."
    if cluster.stage in RECOVERING:
        return f"A recovery was begun on {hosts}, and its restore is not complete."
    if is_former_production(cluster, site):
        return f"A former production {'runs' if cluster.has_quorum else 'has power'} on {hosts}."
    return ""
