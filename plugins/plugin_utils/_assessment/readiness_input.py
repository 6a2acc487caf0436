# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the input of the assessment, and the conclusions that several checks share. No side effects."""

from __future__ import annotations

import functools
import typing as t
from dataclasses import dataclass, field

from ...module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ...module_utils._base.problems import Problem
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._cluster.log_records import FoldedLog
from ...module_utils._store.backups.backup_time import (
    BackupTime,
    compute_age,
    compute_backup_positions,
    is_in_the_future,
    read_arrival,
)
from ...module_utils._store.backups.stored_backups import TimeSettings
from ...module_utils._store.retention.large_expiry import ExpiryRecord
from .._plan.client_gate import list_named_times, measure_data_age
from .._plan.facts.backup_choice import (
    choose_best_backup,
    find_golden_only_evidence,
    list_backups_newest_first,
    list_skipped_backups,
    should_decrypt,
    surely_decrypts,
)
from .._plan.facts.readiness_facts import InventoryFacts, Member
from .._plan.facts.upgrade_facts import OldNode, Upgrade, observe_upgrade, takes_last_way_to_recover
from .._plan.next_steps.work import Kind, list_hosts
from .._plan.observe.observed_site import build_site_from_store
from .._plan.site import Backup, Node, Site
from .findings import AT_RISK, BAD, GOOD, ORDER
from .standby_hosts import DrNodeCandidate, StandbyHost

Result = t.Mapping[str, t.Any]


class SecondStore(t.NamedTuple):
    """What a second store holds of one cluster."""

    name: str
    #: When its newest good backup was taken, in seconds; None if it has none or could not be read
    newest: float | None = None
    #: Why it could not be read
    failure: str = ""
    hold: ExpiryRecord = ExpiryRecord()


class InstalledWatcher(t.NamedTuple):
    """The state of the quorum watcher on one host."""

    nodes: t.Sequence[str]
    #: The number of reports that are queued because its notification command fails
    undelivered: int = 0


