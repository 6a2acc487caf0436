# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes which cluster is serving clients, and which other clusters hold the same keys. No side effects.

Production may be down, unreachable from this controller, untrusted or missing from the inventory. Each case needs a
different action, so each has its own message.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import capitalise
from ....module_utils._cluster.event_log import EventLog
from ..._common.summary_fields import SummaryFields
from ..facts.dns_reading import read_dns
from ..facts.site_facts import (
    is_abandoned,
    is_former_production,
    is_production_inaccessible,
    list_guests,
    list_known_members,
    list_nodes_clients_reach,
    list_writers_without_login,
    production_works,
)
from ..observe.host_reports import ReportedEndpoint
from ..site import RECOVERING, Cluster, Site, Stage
from .dns_wording import describe_dns_mismatch
from .move_wording import describe_unfinished_move

_NO_WRITES = "Clients cannot write."


def build_standing_fields(
    site: Site, log: EventLog, store: str, checks: t.Sequence[ReportedEndpoint] = (), reported: Cluster | None = None
) -> SummaryFields:
    """Return the Clients field, with warnings about guest members and an unfinished move.

    :param store: the backup store's host
    :param checks: the API's responses, which can reveal a cluster whose hosts are not reachable over SSH
    :param reported: a restored cluster that the rest of the summary already describes
    """
    used = [cluster for cluster in site.clusters.values() if list_nodes_clients_reach(cluster, site)]
    clients = [_describe_clients(used, site, log) or _describe_unseen_service(checks)]
    if not any(map(site.is_production, used)):
        clients.append(_describe_production(site, store))
    # While production is down, where the name should point depends on the operator's decision to fail over.
    if production_works(site):
        clients.append(describe_dns_mismatch(read_dns(site)))
    for cluster in site.clusters.values():
        is_described = cluster in used or site.is_production(cluster) or cluster == reported
        if not is_described:
            clients.append(_describe_other_cluster(cluster, site))
    warnings = [*describe_unfinished_move(site), *map(describe_guest, list_guests(site))]
    return SummaryFields(clients=list(filter(None, clients)), warning=warnings)


def list_failover_authors(site: Site, log: EventLog) -> list[str]:
    """Return who started and approved each failover whose cluster has not since been moved or replaced."""
    return list(filter(None, (_describe_failover_author(cluster, site, log) for cluster in site.clusters.values())))


def describe_guest(host: str) -> str:
    """Return the warning for a DR node that is still a production member after an unfinished preparation."""
    return f"{host} is still a member of production and counts towards its quorum."


def format_host_names(nodes: t.Iterable[str], site: Site) -> str:
    """Return the nodes' inventory names. Unreachable nodes keep their Kubernetes names."""
    return ", ".join(sorted(map(site.find_host_name, nodes)))


def awaits_clients(site: Site) -> bool:
    """Return whether a new cluster has been approved as production, but clients are not directed to it."""
    production = site.production()
    return production.generation > 1 and site.service.isdisjoint(production.members)


def name_production(hosts: t.Iterable[str], site: Site) -> str:
    """Return a name for production, in lower case. To an operator, production is the cluster that has the clients."""
    names = format_hosts(hosts)
    return f"the approved cluster on {names}" if awaits_clients(site) else f"production ({names})"


def describe_origin_backup(recovery: Cluster, site: Site) -> str:
    """Return the ID and time of the backup from which a cluster was restored."""
    backup = site.find_backup_with(recovery.restored)
    if not backup:
        return f"backup {recovery.restored}"
    return f"backup {backup.name}, taken {backup.taken_text}" if backup.taken else f"backup {backup.name}"


# -- clients -----------------------------------------------------------------------------------------------------------


def _describe_clients(used: t.Sequence[Cluster], site: Site, log: EventLog) -> str:
    if len(used) > 1:
        clusters = " and another on ".join(format_host_names(cluster.up, site) for cluster in used)
        return f"Split between clusters: one on {clusters}."
    if used:
        nodes = list_nodes_clients_reach(used[0], site)
        status = _describe_production_status(used[0], site, log)
        if _may_still_be_isolated(used[0], site):
            hosts = format_host_names(nodes, site)
            return f"Directed to {hosts} (operational, but unreachable from the backup store).{status}"
        return f"{_describe_serving_nodes(nodes, site, ' (operational)')}{status}"
    if without_login := list_writers_without_login(site) & site.service:
        approval = _describe_approval(site.production().cluster, site, log)
        return f"{_describe_serving_nodes(without_login, site)}{approval}"
    production = site.production_cluster()
    if production and production.writes_unlisted and (reached := site.service & production.up):
        return _describe_serving_nodes(reached, site)
    if site.served_elsewhere or site.service_answers:
        return "The service name is responding, but the cluster behind it cannot be identified."
    if production and production.serves_reads and not production.has_quorum and site.service & production.up:
        return _NO_WRITES
    return ""


def _describe_unseen_service(checks: t.Sequence[ReportedEndpoint]) -> str:
    """Describe client access from the API responses alone, for use when clients are not on any cluster that this run
    logged in to.
    """
    without_quorum = [check for check in checks if check["state"] == "read_only"]
    if any(check["service"] for check in without_quorum):
        return _NO_WRITES
    if without_quorum:
        return "Some nodes are responding, but not under the service name."
    return "Not detected on any cluster."


def _may_still_be_isolated(cluster: Cluster, site: Site) -> bool:
    """Return whether only the controller can reach a new restored cluster. Isolation always admits the controller."""
    is_unfinished = bool(cluster.purpose) and not cluster.makes_backups
    is_closed_to_store = site.store is not None and site.reached_despite_isolation.isdisjoint(cluster.up)
    return is_unfinished and is_closed_to_store and cluster.up <= site.api_responds


