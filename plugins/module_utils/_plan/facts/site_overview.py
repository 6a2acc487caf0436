# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the overview of production, other clusters and unfinished work, from which advice is chosen. Pure."""

from __future__ import annotations

import typing as t

from ..._base.output.playbook_commands import format_person
from ..._cluster.event_log import EventLog
from ..._cluster.log_records import ReplacementRecord
from ..messages import kept_copies_report, move_wording
from ..messages.remedies import RemedyAction
from ..observe.host_reports import (
    ModuleReports,
    ReportedEndpoint,
    Result,
    list_reported_endpoints,
)
from ..observe.node_identities import NodeIdentities
from ..plan_types import Goal, Plan
from ..planner import build_plan
from ..rules.goal_rules import list_recovery_hosts
from ..site import NONE, RECOVERING, RECOVERY, Cluster, InventoryHost, Site, Stage
from ..steps.host_steps import LIFT_ISOLATION
from ..steps.service_steps import ENABLE_BACKUPS, REDIRECT
from .client_facts import is_seen_to_serve
from .goal_facts import split_members_for_move
from .membership import Membership, ProductionHosts
from .replica_count import ENOUGH
from .site_facts import (
    find_current_recovery,
    has_last_backup,
    is_abandoned,
    is_production_silent,
    list_guests,
    production_works,
    was_taken_back,
)

#: Kinds of clusters, besides a restored recovery that nobody has accepted
PRODUCTION = "production"
RECOVERED = "recovered"  # a recovery that became production
REPLACED = "replaced"
ABANDONED = "abandoned"
BEGUN = "begun"  # a recovery that has no data yet
CALLED_OFF = "called off"  # a recovery that is left on some hosts


class ClusterOverview(t.NamedTuple):
    """A cluster."""

    name: str = ""  # its fingerprint
    kind: str = PRODUCTION
    hosts: t.Mapping[str, str] = {}  # names and addresses
    works: bool = False
    led: bool = False  # the service name is known to lead there
    requested: str = ""  # the backup that its unfinished failover was asked for
    is_isolated: bool = False  # all of its hosts
    choice: str = ""  # the backup that a person has just asked for, to go back in time
    chosen_by: str = ""
    is_saved: bool = False  # the store has its last backup

    @property
    def names(self) -> str:
        return ", ".join(self.hosts)

    @property
    def named(self) -> str:
        return ", ".join(f"{name} ({address})" for name, address in self.hosts.items())


