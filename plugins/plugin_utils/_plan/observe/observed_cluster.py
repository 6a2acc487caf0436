# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the description of one cluster from its hosts' reports and the event log. No side effects."""

from __future__ import annotations

import math
import typing as t

from ....module_utils._base.names import normalise_names
from ....module_utils._base.parsers.entered_times import parse_zoned_time
from ....module_utils._base.problems import Problem
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.quorum import is_majority
from ....module_utils._lifecycle import restore_states
from ....module_utils._store.backups import backup_time
from ....module_utils._store.backups.backup_time import BackupTime
from ....module_utils._store.backups.manifest import BACKUP_ID
from ....module_utils._store.backups.stored_backups import TimeSettings, count_key_rotations
from ..._common.member_responses import is_healthy_member, list_changing_nodes
from ..replica_count import Keyspace, ReplicaLayout
from ..site import (
    NO_MAJORITY,
    NONE,
    RECOVERY,
    REHEARSAL,
    SERVING,
    STARTING,
    UNKNOWN,
    UNKNOWN_CLUSTER,
    UNKNOWN_ORIGIN,
    Backup,
    Cluster,
    ClusterState,
    Purpose,
)
from . import observed_appliance
from .host_reports import (
    ClusterView,
    NodeReport,
    ReportedEndpoint,
    ReportedJournal,
    ReportedMarker,
    Result,
    lacks_ready_pod,
    read_cluster_view,
    read_listed_members,
    read_restore_journal,
)
from .node_identities import NodeIdentities, read_reported_release
from .observed_service import READS, WRITES
from .unrecorded_joins import list_unrecorded_joins

#: Placeholder for a restored cluster's backup if no responding host identifies it
UNKNOWN_BACKUP = "(unknown)"


class RunIdentity(t.NamedTuple):
    """The data that distinguishes this run's clusters from those of other runs."""

    process: str = ""  # as written in a cluster's marker
    found: t.Collection[str] | None = None  # the fingerprint in each host's first report; "" if it had none


NO_RUN = RunIdentity()


class ObservationSources(t.NamedTuple):
    """The information available to a run in addition to the reports from one cluster's hosts."""

    reports: t.Mapping[str, NodeReport]  # from all hosts
    known: NodeIdentities
    log: EventLog
    ledger: Result  # empty if the store is unreachable
    generations: t.Mapping[str, int]  # for each cluster that became production, according to the event log
    endpoints: t.Sequence[ReportedEndpoint]
    backups: t.Sequence[Backup]
    contents: t.Mapping[str, str]  # each backup's content digest, keyed by backup ID
    copies: Result
    times: TimeSettings
    this_run: RunIdentity

    def recorded_guests(self, cluster: str) -> frozenset[str]:
        """Return the nodes that joined a cluster only to be prepared, ignoring joins to its predecessors."""
        generation = self.log.generation(cluster)
        is_successor = generation.get("backup") or generation.get("since", 0) == generation.get("sequence")
        since = generation["sequence"] if is_successor else 0
        recent = []
        for guest in self.log.guests:
            join = self.log.find_last_join(guest)
            if join.get("begun_again", join.get("sequence", since)) >= since:
                recent.append(guest)
        return frozenset(map(self.known.name, recent))


class _RestoreProgress(t.NamedTuple):
    """The progress of the restore into a cluster. Backups are identified by ID."""

    restored: str = ""
    restoring: str = ""
    has_failed: bool = False


