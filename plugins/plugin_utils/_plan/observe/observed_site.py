# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds a :class:`Site` from the module results of this run. No side effects.

Each host reports on itself and its cluster. The store's event log supplies the rest, such as the members of an
unreachable cluster. Very little is inferred: anything that was not reported remains unknown.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import format_person
from ....module_utils._base.parsers.entered_times import parse_zoned_time
from ....module_utils._base.problems import Problem
from ....module_utils._base.reasons import read_failure_reasons
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.log_records import FoldedLog
from ....module_utils._store.backups.backup_time import BackupTime
from ....module_utils._store.backups.stored_backups import (
    NO_TIMES,
    TimeSettings,
    read_lost_backups,
    read_stored_backups,
)
from ....module_utils._store.rehearsal_progress import RunningRehearsal
from ..site import (
    CONFIG,
    NEVER,
    UNKNOWN_CLUSTER,
    Backup,
    Cluster,
    InventoryHost,
    LimitName,
    Node,
    NotedLimit,
    ProductionGeneration,
    Site,
    Stage,
    Store,
)
from . import move_record, observed_appliance
from .host_reports import (
    ModuleReports,
    NodeReport,
    Result,
    list_reported_endpoints,
    read_access_problems,
    read_cluster_marker,
    read_store_problem,
)
from .node_identities import NodeIdentities, read_reported_release
from .observed_backups import index_backup_digests, read_delivery_problems, read_unshipped_backups
from .observed_cluster import NO_RUN, ObservationSources, ObservedCluster, RunIdentity
from .observed_service import (
    ObservedServiceName,
    find_cut_off_nodes,
    find_nodes_silent_to_store,
    find_responding_nodes,
    has_connected,
)


def build_observed_site(
    hosts: t.Iterable[InventoryHost],
    reports: ModuleReports,
    store: str = "",
    unset: t.Iterable[str] = (),
    times: TimeSettings = NO_TIMES,
    production: t.Iterable[Result] = (),
    this_run: RunIdentity = NO_RUN,
) -> Site:
    """Return the observed site.

    :param hosts: the hosts that were queried
    :param store: the store's host
    :param unset: the variables that have no value
    :param production: the production endpoints listed by the operator, each with a ``name`` or ``address``
    """
    return _SiteBuilder(tuple(hosts), reports, store, times, this_run).site(frozenset(unset), production)


def build_site_from_store(
    folded: FoldedLog, backups: t.Iterable[Result], times: TimeSettings = NO_TIMES, lost: t.Iterable[Result] = ()
) -> Site:
    """Return the site according to the store alone, without querying any host.

    :param folded: the state of the store's event log
    :param backups: the ``backups`` result of ``backup_info``
    :param lost: its ``lost`` result
    """
    reports = ModuleReports(
        cluster_info={},
        backup_ship={},
        health_info={},
        ledger={"": {"folded": folded}},
        backup_info={"": {"backups": list(backups), "lost": list(lost)}},
    )
    return build_observed_site((), reports, times=times)