class SiteOverview(t.NamedTuple):
    """The whole site. Hosts have the names of the inventory."""

    production: ClusterOverview
    others: t.Sequence[ClusterOverview]  # of several recoveries, the one to go on with comes first
    isolated: t.Sequence[ClusterOverview]  # each is an empty host that a run has isolated
    assumed: bool  # nothing shows where the service name leads
    undone: t.Mapping[str, str]  # the steps that an opening has left, in words, each with its name
    move: str  # how a move goes on that is half done
    moving_to: t.Sequence[str]  # its hosts
    can_join: t.Sequence[str]  # hosts that a recovered production needs, because it is too small
    correction: str  # what to do if clients use something else than production
    store: bool  # it responds
    restarted: t.Sequence[str]  # hosts of a lost production on which a recovery was begun
    kept: t.Sequence[str]  # lines about the copies of wiped databases
    may_join: t.Sequence[str]  # silent hosts, while a recovered production is too small
    guests: t.Sequence[str]  # hosts whose preparation has left them in production
    emptied: t.Sequence[str]  # hosts that production lists, and that have lost its data
    removed: t.Sequence[str]  # hosts that a quorum no longer lists, and that run with its data
    unjoined: t.Sequence[str]  # empty hosts that only the inventory has in production
    gone: t.Sequence[str]  # the other hosts that only the inventory has there
    former: t.Sequence[str]  # what the inventory lists, if only living nodes know of a later production
    rehearsing: t.Sequence[str]  # hosts with the cluster of a rehearsal or a test
    replacement: ReplacementRecord  # empty unless one is half done
    is_outdated: bool  # the inventory lists a former production
    is_doubtful: bool  # production may only be the last cluster that responds, and the inventory lists another one
    is_silent: bool  # production was asked, and no member responds
    last_delivery: str  # when the newest backup was taken, if that is too long ago and no other one waits
    heard: t.Sequence[str] = ()  # hosts that have reported their state
    move_lacks_member: bool = False  # one is down and silent, and the move has not given it up
    running_rehearsals: t.Mapping[str, str] = {}  # their hosts, each with the time at which its step is overdue (UTC)
    kubectl: str = ""  # where and why it fails in a production that works, and what helps
    redirect_request: str = ""  # what people were asked to change for clients, until a run sees that it is done
    without_clients: t.Mapping[str, str] = {}  # new members of a recovery that people have to add, with their addresses
    lists_production: bool = False  # the inventory has hosts as production, unlike that of a timer
    is_misdirected: bool = False  # production works, and the service name points to empty hosts

    def as_result(self) -> dict[str, t.Any]:
        """Return it as a module can."""
        return {
            **self._asdict(),
            "production": self.production._asdict(),
            "others": [other._asdict() for other in self.others],
            "isolated": [host._asdict() for host in self.isolated],
        }

    @classmethod
    def from_result(cls, result: Result) -> SiteOverview:
        return cls(**result)._replace(
            production=ClusterOverview(**result["production"]),
            others=[ClusterOverview(**other) for other in result["others"]],
            isolated=[ClusterOverview(**host) for host in result["isolated"]],
        )


def build_site_overview(
    site: Site, hosts: t.Sequence[InventoryHost], reports: ModuleReports, *, log: EventLog, listed: t.Sequence[str]
) -> SiteOverview:
    """Describe the whole site. ``listed``: the hosts that the inventory has as production."""
    production = site.production()
    known = NodeIdentities(hosts, reports["cluster_info"], log)
    by_kind = ProductionHosts(site, known, listed)
    has_quorum = site.production_with_quorum() is not None
    is_outdated = by_kind.is_unlisted or bool(by_kind.list_former())
    can_compare = has_quorum and not is_outdated and not site.move
    is_confirmed = by_kind.is_recorded or production.generation > 1 or service_points_to(production.members, site)
    others = [other for other in site.clusters.values() if _classify_cluster(other, site)]
    others.sort(key=lambda other: (other != find_current_recovery(site), other.stage is not Stage.RESTORED))
    logged_in = [_build_cluster_overview(other, site, hosts) for other in others]
    elsewhere = [
        refusal for refusal in build_plan(Goal("status"), site).refusals if refusal.code == "CLIENTS_ELSEWHERE"
    ]
    restarted = [host for host in list_recovery_hosts(site) if site.nodes[host].name in production.members]
    return SiteOverview(
        production=_build_production_overview(site, hosts, by_kind.list_members()),
        others=_add_members_without_login(logged_in, site, list_reported_endpoints(reports), known),
        isolated=_list_isolated_empty_hosts(site),
        redirect_request=_find_open_request(site),
        without_clients=_list_members_without_clients(site, list_reported_endpoints(reports)),
        lists_production=bool(listed),
        heard=sorted(site.nodes),
        kubectl=_describe_kubectl_problem(site),
        assumed=site.service_is_assumed,
        undone=_list_unfinished_failover_steps(site),
        move=move_wording.describe_next_move_command(site),
        move_lacks_member=_move_lacks_member(site),
        moving_to=list(site.move.hosts) if site.move else [],
        can_join=_list_joinable_hosts(site),
        may_join=sorted(site.silent.difference(site.inaccessible)) if _is_too_small(site) else [],
        guests=list_guests(site),
        emptied=_list_emptied_members(site),
        removed=by_kind.select(Membership.REMOVED) if has_quorum else [],
        unjoined=by_kind.select_listed(Membership.EMPTY) if can_compare else [],
        gone=by_kind.select_listed(Membership.SILENT, Membership.ELSEWHERE) if can_compare else [],
        former=by_kind.list_former(),
        rehearsing=_list_rehearsing_hosts(site),
        running_rehearsals={host: found.due for host in site.nodes if (found := site.find_running_rehearsal(host))},
        replacement=log.replacement if has_quorum and log.production == production.cluster else {},
        is_outdated=is_outdated,
        is_doubtful=bool(listed) and by_kind.is_unlisted and not is_confirmed,
        is_silent=is_production_silent(site) and bool(site.silent),
        last_delivery=_find_last_delivery(site),
        correction=elsewhere[0].remedy.text if elsewhere else "",
        is_misdirected=any(refusal.remedy.action is RemedyAction.LEAD_TO_MEMBERS for refusal in elsewhere),
        store=site.store is not None,
        restarted=[] if site.production_cluster() else restarted,
        kept=kept_copies_report.format_kept_copies(reports["cluster_info"]),
    )