class ObservedCluster:
    """The observations of one cluster.

    :param reports: the reports from the hosts that have the cluster's state on disk
    """

    def __init__(self, name: str, reports: t.Mapping[str, NodeReport], sources: ObservationSources) -> None:
        self._name = name
        self._reports = reports
        self._sources = sources
        self._known = sources.known
        self._log = sources.log
        self._of_members = {host: report for host, report in reports.items() if report["membership"] == "member"}
        self._responding = frozenset(map(self._known.name_node_of_host, reports))
        # The member list is reliable only if there is a quorum.
        healthy = [report for report in self._of_members.values() if is_healthy_member(report)]
        self._view: ClusterView | None = read_cluster_view(healthy[0]) if healthy else None
        self._markers = [
            report["marker"] or ReportedMarker() for report in reports.values() if _has_marker(report, name)
        ]
        self._marker = self._markers[0] if self._markers else ReportedMarker()
        restorers = (
            host for host, report in reports.items() if read_restore_journal(report).get("fingerprint") == name
        )
        self._restored_on = next(restorers, "")
        self._journal: ReportedJournal = read_restore_journal(reports.get(self._restored_on, NodeReport()))

    def build_cluster(self) -> Cluster:
        """Return the cluster as the planner sees it."""
        cluster = self._with_quorum(self._view) if self._view else self._without_quorum()
        is_rehearsal = self._purpose() == REHEARSAL and not self._generation()
        if is_rehearsal and not self._log.is_called_off(self._name):
            cluster = self._without_wiped_nodes(cluster)
        restore = self._restore()
        return cluster._replace(
            generation=self._generation(),
            key_rotations=self._key_rotations(),
            purpose=self._purpose(),
            restored=self._content(restore.restored),
            restoring=self._content(restore.restoring),
            restored_on=self._restored_on,
            restore_is_unrecorded=bool(restore.restored) and not self._log.restored(self._name),
            has_failed=restore.has_failed,
            replaces=self._replaced_generation() or int(self._journal.get("replaces") or 0),
            keys_proved=self._log.is_proved(self._name) or bool(self._journal.get("proved")),
            chosen=self._choice(),
            noted_origin=self._origin(restore.restored or self._journal.get("candidate") or ""),
            passed_over=self._passed_over(),
            is_old=self._is_old(),
            is_own=self._is_own(),
            is_of_another_run=self._has_appeared() and not self._is_own(),
            was_opened=any(marker.get("opened") for marker in self._markers),
            is_called_off=self._log.is_called_off(self._name),
            makes_backups=self._makes_backups(),
            backup_config_problem=self._backup_config_problem(),
            certificate_problem=self._certificate_problem(),
            kubectl_problem=self._kubectl_problem(),
            copies=self._copies(),
            misfits=observed_appliance.find_common_mismatches(self._of_members.values()),
        )

    # -- members ------------------------------------------------------------------------------------------------------
    def _with_quorum(self, view: ClusterView) -> Cluster:
        """Return the cluster with the members that a healthy member lists."""
        listed = view.get("nodes") or []
        members = {self._known.name(str(member["name"])): member for member in listed}
        recorded_guests = self._recorded_guests()
        guests = set()
        for name, member in members.items():
            # An unlabelled node may have joined before labels were introduced.
            if member.get("guest") or (member.get("guest") is None and name in recorded_guests):
                guests.add(name)
        # The event log applies every join and removal to its newest cluster.
        is_tracked = self._name == self._log.newest
        return Cluster(
            self._name,
            members=frozenset(members),
            up=frozenset(name for name, member in members.items() if member["up"]),
            state=SERVING,
            release=self._release(self._responding.intersection(members) or self._responding),
            releases=self._list_reported_releases(members.keys() - guests),
            guests=frozenset(guests),
            datacenters=frozenset(str(member.get("datacenter") or "") for member in members.values()),
            changing=frozenset(map(self._known.name, list_changing_nodes(view))),
            unready=frozenset(name for name, member in members.items() if lacks_ready_pod(member)),
            unrecorded=frozenset(members) - self._recorded_members() if self._can_record_members() else NONE,
            unrecorded_joins=list_unrecorded_joins(members, guests, self._log) if is_tracked else NONE,
            absent_guests=recorded_guests.difference(members),
            listed=self._known.names(listed),
        )

    def _without_quorum(self) -> Cluster:
        """Return the cluster, treating every host with its data as a member.

        Any of those hosts may hold the last copy, even if nothing is running on it.
        """
        members = self._responding - self._removed()
        listed = NONE.union(*(self._known.names(read_listed_members(report)) for report in self._of_members.values()))
        is_recorded = self._name in (self._log.production, self._log.newest)
        expected = listed or (self._recorded_members() if is_recorded else NONE)
        state, why = _judge_state_without_quorum(members, expected, self._certificate_problem())
        if problem := self._kubectl_problem():
            state, why = UNKNOWN, problem.message
        endpoints = [endpoint for endpoint in self._sources.endpoints if endpoint["name"] in self._of_members]
        return Cluster(
            self._name,
            members=members,
            up=members,
            state=state,
            why=why,
            serves_reads=any(endpoint["state"] in READS for endpoint in endpoints),
            release=self._release(self._responding),
            guests=members & self._recorded_guests(),
            missing=expected - self._responding,
            listed=listed,
        )

    def _without_wiped_nodes(self, rehearsal: Cluster) -> Cluster:
        """Return a rehearsal without the nodes that were wiped while others were down. They may serve clients now."""
        elsewhere = frozenset(map(self._known.name_node_of_host, self._sources.reports)) - self._responding
        return rehearsal._replace(members=rehearsal.members - elsewhere, up=rehearsal.up - elsewhere)

    def _removed(self) -> frozenset[str]:
        """Return the nodes that were removed from production, according to both the node and the event log."""
        if self._name != self._log.production:
            return NONE
        left = [
            self._known.name_node_of_host(host)
            for host, report in self._reports.items()
            if report["membership"] == "leftover"
        ]
        return frozenset(node for node in left if self._log.has_left(normalise_names([node])))

    def _recorded_members(self) -> frozenset[str]:
        return self._known.names(self._log.members(self._name if self._name == self._log.newest else None))

    def _can_record_members(self) -> bool:
        """Return whether the event log tracks this cluster's members, because it is the newest restored cluster."""
        is_newest_recovery = self._name == self._log.newest and bool(self._log.restored(self._name))
        return is_newest_recovery and not self._sources.ledger.get("unwritable")

    def _recorded_guests(self) -> frozenset[str]:
        # A former guest of production is a full member of a cluster that was later created on it.
        if self._marker and self._name not in self._sources.generations:
            return NONE
        return self._sources.recorded_guests(self._name)

    def _release(self, nodes: t.Iterable[str]) -> str:
        releases = (self._known.seal_target(node).release for node in sorted(nodes))
        return next(filter(None, releases), "")

    def _list_reported_releases(self, nodes: t.Container[str]) -> frozenset[str]:
        of_nodes = (report for host, report in self._of_members.items() if self._known.name_node_of_host(host) in nodes)
        return frozenset(filter(None, map(read_reported_release, of_nodes)))

    def _certificate_problem(self) -> str:
        """Return the reason why a member's certificate cannot be verified, or ""."""
        for report in self._of_members.values():
            answer = _read_health_check(report, "quorum")
            if answer.get("failure") == "tls":
                return str(answer.get("why") or "unknown")
        return ""

    def _kubectl_problem(self) -> Problem | None:
        """Return the reason why kubectl fails on members that accept writes.

        Failures are ignored if there is no quorum, because they are then only a symptom.
        """
        writing = {endpoint["name"] for endpoint in self._sources.endpoints if endpoint["state"] in WRITES}
        listed = self._known.names(self._view.get("nodes") or []) if self._view else self._responding
        failures = {}
        for host, report in sorted(self._reports.items()):
            failure = report.get("kubectl_failure")
            is_member = self._known.name_node_of_host(host) in listed and not report.get("joining")
            if failure and is_member and (failure["quorum"] or host in writing):
                failures[host] = failure
        if not failures:
            return None
        first = next(iter(failures.values()))
        message = f"kubectl fails on {', '.join(failures)}: {first['message'].rstrip('.')}"
        return Problem("CLUSTER_UNAVAILABLE", message, first["remedy"].rstrip("."))

    def _copies(self) -> ReplicaLayout | None:
        """Return the replica layout, if the database reported it completely."""
        copies = self._sources.copies
        if copies.get("cluster") != self._name or not copies["datacenters"] or not copies["keyspaces"]:
            return None
        if any(None in keyspace.values() for keyspace in copies["keyspaces"].values()):
            return None
        datacenters = {self._known.name(node): own for node, own in copies["datacenters"].items() if own}
        keyspaces = [
            Keyspace(name, keyspace["replication"], frozenset(map(self._known.name, keyspace["holders"])))
            for name, keyspace in copies["keyspaces"].items()
        ]
        return ReplicaLayout(datacenters, tuple(keyspaces))

    # -- origin --------------------------------------------------------------------------------------------------------
    def _generation(self) -> int:
        """Return the generation number that the cluster received when it became production, or 0."""
        if generation := self._generation_of(self._name, self._reports.values()):
            return generation
        # Without the store, a cluster that clients were redirected to must be at least generation 2.
        return 2 if self._marker.get("opened") and not self._sources.ledger else 0

    def _replaced_generation(self) -> int:
        """Return the generation of the production cluster that this cluster was created to replace, or 0."""
        name = self._marker.get("production_fingerprint")
        if not name:
            return 0
        reports = [report for report in self._sources.reports.values() if report.get("fingerprint") == name]
        return self._generation_of(name, reports)

    def _generation_of(self, cluster: str, reports: t.Iterable[NodeReport]) -> int:
        """Return a cluster's generation from its node labels or, failing that, the event log. Return 0 if unknown."""
        labelled = max((int(report.get("generation") or 0) for report in reports), default=0)
        return labelled or self._sources.generations.get(cluster, 0)

    def _key_rotations(self) -> int:
        """Return 1 if the cluster is production and has the master key from the declared rotation, otherwise 0."""
        if self._name != self._log.production:
            return 0
        rotated = parse_zoned_time(self._sources.times.rotated_at)
        return count_key_rotations(self._name, BackupTime.at(math.inf), self._log, rotated)

    def _purpose(self) -> Purpose | None:
        """Return the purpose for which this collection created the cluster, according to its nodes or the event log."""
        noted = self._marker.get("purpose")
        is_rehearsal = noted == "drill" if noted else self._log.is_drill(self._name)
        if is_rehearsal is None:
            return None
        # A cancelled recovery is treated like a rehearsal.
        return REHEARSAL if is_rehearsal or self._log.is_called_off(self._name) else RECOVERY

    def _restore(self) -> _RestoreProgress:
        if recorded := self._log.restored(self._name):
            return _RestoreProgress(restored=recorded)
        state = self._journal.get("state")
        # The run that restored the cluster may have stopped waiting before DSM started.
        if state == restore_states.RESTORED or (state == restore_states.DONE and self._view):
            return _RestoreProgress(restored=self._journal["candidate"])
        if state == restore_states.FAILED:
            return _RestoreProgress(has_failed=True)
        if self._journal:
            return _RestoreProgress(restoring=self._journal["candidate"])
        # Only the node on which the cluster was created knows whether it is still empty.
        if self._markers and all(map(_has_joined, self._markers)):
            return _RestoreProgress(restored=UNKNOWN_BACKUP)
        is_half_created = bool(self._marker) and self._marker.get("fingerprint") is None and not self._view
        return _RestoreProgress(has_failed=is_half_created)

    def _content(self, backup: str) -> str:
        """Return a backup's content digest, or its ID if the backup is not in this store."""
        return self._sources.contents.get(backup, backup)

    def _origin(self, backup_id: str) -> Backup:
        """Return the details that can be derived from a backup's ID. The backup does not have to be in this store."""
        if not BACKUP_ID.match(backup_id):
            return UNKNOWN_ORIGIN
        taken = backup_time.read_record_time(backup_id, self._log.backups.get(backup_id) or {})
        return UNKNOWN_ORIGIN._replace(content=self._content(backup_id), name=backup_id, taken=taken)

    def _passed_over(self) -> tuple[Backup, ...]:
        newest_known = self._journal.get("newest_known")
        return (Backup(number=0, cluster="", taken=BackupTime.at(newest_known)),) if newest_known else ()

    def _choice(self) -> str:
        """Return the dsm_backup_id value with which an operator chose the cluster's backup, or ""."""
        if last_good_time := self._journal.get("before"):
            return f"before:{last_good_time}"
        return self._journal["candidate"] if self._journal.get("chosen") else ""

    def _is_own(self) -> bool:
        process = self._sources.this_run.process
        return bool(process) and self._marker.get("process") == process

    def _has_appeared(self) -> bool:
        """Return whether the cluster has appeared since this run began. Always false if it has no fingerprint."""
        found = self._sources.this_run.found
        return found is not None and self._name not in found and not self._name.startswith(UNKNOWN_CLUSTER)

    def _is_old(self) -> bool:
        """Return whether the cluster was created more than a day ago."""
        created = parse_zoned_time(str(self._marker.get("created_at") or ""))
        now = parse_zoned_time(self._sources.times.now)
        return created is not None and now is not None and (now - created).days >= 1

    # -- backups ------------------------------------------------------------------------------------------------------
    def _has_config(self) -> bool:
        return any(report.get("schedule") for report in self._reports.values())

    def _backup_config_problem(self) -> str:
        """Return the error code that explains why backups are not enabled in any host's config.yaml.

        Return "" if they are enabled, or if no host has the file.
        """
        schedules = [schedule for report in self._reports.values() if (schedule := report.get("schedule"))]
        configured = [schedule for schedule in schedules if schedule["configured"]]
        if not schedules or any(schedule["applied"] for schedule in configured):
            return ""
        return "BACKUP_NOT_APPLIED" if configured else "BACKUP_NOT_CONFIGURED"

    def _makes_backups(self) -> bool:
        has_delivered = any(backup.cluster == self._name for backup in self._sources.backups)
        is_configured = self._has_config() and not self._backup_config_problem()
        if self._marker:
            # A restored cluster inherits production's config.yaml, so a delivered backup is needed as proof. A backup
            # alone is not enough: the lost cluster may have delivered one more, which is attributed to the new cluster.
            return has_delivered and is_configured
        return is_configured if self._has_config() else has_delivered