@dataclass(frozen=True)
class ReadinessInput:
    """Everything known about one cluster. Times are UTC strings, except for ``now``, which is in seconds."""

    # The store's records, which are described in ``_drills/store_records.py``
    cluster_id: str = ""
    fingerprints: t.Sequence[str] = ()
    store_path: str = ""
    now: float = 0.0
    behind: float = 0.0
    folded: FoldedLog = field(default_factory=FoldedLog)
    log: Result = field(default_factory=dict)
    backups: t.Sequence[Result] = ()
    lost: t.Sequence[Result] = ()
    last_started_backup: str = ""
    late: t.Sequence[str] = ()
    history: str = ""
    drills: t.Sequence[Result] = ()
    damaged_drills: t.Sequence[str] = ()
    #: The IDs of the passed rehearsals that the event log does not confirm. They are not in ``drills``.
    unconfirmed_drills: t.Sequence[str] = ()
    recovery_kit: float | None = None
    damaged_kit: str = ""
    stored_secrets: t.Mapping[str, str] = field(default_factory=dict)
    missing_directories: t.Sequence[str] = ()
    unwritable: str = ""
    free_bytes: int = 0
    days_of_space: int | None = None
    hold: ExpiryRecord = field(default_factory=ExpiryRecord)

    # The options of the ``report_readiness`` module
    name: str = ""
    production: Result = field(default_factory=dict)
    silence: str = ""
    standby: t.Sequence[StandbyHost] = ()
    missing: t.Mapping[str, str] = field(default_factory=dict)
    attested: t.Sequence[Result] = ()
    rotated_at: str = ""
    schedule: str = ""
    data_loss_target: int | None = None
    recovery_time_target: int | None = None
    recovery_kit_days: int | None = None
    watchers: t.Mapping[str, InstalledWatcher] = field(default_factory=dict)
    second_stores: t.Sequence[SecondStore] = ()
    second_store_group: str = ""
    python_failure: str = ""
    #: Whether this run queried the cluster, in which case ``standby`` is complete
    is_queried: bool = True

    # The planner's view, which only the collection's roles supply
    site: Site | None = None
    #: The last event that the planner has read, if it could read the store
    log_head_of_site: str | None = None
    #: The planner's open work, most harmful first
    site_problems: t.Sequence[Problem] = ()
    #: Production's members, keyed by host. It is empty unless production has a quorum.
    members: t.Mapping[str, Member] = field(default_factory=dict)
    #: Whether ``dsm_nodes`` lists hosts that are not in production, or omits a member
    is_inventory_outdated: bool = False
    inventory: InventoryFacts = field(default_factory=InventoryFacts)
    #: The reasons why ``check_setup`` would fail without querying a host
    setup_refusals: t.Sequence[Problem] = ()
    #: Whether the DR nodes' restore steps use the Kubernetes secrets, and whether a readable vault supplies them
    restores_secrets: bool = False
    has_secrets_in_vault: bool = False

    @property
    def event_log(self) -> EventLog:
        return EventLog(self.folded)

    @property
    def release(self) -> str:
        """Production's DSM version, as observed or last recorded. Empty if it is unknown."""
        return str(self.production.get("version") or self.event_log.version)

    @property
    def allowed_loss(self) -> int:
        """The acceptable data loss, in seconds."""
        return self.data_loss_target or TARGET_WITHOUT_SCHEDULE

    @property
    def changed_at(self) -> str:
        """When production was last replaced or moved, or an empty string."""
        record = self.event_log.generation(self.event_log.production)
        was_replaced = bool(record.get("backup") or record.get("since"))
        return max(str(record.get("moved_at") or ""), str(record.get("accepted_at") or "") if was_replaced else "")

    def rate_data_loss(self, seconds: float) -> str:
        """Rate a data loss. Up to twice the target is only a risk, because the next backup will resolve it."""
        if seconds <= self.allowed_loss:
            return GOOD
        return AT_RISK if seconds <= 2 * self.allowed_loss else BAD

    def is_in_production_datacenter(self, datacenter: str) -> bool:
        """Return whether a member is in this data centre, according to its label or the inventory."""
        places = (place for member in self.members.values() for place in (member.label, member.datacenter))
        return bool(datacenter) and datacenter.casefold() in map(str.casefold, places)

    def find_site_problem(self, *codes: str, node: str = "") -> Problem | None:
        """Return the site's most harmful problem that has one of these codes and concerns the node, if one is given."""
        nodes = self.site.nodes if self.site else {}
        names = {node, *(host for host in nodes if nodes[host].name == node)}
        for problem in self.site_problems:
            if problem.code in codes and (not node or names.intersection(list_hosts(problem))):
                return problem
        return None

    @functools.cached_property
    def site_with_backups(self) -> Site:
        """The planner's site. It is replaced by the records if the planner has not read them, as for a second store."""
        if self.site and self.log_head_of_site == self.log.get("head", ""):
            return self.site
        times = TimeSettings(self.rotated_at, format_utc_time(self.now), self.allowed_loss)
        return build_site_from_store(self.folded, self.backups, times, self.lost)

    @functools.cached_property
    def dr_nodes(self) -> list[DrNodeCandidate]:
        site = _assume_release(self.site_with_backups, self.release)
        return [self._build_candidate(host, site) for host in self.standby if host.role == "dr"]

    @functools.cached_property
    def upgrade(self) -> Upgrade:
        site = self.site_with_backups._replace(now=self.now)
        nodes = {dr_node.host.name: dr_node.node for dr_node in self.dr_nodes}
        return observe_upgrade(site, self.event_log, nodes, self.release, self.inventory.rollback_window)

    @functools.cached_property
    def upgraded_first(self) -> str:
        """The DR node to prepare on production's DSM version, if others are behind and none has been prepared yet."""
        if self.upgrade.prepared or not self.upgrade.old_nodes:
            return ""
        work = self.find_site_problem(Kind.NO_DR_NODE)
        commands = [way.command for way in work.ways if way.command] if work else []
        observed = self.site.nodes if self.site else {}
        for host in (command.variables.get("dsm_confirm") for command in commands):
            if host in observed:
                return observed[host].name
        nodes = {dr_node.host.name: dr_node.node for dr_node in self.dr_nodes}
        return min(nodes, key=lambda name: takes_last_way_to_recover(name, nodes, self.release, self.site_with_backups))

    @property
    def held_nodes(self) -> list[OldNode]:
        """The DR nodes that keep their earlier DSM version for now: as the way to recover, or for a rollback."""
        return [node for name, node in self.upgrade.old_nodes.items() if name != self.upgraded_first]

    @property
    def active_dr_nodes(self) -> list[DrNodeCandidate]:
        """The DR nodes that are meant to decrypt new backups."""
        held = [node.host for node in self.held_nodes]
        return [dr_node for dr_node in self.dr_nodes if dr_node.host.name not in held]

    @functools.cached_property
    def chosen(self) -> DrNodeCandidate | None:
        """The DR node that a recovery would use, or None if no eligible node can decrypt a backup."""
        return max((dr_node for dr_node in self._eligible if dr_node.can_recover), key=self._rank, default=None)

    @property
    def _eligible(self) -> list[DrNodeCandidate]:
        return [dr_node for dr_node in self.dr_nodes if dr_node.host.name not in self.upgrade.rollback_nodes]

    @property
    def chosen_backup(self) -> Backup | None:
        return self.chosen.backup if self.chosen else None

    @property
    def prepared(self) -> DrNodeCandidate | None:
        """The best DR node that can decrypt a backup, even if a refusal rules it out."""
        return self.chosen or next((dr_node for dr_node in self._eligible if dr_node.backup), None)

    @property
    def unusable_backup(self) -> Backup | None:
        """The newest of production's backups that a recovery would skip because it is damaged or lost."""
        site = self.site_with_backups
        chosen = self.chosen_backup
        if not self.chosen or not chosen:
            return None
        damaged = [skipped.backup for skipped in self.chosen.skipped if skipped.backup.is_damaged]
        # A copy that only the other store has lost does not affect a recovery from this store.
        own = {entry["id"] for entry in self.lost}
        lost = [backup for backup in site.lost_backups if backup.name in own and backup.number > chosen.number]
        of_production = [backup for backup in (*damaged, *lost) if backup.cluster == site.production().cluster]
        return max(of_production, key=lambda backup: backup.number, default=None)

    @property
    def data_loss(self) -> int | None:
        """The seconds of data that a recovery would lose, or None if that is unknown."""
        backup = self.chosen_backup
        if not backup or not backup.taken or self.future_backup_time:
            return None
        return compute_age(backup.taken.earliest, self._find_end_of_loss(backup))

    @property
    def disaster_at(self) -> float | None:
        """The operator's disaster time, if ``data_loss`` is measured up to it."""
        return self._find_disaster_time(self.chosen_backup) if self.chosen_backup else None

    def _find_disaster_time(self, backup: Backup) -> float | None:
        """Return the disaster time if a failover would accept it for this backup.

        While production has a quorum, clients are still writing, so the loss continues to grow.
        """
        if not self.site or self.members:
            return None
        age = measure_data_age(backup, list_named_times(None, self.site), self.site)
        return age.until if age else None

    def _find_end_of_loss(self, backup: Backup) -> float:
        """Return the time of the last write that a restore of this backup could lose."""
        disaster_at = self._find_disaster_time(backup)
        if disaster_at is None or not backup.taken:
            return self.now
        # The disaster time may be slightly earlier than the backup.
        return max(disaster_at, backup.taken.earliest)

    @functools.cached_property
    def future_backup_time(self) -> str:
        """The last backup's publication time if it is in the future, which makes all ages unknown.

        Backups from before the clock was set back are ignored once a newer backup has arrived.
        """
        published = [backup for backup in self.backups if backup.get("published_at")]
        latest = max((parse_utc_time(backup["published_at"]) for backup in published), default=self.now)
        if not is_in_the_future(latest, self.now):
            return ""
        arrivals = [read_arrival(backup) for backup in published]
        positions = compute_backup_positions(arrivals)
        _era, last = max((positions[arrival.number].era, arrival.published) for arrival in arrivals)
        return last if is_in_the_future(parse_utc_time(last), self.now) else ""

    def _build_candidate(self, host: StandbyHost, site: Site) -> DrNodeCandidate:
        """Return a DR node and the backup that it would restore.

        If the host does not report its hardware ID or DSM version, the values of its last sealed master key are used.
        """
        copies = (sealed for backup in reversed(self.backups) for sealed in backup.get("sealed_for") or ())
        last: Result = next(
            (sealed for sealed in copies if sealed["node"] == host.name), self.event_log.find_last_removal(host.name)
        )
        machine, release = (str(host.state.get(key) or last.get(key) or "") for key in ("platform_id", "version"))
        node = Node(host.name, machine or host.name, release, reports_release=bool(host.release))
        # After each preparation, a failover tries scheduled backups again, but a report must not rely on them.
        is_golden_only = find_golden_only_evidence(site, node) is not None
        backup = _choose_golden_backup(site, node) if is_golden_only else choose_best_backup(site, node)
        skipped = tuple(list_skipped_backups(site, node, backup.number if backup else 0))
        age = compute_age(backup.taken.earliest, self._find_end_of_loss(backup)) if backup and backup.taken else None
        return DrNodeCandidate(
            host,
            node,
            backup,
            skipped,
            production_release=str(self.production.get("version") or ""),
            is_golden_only=is_golden_only,
            meets_target=age is not None and age <= self.allowed_loss,
        )

    def _rank(self, dr_node: DrNodeCandidate) -> tuple[int, bool, bool, float, bool]:
        """Return a sort key that ranks nodes by data loss, availability and backup age. Higher is better."""
        backup = t.cast(Backup, dr_node.backup)
        taken = backup.taken or BackupTime.at(0.0)
        state = -ORDER.index(self.rate_data_loss(taken.age(self._find_end_of_loss(backup))))
        is_free = not dr_node.refusals and not dr_node.host.state.get("wipe")
        return state, bool(dr_node.host.state), is_free, taken.latest, surely_decrypts(backup, dr_node.node)


def _choose_golden_backup(site: Site, node: Node) -> Backup | None:
    """Return the newest good backup that is certain to decrypt on a node."""
    trusted = (backup for backup in list_backups_newest_first(site) if not backup.suspect)
    return next((backup for backup in trusted if surely_decrypts(backup, node) and should_decrypt(backup, node)), None)


def _assume_release(site: Site, release: str) -> Site:
    """Return the site, assuming production's DSM version for untested backups whose version is unknown.

    They may have been taken after an upgrade. A failover tries them, but a report must not rely on them.
    """
    production = site.production().cluster

    def assume(backup: Backup) -> Backup:
        is_unsure = backup.cluster == production and not backup.release and not backup.opened_on
        return backup._replace(release=release) if is_unsure else backup

    return site._replace(store=site.store and site.store._replace(backups=tuple(map(assume, site.backups))))