def service_points_to(nodes: frozenset[str], site: Site) -> bool:
    """Return whether the service name is known to lead to one of these nodes."""
    return not site.service_is_assumed and not site.service.isdisjoint(nodes)


def is_leftover_recovery(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster is an abandoned recovery. It stays one if the service name leads there by mistake."""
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
    """Return what a cluster beside production is, or "" if it is production, a rehearsal or somebody else's."""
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
    """Return whether a recovery has given way to a production that works, and clients are not known to use it."""
    has_given_way = cluster.is_called_off or (cluster.purpose == RECOVERY and was_taken_back(cluster, site))
    return has_given_way and production_works(site) and not service_points_to(cluster.members, site)


def _name_host(host: InventoryHost, site: Site) -> str:
    """Return the name of a host for people. A member of a former production may have been asked by its address."""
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
    """Return the clusters beside production, also with recorded members of which only the API responds."""
    found = {cluster.name: cluster for cluster in others}
    service = {endpoint["address"] for endpoint in endpoints if endpoint["service"]}
    of_nodes = {known.name_node_of_host(one["name"]): one for one in endpoints if not one["service"]}
    unclaimed = site.api_responds.intersection(of_nodes) - {node.name for node in site.nodes.values()}
    recoveries = [site.store.recovery] if site.store and site.store.recovery else []
    # A node belongs to the latest cluster that had it.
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


# -- unfinished work ---------------------------------------------------------------------------------------------------


def _list_isolated_empty_hosts(site: Site) -> list[ClusterOverview]:
    """Return the hosts on which a recovery ended before it had a cluster, or a wipe before the isolation was lifted."""
    return [
        ClusterOverview(kind=BEGUN, hosts={host: ""}, requested=node.requested_backup)
        for host, node in site.nodes.items()
        if node.isolated and not node.cluster
    ]


def _list_rehearsing_hosts(site: Site) -> list[str]:
    rehearsals = [one for one in site.clusters.values() if one.stage is Stage.REHEARSAL and not one.is_called_off]
    return [host for cluster in rehearsals for host in site.hosts_with(cluster.name)]


def _list_unfinished_failover_steps(site: Site) -> dict[str, str]:
    """Return the steps that are left of the failover to production, in words, each with its name."""
    production = site.production_with_quorum()
    if not production or not production.purpose:
        return {}
    hosts = [host for host in site.hosts_with(production.name) if site.nodes[host].name in production.up]
    steps = build_plan(Goal("open", hosts[0], may_restore=False), site).steps if hosts else ()
    # Only a backup in the store shows that a cluster makes them.
    would_show = bool(site.backups) and site.can_record
    visible = (LIFT_ISOLATION, REDIRECT, ENABLE_BACKUPS) if would_show else (LIFT_ISOLATION, REDIRECT)
    has_clients = bool(hosts) and is_seen_to_serve(hosts[0], site)
    return {
        "confirm the redirection" if step.kind is REDIRECT and has_clients else step.summary(site): step.kind.name
        for step in steps
        if step.kind in visible
    }


def _find_open_request(site: Site) -> str:
    """Return what a run has asked people to change for clients. What is seen now counts more than its note."""
    production = site.production()
    if site.move:
        sides = split_members_for_move(site.move.hosts, production.members, site)
        is_due = len(sides.staying) == len(site.move.hosts) and not move_wording.clients_have_moved(sides, site)
        waiting = [host for host in site.move.hosts if is_due and host in site.nodes]
    else:
        redirecting = [host for host in site.hosts_with(production.cluster) if site.nodes[host].is_redirecting]
        waiting = [host for host in redirecting if not is_seen_to_serve(host, site)]
    return next(filter(None, (site.nodes[host].redirect_request for host in waiting)), "")


def _list_members_without_clients(site: Site, endpoints: t.Sequence[ReportedEndpoint]) -> dict[str, str]:
    """Return the nodes that have joined a recovery, and that neither a task file nor a virtual address has added."""
    production = site.production_with_quorum()
    if not production or not production.restored_on or site.redirects_by_tasks:
        return {}
    addresses = {host: site.nodes[host].inventory.address for host in site.hosts_with(production.name)}
    resolved = {endpoint["address"] for endpoint in endpoints if endpoint["service"]}
    has_virtual_address = not site.is_balanced and resolved.isdisjoint(addresses.values())
    if has_virtual_address:
        return {}
    return {host: own for host, own in addresses.items() if host != production.restored_on and own not in resolved}


def _describe_kubectl_problem(site: Site) -> str:
    production = site.production_cluster()
    problem = production.kubectl_problem if production else None
    return f"{problem.message}. {problem.remedy}." if problem else ""


def _move_lacks_member(site: Site) -> bool:
    """Return whether a member is off during a move. One that responds may only wait for the rest of its join."""
    production = site.production_with_quorum()
    if not site.move or not production:
        return False
    responding = {node.name for node in site.nodes.values()}
    return bool(production.members.difference(production.up, responding, site.move.dead))


def _list_emptied_members(site: Site) -> list[str]:
    """Return the members of production that were installed again, or whose hardware was exchanged."""
    production = site.production_with_quorum()
    if not production:
        return []
    empty = {host: node for host, node in site.nodes.items() if not node.cluster and not node.is_joining}
    return [host for host, node in empty.items() if node.name in production.permanent_members - production.up]


def _find_last_delivery(site: Site) -> str:
    """Return the time of production's newest backup if DSM has stopped delivering, or ""."""
    production = site.production_with_quorum()
    if not production or site.unshipped != ():
        return ""
    backups = [backup for backup in site.backups if backup.cluster == production.name]
    has_stopped = bool(backups) and all(backup.is_old for backup in backups)
    return backups[-1].taken_text if has_stopped else ""


def _is_too_small(site: Site) -> bool:
    """Return whether a recovered production has yet to grow."""
    production = site.production_with_quorum()
    if not production or production != find_current_recovery(site):
        return False
    joining = {node.name for node in site.nodes.values() if node.is_joining}
    return len(production.permanent_members - joining - production.unrecorded) < ENOUGH


def _list_joinable_hosts(site: Site) -> list[str]:
    """Return the hosts that ``expand_cluster`` would add to a recovered production that is too small."""
    production = site.production_with_quorum()
    if not production or not _is_too_small(site):
        return []
    candidates = [host for host, node in site.nodes.items() if node.name not in production.guests]
    plans = {host: build_plan(Goal("expand", host), site) for host in candidates}
    return [host for host, planned in plans.items() if planned.steps and not _has_hard_refusal(planned)]


def _has_hard_refusal(planned: Plan) -> bool:
    return any(refusal.is_hard for refusal in planned.refusals)