def _judge_state_without_quorum(
    responding: frozenset[str], expected: frozenset[str], certificate_problem: str
) -> tuple[ClusterState, str]:
    """Return the state of a cluster in which no member reports a quorum, and a description of the evidence."""
    if certificate_problem:
        return UNKNOWN, f"its API certificate is not trusted: {certificate_problem}"
    if not expected:
        return UNKNOWN, "its control plane is not responding"
    present = len(responding & expected)
    if is_majority(present, len(expected)):
        return STARTING, "its hosts are responding, but DSM reports no quorum"
    verb = "is" if present == 1 else "are"
    return NO_MAJORITY, f"only {present} of its {len(expected)} members {verb} responding"


def _has_marker(report: NodeReport, cluster: str) -> bool:
    """Return whether this collection created or started to create a cluster on a host, or joined the host to it."""
    marker = report.get("marker")
    return marker is not None and bool(marker) and marker.get("fingerprint") in (None, cluster)


def _has_joined(marker: ReportedMarker) -> bool:
    """Return whether a node has joined a cluster that this collection created on another node."""
    return marker.get("created_on") not in (None, marker.get("host"))


def _read_health_check(report: NodeReport, check: str) -> Result:
    """Return the result of one of a member's own health checks."""
    return (read_cluster_view(report).get("health") or {}).get(check) or {}