class _SiteBuilder:
    def __init__(
        self,
        hosts: tuple[InventoryHost, ...],
        reports: ModuleReports,
        store: str,
        times: TimeSettings,
        this_run: RunIdentity,
    ) -> None:
        self._hosts = hosts
        self._reports = reports
        self._store_host = store
        self._canaries = reports.get("canary", {})
        of_nodes = {
            host.name: reports["cluster_info"][host.name] for host in hosts if host.name in reports["cluster_info"]
        }
        ledger = reports["ledger"].get(store) or {}
        catalogue = reports["backup_info"].get(store, {}).get("backups") or ()
        self._log = EventLog(ledger.get("folded"))
        self._known = NodeIdentities(hosts, of_nodes, self._log)
        self._cluster_on = {host: _read_cluster_name(host, report) for host, report in of_nodes.items()}
        accepted = [record for record in self._log.generations if record["accepted"]]
        self._sources = ObservationSources(
            reports=of_nodes,
            known=self._known,
            log=self._log,
            ledger=ledger,
            generations={str(record["fingerprint"]): int(record["generation"]) for record in accepted},
            endpoints=list_reported_endpoints(reports),
            backups=read_stored_backups(catalogue, self._log, self._known, times),
            contents=index_backup_digests(catalogue),
            copies=reports.get("cluster_copies", {}).get("", {}).get("copies") or {},
            times=times,
            this_run=this_run,
        )

    def site(self, unset: frozenset[str], production: t.Iterable[Result]) -> Site:
        clusters = {name: self._cluster(name) for name in sorted(set(self._cluster_on.values()) - {""})}
        deliveries = self._reports["backup_ship"].get(self._store_host, {})
        listed = [str(endpoint.get("name") or endpoint["address"]) for endpoint in production]
        # A new store cannot be compared with the deliveries.
        was_shipped_to = bool(self._log.production or deliveries)
        times = self._sources.times
        inaccessible = read_access_problems(self._reports)
        by_node = {self._known.name_node_of_host(host): problem for host, problem in inaccessible.items()}
        site = Site(
            nodes={host.name: self._node(host) for host in self._hosts if host.name in self._cluster_on},
            clusters=clusters,
            store=self._store(clusters),
            in_other_store=tuple(self._list_other_store()),
            lost_backups=self._list_lost_backups(),
            staged=tuple(self._staged(clusters)),
            unshipped=read_unshipped_backups(deliveries, self._log, self._known) if was_shipped_to else (),
            silent=frozenset(host.name for host in self._hosts if host.name not in self._cluster_on),
            inaccessible={**by_node, **inaccessible},
            store_access=read_store_problem(self._reports, self._store_host),
            unset=unset | self._missing_files(),
            delivery_problems=read_delivery_problems(deliveries),
            has_no_delivery=deliveries.get("error_code") == "SOURCE_EMPTY",
            target_data_loss=times.target_data_loss,
            allows_no_loss=times.allows_no_loss,
            target_is_extra_var=times.target_is_extra_var,
            noted_limits=_read_noted_limits(self._sources.reports.values()),
            now=_parse_timestamp(times.now),
            run_began=_parse_timestamp(times.run_began),
            disaster_at=_parse_timestamp(times.disaster_at),
            prepare_every_days=max(1, round(times.max_age / 86400)),
            is_replacing=bool(self._log.replacement),
            canary_since=self._canary_since(),
            listed_as_production=frozenset(map(self._known.name, listed)),
        )
        site = site._replace(move=move_record.read_recorded_move(self._log, site.production().cluster))
        site = site._replace(canary_problems=self._canary_problems(site))
        service_name = ObservedServiceName(self._sources.endpoints, self._canaries, self._known)
        of_store = self._reports["health_info"].get(self._store_host)
        from_store = of_store["endpoints"] if of_store else []
        firewalled = {node.name for node in site.nodes.values() if node.firewall == "holds"}
        site = site._replace(
            reached_by_store=find_responding_nodes(from_store, self._known),
            seen_isolated=find_nodes_silent_to_store(from_store, self._sources.endpoints, self._known) | firewalled,
            cut_off_from_production=find_cut_off_nodes(
                self._reports.get("isolation_probe", {}), self._sources.endpoints, self._known
            ),
        )
        return service_name.added_to(site, self._redirected())

    # -- hosts and clusters -------------------------------------------------------------------------------------------
    def _node(self, host: InventoryHost) -> Node:
        report = self._sources.reports[host.name]
        name = self._known.name_node_of_host(host.name)
        target = self._known.seal_target(name)
        against_restore = _read_reasons(self._reports.get("restore", {}).get(host.name, {}))
        requester = report.get("requester") or {}
        rehearsal = self._sources.ledger.get("rehearsals", {}).get(name)
        return Node(
            name,
            target.machine,
            target.release,
            cluster=self._cluster_on[host.name],
            # A port that is closed to the store does not prove isolation, so only the marker on the host counts.
            isolated=bool(report.get("isolated")),
            inventory=host,
            hostname=str((report.get("host") or {}).get("name") or ""),
            free_bytes=report.get("free"),
            kept_copies=tuple(str(copy["path"]) for copy in report.get("kept_copies") or ()),
            join_problems=_read_reasons(self._reports.get("cluster_join", {}).get(host.name, {})),
            restore_problems=tuple(reason for reason in against_restore if "SECRETS" in reason.code),
            requested_backup=str(report.get("requested") or ""),
            requested_by=str(requester.get("by") or ""),
            requested_at=str(requester.get("at") or ""),
            confused_with=self._known.confused.get(host.name, ""),
            config_problems=observed_appliance.check_creation_config(
                host, self._sources.reports, self._sources.endpoints, self._known
            ),
            state_files=tuple(report.get("state_files") or ()),
            reports_release=bool(read_reported_release(report)),
            is_joining=bool(report.get("joining")),
            join_is_running=bool(report.get("join_running")),
            join_failure=report.get("join_failure") or "",
            is_redirecting=bool(read_cluster_marker(report).get("redirecting")),
            recorded_rehearsal=RunningRehearsal(**rehearsal) if rehearsal else None,
            redirect_request=format_person(report.get("redirect_request")),
            firewall=report.get("firewall"),
            reaches_production=has_connected(self._reports.get("isolation_probe", {}).get(host.name)),
            configs=observed_appliance.read_node_configs(
                host, self._sources.reports, self._sources.endpoints, self._known
            ),
        )

    def _cluster(self, name: str) -> Cluster:
        reports = {host: report for host, report in self._sources.reports.items() if self._cluster_on[host] == name}
        return ObservedCluster(name, reports, self._sources).build_cluster()

    def _missing_files(self) -> set[str]:
        """Return an entry for each host that reported a missing config.yaml."""
        looked = {host: report for host, report in self._sources.reports.items() if "schedule" in report}
        return {f"{CONFIG} on {host}" for host, report in looked.items() if report["schedule"] is None}

    def _redirected(self) -> frozenset[str]:
        """Return the clusters whose nodes have recorded a completed client redirection."""
        markers = {host: read_cluster_marker(report) for host, report in self._sources.reports.items()}
        opened = {self._cluster_on[host] for host, marker in markers.items() if marker.get("opened")}
        unfinished = {self._cluster_on[host] for host, marker in markers.items() if marker.get("redirecting")}
        return frozenset(opened - unfinished)

    # -- the store ----------------------------------------------------------------------------------------------------
    def _store(self, clusters: t.Mapping[str, Cluster]) -> Store | None:
        if not self._sources.ledger:
            return None
        recovery = self._log.open_recovery
        has_backups = bool(self._log.backups)
        begun_at, begun_by = self._log.find_beginning(recovery)
        return Store(
            backups=tuple(self._sources.backups),
            accepted=tuple(sorted(self._accepted(name, clusters.get(name)) for name in self._sources.generations)),
            problem=self._sources.ledger.get("unwritable", ""),
            log_is_damaged=bool(self._sources.ledger.get("problems")),
            production=self._log.production or "",
            recovery=ProductionGeneration(0, recovery, self._known.names(self._log.members(recovery)))
            if recovery
            else None,
            last_good_time=self._log.find_last_good_time(recovery),
            recovery_begun_at=begun_at,
            recovery_begun_by=begun_by,
            cannot_list_backups=has_backups and self._store_host not in self._reports["backup_info"],
        )

    def _list_other_store(self) -> t.Iterator[Backup]:
        """Yield this site's backups from the other store that are missing or damaged in the run's store."""
        good_here = {backup.content for backup in self._sources.backups if not backup.is_damaged}
        cluster_id = self._sources.ledger.get("cluster_id")
        for host, result in self._reports["backup_info"].items():
            if host != self._store_host:
                catalogue = [entry for entry in result.get("backups") or () if entry.get("cluster_id") == cluster_id]
                there = read_stored_backups(catalogue, self._log, self._known, self._sources.times)
                yield from (backup for backup in there if backup.content not in good_here)

    def _list_lost_backups(self) -> tuple[Backup, ...]:
        cluster_id = self._sources.ledger.get("cluster_id")
        by_host = {
            host: [entry for entry in result.get("lost") or () if cluster_id in (None, entry["cluster_id"])]
            for host, result in self._reports["backup_info"].items()
        }
        return read_lost_backups(by_host, self._sources.backups, self._log)

    def _staged(self, clusters: t.Mapping[str, Cluster]) -> t.Iterator[Backup]:
        """Yield the backups staged on hosts. A wipe deletes them, so they count only if no wipe is needed first."""
        for host, report in self._sources.reports.items():
            note = report.get("staged")
            cluster = clusters.get(self._cluster_on[host])
            if not note or (cluster and cluster.stage not in (Stage.EMPTY, Stage.RESTORING)):
                continue
            name = note["copy"]["id"]
            # The run that copied the backup had determined that this host should be able to decrypt it.
            target = frozenset({self._known.seal_target(self._known.name_node_of_host(host))})
            yield Backup(
                number=int(name.partition("-")[0]),
                cluster=note["cluster"],
                sealed_for=target,
                may_open_on=target,
                verified=True,
                content=self._sources.contents.get(name, name),
                taken=BackupTime(*note["taken"]) if note["taken"] else None,
                name=name,
                staged_on=host,
            )

    def _accepted(self, name: str, living: Cluster | None) -> ProductionGeneration:
        """Return the store's record of a production cluster. If the cluster responds, its own labels take priority."""
        recorded = self._log.members() if name == self._log.production else self._log.generation(name).get("members")
        guests = self._sources.recorded_guests(name)
        if living:
            # An outdated copy of the store may not show that a guest has become a permanent member.
            guests = (guests - living.permanent_members) | living.guests
        generation = living.generation if living else self._sources.generations[name]
        return ProductionGeneration(generation, name, self._known.names(recorded or ()) - guests)

    # -- the canary ---------------------------------------------------------------------------------------------------
    def _canary_since(self) -> str:
        """Return the time when the canary was first included in backups.

        In check mode, the module reports the sequence number of the next value.
        """
        tried = next((result for result in self._canaries.values() if result["checked"]), {})
        return NEVER if tried.get("sequence") == 1 else str(tried.get("created_at") or "")

    def _canary_problems(self, site: Site) -> tuple[Problem, ...]:
        """Return the reasons why the canary could not be written or checked, in production or in a recovery."""
        # A former production cluster or an unrelated cluster has different API keys.
        with_other_keys: set[str] = set()
        for cluster in site.clusters.values():
            if not site.is_production(cluster) and cluster.stage is not Stage.RESTORED:
                with_other_keys |= cluster.members
        remedy = "check dsm_api_key, dsm_api_ca and dsm_api_host"
        found: list[Problem] = []
        for address, result in self._canaries.items():
            if not result.get("failed") or self._known.name(address) in with_other_keys:
                continue
            if result["checked"] or result["wrote"]:
                found += read_failure_reasons(result, "CANARY_NOT_WRITTEN", remedy)
            elif self._known.knows(address):
                found += read_failure_reasons(result, "CANARY_NOT_PROVED", remedy)
        return tuple(found)