def _describe_serving_nodes(nodes: frozenset[str], site: Site, state: str = "") -> str:
    """Return which nodes serve clients. Behind a load balancer, only a newly written canary value can confirm this."""
    source = ", according to the records" if site.service_is_assumed else ""
    return f"Served by {format_hosts(sorted(map(site.find_host_name, nodes)))}{state}{source}."


def _describe_production_status(cluster: Cluster, site: Site, log: EventLog) -> str:
    """Return a sentence, with a leading space, that says whether the cluster is production. The result may be empty."""
    if site.is_production(cluster):
        return _describe_approval(cluster.name, site, log)
    if is_former_production(cluster, site):
        return " Another cluster has been approved to replace it."
    return " This cluster has not been approved as production."


def _describe_approval(cluster: str, site: Site, log: EventLog) -> str:
    """Return a sentence, with a leading space, that says who approved the cluster as production, or "" if unknown."""
    record = log.generation(cluster)
    if site.move or record.get("moved_at"):
        # Next to the nodes of a move, this would be mistaken for the approval of the move.
        return ""
    if not record.get("accepted_by") or not record.get("accepted_at"):
        return ""
    return f" In production since {record['accepted_at']}, approved by {record['accepted_by']}."


def _describe_failover_author(cluster: Cluster, site: Site, log: EventLog) -> str:
    """Return who started the failover to a cluster, and who approved it unless that is already reported."""
    began, person = log.find_beginning(cluster.name)
    record = log.generation(cluster.name)
    is_history = log.is_retired(cluster.name) or record.get("moved_at")
    if not began or log.is_drill(cluster.name) or is_history:
        return ""
    hosts = site.hosts_with(cluster.name)
    has_one_node = len(hosts) == 1 and len(list_known_members(cluster, site)) <= 1
    host = cluster.restored_on or (hosts[0] if has_one_node else "")
    target = f" to {host}" if host else ""
    author = f" by {person}" if person else ""
    sentence = f"The failover{target} was started{author} at {began}"
    is_reported = site.is_production(cluster) and list_nodes_clients_reach(cluster, site) and not site.move
    if record.get("accepted_by") and not is_reported:
        return f"{sentence} and approved by {record['accepted_by']} at {record['accepted_at']}."
    return f"{sentence}."


# -- production, unless clients are seen to use it ---------------------------------------------------------------------


def _describe_production(site: Site, store: str) -> str:
    cluster = site.production_cluster()
    if not cluster:
        return _describe_unreached_production(site, store)
    production = _name_subject(site.production().members | cluster.members, site)
    if cluster.certificate_problem:
        return f"{production} is responding, but its state is unknown because its certificate is not trusted."
    if cluster.writes_unlisted:
        return f"{production} is operational; only kubectl is failing."
    if not cluster.has_quorum:
        return f"{production} has no quorum: {cluster.why}."
    if all(site.nodes[host].isolated for host in site.hosts_with(cluster.name)):
        return f"{production} is operational, but is still isolated."
    if read_dns(site).misdirected:
        return f"{production} is operational."
    return f"{production} is operational, but there is no sign that clients are directed to it."


def _name_subject(members: frozenset[str], site: Site) -> str:
    return capitalise(name_production(sorted(map(site.find_host_name, members)), site))


def _describe_unreached_production(site: Site, store: str) -> str:
    """Return what is known about production if this run could not log in to any of its hosts."""
    if not site.nodes and not site.store and not site.api_responds and not site.inaccessible:
        return ""  # The summary lists the unreachable hosts, and advises checking the connection.
    recorded = site.production().members or site.listed_as_production
    if not recorded:
        return "" if site.store else "The production cluster cannot be identified without the backup store."
    members = recorded - {node.name for node in site.nodes.values()}
    if not members:
        return f"Production is no longer running on {format_host_names(recorded, site)}."
    production = _name_subject(members, site)
    writing = list_writers_without_login(site)
    if is_production_inaccessible(site) and writing:
        return f"{production} is operational, but its hosts could not be queried."
    if is_production_inaccessible(site):
        return f"{production} could not be queried."
    if writing & site.reached_by_store:
        return (
            f"{production} is operational and reachable from {store}, but this controller cannot log in. "
            "Check your connection."
        )
    if writing:
        return f"{production} is operational. Either SSH is failing, or its hosts are missing from the inventory."
    if responding := members & site.api_responds:
        hosts = format_host_names(responding, site)
        return f"{production} does not appear to be operational, but the API port on {hosts} is responding."
    if not site.silent:
        return f"{production} was not queried, because it is not in the inventory."
    if site.store:
        return f"{production} is unreachable from both this controller and {store}."
    return f"{production} is unreachable."


# -- other clusters ----------------------------------------------------------------------------------------------------


def _describe_other_cluster(cluster: Cluster, site: Site) -> str:
    """Return the state of a cluster that is neither production nor in use. Rehearsal clusters are omitted."""
    hosts = format_hosts(sorted(site.hosts_with(cluster.name)))
    if cluster.stage is Stage.RESTORED:
        state = "no longer needed" if is_abandoned(cluster, site) else "not serving clients"
        return f"The restored cluster on {hosts} is {state}. It holds {describe_origin_backup(cluster, site)}."
    if cluster.stage in RECOVERING:
        return f"The restore on {hosts} is not complete."
    if is_former_production(cluster, site) and cluster.has_quorum:
        return f"A former production cluster is running on {hosts}."
    if is_former_production(cluster, site):
        return f"Hosts of a former production cluster are up ({hosts}), but have no quorum."
    return ""