def _read_noted_limits(reports: t.Iterable[NodeReport]) -> tuple[NotedLimit, ...]:
    """Return the most recent value of each limit across all nodes, because the operator may switch DR nodes."""
    notes = [report.get("limits") or {} for report in reports]
    limits = [NotedLimit(name, *note[name]) for note in notes for name in t.get_args(LimitName) if name in note]
    last_by_name = {limit.name: limit for limit in sorted(limits, key=lambda limit: limit.given_at)}
    return tuple(last_by_name.values())


def _parse_timestamp(text: str) -> float | None:
    moment = parse_zoned_time(text)
    return moment.timestamp() if moment else None


def _read_cluster_name(host: str, report: NodeReport) -> str:
    """Return the cluster whose state is on a host. A host with data from an unknown cluster is not empty."""
    if fingerprint := report.get("fingerprint"):
        return str(fingerprint)
    if report["membership"] == "none":
        return ""
    # A join writes the marker first, and the fingerprint only if it gets far enough.
    marker = read_cluster_marker(report)
    is_half_joined = report.get("joining") or report.get("join_failure")
    if is_half_joined and report.get("isolated") and marker.get("purpose") == "drill" and marker.get("fingerprint"):
        return str(marker["fingerprint"])
    return f"{UNKNOWN_CLUSTER}{host}"


def _read_reasons(result: Result) -> tuple[Problem, ...]:
    """Return the problems that a module found in check mode."""
    return tuple(Problem.from_dict(reason) for reason in result.get("reasons") or ())
