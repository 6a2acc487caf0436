# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Waits for deliveries at the sources, selects those that are complete and valid, and assigns each to a cluster."""

from __future__ import annotations

import collections
import functools
import posixpath
import time

from .._base.errors import DsmError
from .._base.output.playbook_commands import build_command
from .._base.parsers.json_documents import parse_utc_time
from .._base.problems import Problem, Way
from .._base.reasons import split_by_acceptance
from .._cluster.event_log import EventLog
from .._sftp.ssh import TRANSIENT
from .._store.archives.archive_check import OVER_LIMIT
from .._store.backups.backup_time import MAX_SKEW, BackupTime, read_file_times
from .._store.ledger.events import ORIGIN
from .._store.retention.free_space import add_headroom
from . import source_clocks
from .arguments import refuse_bad_path
from .delivery_history import DeliveryHistory
from .intake import IntakeRun
from .screening import backup_owners, copied_deliveries, split_deliveries
from .screening.other_clusters import read_recorded_cluster
from .sources import UNSEEN, Delivery, Source

#: Additional age (s) required before a file counts as complete if its host's clock skew is unknown
SURELY_OLD = 3600


def escape_invalid_utf8(name: str) -> str:
    """A name as valid UTF-8. Other bytes are written like ``\\udcff``."""
    return name.encode("utf-8", "backslashreplace").decode("utf-8")


def _compute_lowest_age(delivery: Delivery) -> float:
    """Return the seconds since a delivery was last written, with a margin for its host's clock skew."""
    skew = delivery.source.clock_skew
    correction = -SURELY_OLD if skew is None else skew - 2
    return time.time() - delivery.newest + correction


def _merge_duplicates(deliveries: list[Delivery]) -> list[Delivery]:
    """Deduplicate deliveries and merge their hashes. A delivery is refused if its sources' hashes conflict."""
    by_key: dict[str, Delivery] = {}
    for delivery in deliveries:
        first = by_key.setdefault(delivery.key, delivery)
        for path, sha256 in delivery.hashes.items():
            if first.hashes.setdefault(path, sha256) != sha256:
                first.refuse("SOURCE_HASH", f"Two sources report different hashes for {path}")
    return list(by_key.values())


class DeliveryCollector:
    """Collects the deliveries for one run."""

    def __init__(self, run: IntakeRun, sources: list[Source], history: DeliveryHistory) -> None:
        self.run = run
        self.options = run.options
        self.sources = sources
        self.history = history
        self.deadline = time.monotonic() + self.options["patience"]
        #: all deliveries of each source that could be listed
        self.listed: dict[Source, list[Delivery]] = {}
        #: the keys of new deliveries whose source has a newer one
        self.superseded: set[str] = set()
        #: new deliveries whose timestamps come from a copy, by source and name, with their date if known
        self.copies: dict[tuple[Source, str], float | None] = {}
        #: returns the backup whose date a delivery keeps
        self.find_original = functools.lru_cache(None)(history.find_original)
        #: the delivery of the backup that was started for this run
        self.requested: Delivery | None = None
        summary = run.store.ledger.chain().summary
        log = summary.rare_events
        self.mine: str = self.options["cluster"]["fingerprint"]
        state = EventLog(summary.state.as_dict())
        self.production = state.production
        known = state, summary.trail.list_shipments(summary.state.backups.values())
        accept = self.options["accept"]
        named_anywhere = frozenset(kind for source in sources for kind in source.named_for)
        self.places: dict[Source, backup_owners.SourceOwnership] = {}
        for source in sources:
            naming = backup_owners.SourceNaming(source.named_for, named_anywhere)
            self.places[source] = backup_owners.SourceOwnership(
                *known, self.mine, (source.endpoint.host, source.path), accept, naming
            )
        restores = [event for event in reversed(log) if event.kind == "restored"]
        #: when each recovery was first restored
        self.created = {
            str(event.data.get("fingerprint")): event.data.get(ORIGIN, {}).get("time", event.time) for event in restores
        }
        #: returns a cluster's last recorded facts
        self.recall = functools.lru_cache(None)(functools.partial(read_recorded_cluster, summary))
        resets = [event for event in log if event.kind == "trial_reset" and event.data.get("called_off")]
        #: when each recovery was cancelled
        self.called_off = {
            str(event.data.get("fingerprint")): event.data.get(ORIGIN, {}).get("time", event.time) for event in resets
        }
        self._last_from = {manifest.source["host"]: manifest for manifest in history.manifests}
        #: bytes of the largest backup, by host and directory
        self.largest: collections.Counter[tuple[str, str]] = collections.Counter()
        for manifest in history.manifests:
            self._largest(manifest.source["host"], manifest.source["path"], manifest.bytes)

    def collect(self) -> list[Delivery]:
        """Return the deliveries to ship and the deliveries already stored, oldest first."""
        self._await_backup()
        self._report_missing_backups()
        selected: list[Delivery] = []
        for source in self.listed:
            self._find_copies(source)
            selected += self._selected(source)
        quiet = self._await_quiet(selected)
        for source, found in self.listed.items():
            as_last_seen = {delivery.name: delivery for delivery in (*found, *quiet) if delivery.source is source}
            split_deliveries.refuse_split_file_parts(as_last_seen.values(), self.history.settled)
        sound = [delivery for delivery in _merge_duplicates(quiet) if self._is_sound(delivery)]
        sound.sort(key=self._order)
        if self.options["snapshot_started"]:
            self._find_requested(sound)
        return [delivery for delivery in sound if self._is_known_as_ours(delivery) or self._has_owner(delivery)]

    def find_owner(self, delivery: Delivery) -> str:
        """Return the cluster under which a delivery is filed."""
        may_be_requested = delivery is self.requested or self.is_later(delivery)
        if may_be_requested or not delivery.source.named_for:
            return self.mine
        return self.places[delivery.source].find_owner(self.written(delivery).earliest, self.created)

    def is_required(self, delivery: Delivery) -> bool:
        """Return whether the run must fail without this delivery.

        A lost site's partial deliveries must not block it.
        """
        return self.find_owner(delivery) == self.mine and not self.places[delivery.source].is_spare

    def _is_sound(self, delivery: Delivery) -> bool:
        if not delivery.reasons:
            return True
        with self.run.warning_unless(self.is_required(delivery)):
            return self.run.passes(delivery.reasons)

    def clock(self, source: Source) -> source_clocks.SourceClock:
        host = source.endpoint.host
        last = self._last_from.get(host)
        earlier = self.history.clocks.get(host, last.source["clock_skew"] if last else None)
        return source_clocks.SourceClock(
            source.clock_skew, earlier, parse_utc_time(last.published_at) if last else None, time.time()
        )

    def clock_skew(self, delivery: Delivery) -> source_clocks.ClockSkew | None:
        """Return how far ahead the source's clock was when a delivery was written, or None if unknown."""
        beside = self.listed.get(delivery.source, ())
        later = (other.newest_data for other in beside if other.newest_data > delivery.newest_data)
        return self.clock(delivery.source).skew_at(delivery.newest_data, later)

    def written(self, delivery: Delivery) -> BackupTime:
        """Return the time range in which a delivery's data was written. Added files never make it younger."""
        by_files = self._read_data_times(delivery)
        original = self.find_original(delivery)
        if original is None:
            return by_files
        return BackupTime(min(by_files.earliest, original.taken.earliest), min(by_files.latest, original.taken.latest))

    def _read_data_times(self, delivery: Delivery) -> BackupTime:
        """Return the time range of a delivery's data files, or the current time if its source reports no times."""
        if date := self.copies.get((delivery.source, delivery.name)):
            return BackupTime.at(date)
        files = [(item.path, item.attributes.mtime) for item in delivery.data]
        skew = self.clock_skew(delivery) or source_clocks.ClockSkew(0, 0)
        earliest, latest = read_file_times(files, skew.at_least) or BackupTime.at(time.time())
        if skew.is_wrong:
            return BackupTime(self.clock(delivery.source).last_shipment or earliest, latest)
        return BackupTime(earliest - (skew.at_most - skew.at_least), latest)

    def _order(self, delivery: Delivery) -> tuple[float, list[tuple[str, int]]]:
        """Return a key that sorts deliveries from old to new."""
        return self.written(delivery).latest, copied_deliveries.build_natural_sort_key(delivery.name)

    def _find_copies(self, source: Source) -> None:
        """Record and warn about new deliveries whose timestamps appear to come from a copy operation."""
        timed = [one for one in self.listed[source] if one.newest and not one.reasons and not self.is_later(one)]
        new = {one for one in timed if one.key not in self.history.complete or one.key in self.history.skipped}
        seen = [copied_deliveries.ListedDelivery(self.written(one).latest, one.name, one in new) for one in timed]
        for copy in copied_deliveries.find_copied_deliveries(seen):
            self.copies.update({(source, name): date for name, date in copy.dates.items()})
            self.run.notes.append(copy.warning)

    def _is_known_as_ours(self, delivery: Delivery) -> bool:
        """Return whether a delivery is already in the store or was requested by this run."""
        return delivery.key in self.history.stored or delivery is self.requested

    def _report_missing_backups(self) -> None:
        """Add a reason if this cluster has no source, or if all of them are empty."""
        foreign = [source for source in self.sources if source.named_for and self.places[source].is_foreign]
        own = [source for source in self.sources if source not in foreign and not self.places[source].is_spare]
        if self.run.reasons or any(self.listed.get(source) for source in own):
            return
        if foreign and not own:
            self.run.reasons.append(backup_owners.build_foreign_sources_reason([source.label for source in foreign]))
            return
        excluded = [path for source in own for path in source.excluded]
        hint = f" ({len(excluded)} skipped by exclude, starting with {excluded[0]})" if excluded else ""
        message = f"No backup was found at {', '.join(source.label for source in own or self.sources)}{hint}."
        # A restored cluster does not make backups until clients are redirected to it.
        has_begun = any(manifest.fingerprint == self.mine for manifest in self.history.manifests)
        if not has_begun and any(map(self._is_active, foreign)):
            self.run.notes.append(Problem("SOURCE_EMPTY", message))
        else:
            remedy = [
                Way("Check the path, DSM's backup job, its password and the free space on the delivery host."),
                Way("Then start a backup", build_command("ship_backups", dsm_backup_now="true")),
            ]
            self.run.reasons.add("SOURCE_EMPTY", message, remedy)

    def _is_active(self, foreign: Source) -> bool:
        """Return whether the cluster that owns a source is running or has made a new delivery."""
        has_delivered = any(delivery.key not in self.history.complete for delivery in self.listed.get(foreign, ()))
        return has_delivered or time.time() <= self.history.ran_until(self.places[foreign].rival)

    def _count_members(self, delivery: Delivery) -> int:
        owner = self.find_owner(delivery)
        cluster = self.options["cluster"] if owner == self.mine else self.recall(owner)
        return len(cluster["members"])

    def _largest(self, host: str, name: str, size: int) -> int:
        directory = host, posixpath.dirname(name)
        self.largest[directory] = max(self.largest[directory], size)
        return self.largest[directory]

    def _list(self, source: Source, *only: str) -> list[Delivery]:
        """Return the deliveries at a source, each with all reasons for refusing it."""
        refuse_bad_path(source.path)
        found = source.deliveries(*only)
        self.history.look_up({delivery.name for delivery in found})
        capacity = self.run.store.capacity()
        for delivery in sorted(found, key=lambda delivery: -delivery.size):
            # Earlier releases included checksum files in the key.
            if delivery.identity(delivery.items) in self.history.complete:
                delivery.key = delivery.identity(delivery.items)
            largest = self._largest(source.endpoint.host, delivery.name, delivery.size)
            if not any(reason.is_hard for reason in delivery.reasons):
                delivery.refuse_small({delivery.name: delivery.size}, largest)
            if source.layout == "per_node" and delivery.parts < (members := self._count_members(delivery)):
                delivery.refuse(
                    "PARTS_MISSING",
                    f"{delivery.name} has {delivery.parts} parts, but the cluster has {members} members",
                )
            if (need := add_headroom(delivery.size, self.options["headroom"])) > capacity:
                delivery.refuse(
                    "TOO_LARGE",
                    f"{delivery.name} needs {need} bytes including headroom, but even an empty store has only "
                    f"{capacity}",
                )
            if self.history.unfit.get(delivery.key) == OVER_LIMIT:
                delivery.refuse(
                    OVER_LIMIT,
                    f"An earlier run found that {delivery.name} unpacks to far more data than a backup would",
                )
            if delivery.key in self.history.stored:
                delivery.reasons.clear()
        return found

    def _standing(self, delivery: Delivery) -> set[str]:
        return {reason.code for reason in split_by_acceptance(delivery.reasons, self.options["accept"])[0]}

    def _selected(self, source: Source) -> list[Delivery]:
        """Apply the ``select`` option: return all backups, or only the newest and any that may be newer."""
        found = self._without_remains(self.listed[source])
        if self.options["select"] == "newest":
            odd = [delivery for delivery in found if self._standing(delivery) & {*UNSEEN, "TOO_SMALL"}]
            dated = [delivery for delivery in found if delivery not in odd]
            if any(self.copies.values()) or any(map(self.find_original, dated)):
                dated.sort(key=self._order)
            # A backup with a time in the future would always be the newest, so it is ignored if there are others.
            plausible = [delivery for delivery in dated if delivery.newest_data <= time.time() + MAX_SKEW]
            found = odd + (plausible or dated)[-1:]
        elif unused := sorted(set(source.hashes).difference(*(delivery.hashes for delivery in found))):
            self.run.notes.append(
                f"{len(unused)} hashes do not match any file at {source.label}, starting with {unused[0]}."
            )
        return self._without_archived([delivery for delivery in found if delivery.key not in self.history.gone])

    def _without_remains(self, found: list[Delivery]) -> list[Delivery]:
        """Filter out the remnants of backups that were shipped and later partly deleted at the source."""
        remains = {delivery: whole for delivery in found if (whole := self.history.find_backup_of_remains(delivery))}
        for delivery, whole in remains.items():
            self.run.notes.append(
                f"{delivery.name} was skipped: it is a remnant of backup {whole}, whose other files were deleted at "
                "the source. Delete the remaining files there, unless a lifecycle rule will do so."
            )
        return [delivery for delivery in found if delivery not in remains]

    def _without_archived(self, found: list[Delivery]) -> list[Delivery]:
        """Filter out archived deliveries that are older than a readable delivery. Nothing depends on them."""
        readable = (delivery for delivery in found if not delivery.is_archived and not self.find_original(delivery))
        newest = max((delivery.newest_data for delivery in readable), default=0)
        older = [one for one in found if one.newest_data < newest and one.key not in self.history.stored]
        self.superseded.update(delivery.key for delivery in older)
        left = {delivery for delivery in older if delivery.is_archived or delivery.proves_archived()}
        if left:
            last = max(left, key=lambda delivery: delivery.newest)
            message = f"{len(left)} older deliveries remain archived; the latest is {last.name}."
            self.run.notes.append(Problem("ARCHIVED", message))
        return [delivery for delivery in found if delivery not in left]

    # -- waiting ----------------------------------------------------------------------------------------------------
    def _await_backup(self) -> None:
        """List the sources. If a backup was requested, keep polling until all its parts have arrived."""
        before: dict[Source, list[Delivery]] = {}
        while True:
            may_wait = self.options["snapshot_started"] and time.monotonic() <= self.deadline
            for source in before or self.sources:
                with self.run.warning_unless(self.places[source].is_required), self.run.attempt(f"{source.label}: "):
                    try:
                        self.listed[source] = self._list(source)
                    except DsmError as error:
                        may_be_restarting = source in before and error.code in TRANSIENT
                        if not (may_wait and may_be_restarting):
                            raise
                        self.listed[source] = before[source]
            may_arrive = any(self.places[source].is_required for source in self.listed)
            if not may_wait or not may_arrive or self._requested_has_arrived():
                return
            before = self.listed
            self.listed = {}
            time.sleep(1.0)

    def _requested_has_arrived(self) -> bool:
        """Return whether a source has a valid delivery that is definitely newer than the request."""
        for deliveries in self.listed.values():
            for delivery in deliveries:
                if not self._standing(delivery) and self.is_later(delivery) and not self._doubt(delivery):
                    return True
        return False

    def _await_quiet(self, found: list[Delivery]) -> list[Delivery]:
        """Wait until the deliveries have been unchanged for ``quiet`` seconds, and return their final state."""
        quiet = self.options["quiet"]
        complete = set(self.options["complete"])
        # Even after a long wait for the backup, allow enough time to confirm that it has stopped changing.
        deadline = max(self.deadline, time.monotonic() + min(self.options["patience"], quiet + 1))
        done: list[Delivery] = []
        young: list[Delivery] = []
        for delivery in found:
            is_complete = delivery.key in complete or delivery.key in self.history.stored
            if is_complete or _compute_lowest_age(delivery) >= quiet:
                done.append(delivery)
            else:
                young.append(delivery)
        while young:
            time.sleep(min(1.0, max(quiet, 0.05)))
            watched = young
            young = []
            for source in dict.fromkeys(delivery.source for delivery in watched):
                with self.run.warning_unless(self.places[source].is_required), self.run.attempt(f"{source.label}: "):
                    settled, unsettled = self._list_again(source, watched)
                    done += settled
                    young += unsettled
            if time.monotonic() > deadline:
                break
        for delivery in young:
            where = f"{delivery.source.endpoint.label}:{delivery.name}"
            delivery.reasons.clear()
            delivery.refuse("GROWING", f"{where} is still being written (it must be unchanged for {quiet:g} s)")
        return done + young

    def _list_again(self, source: Source, watched: list[Delivery]) -> tuple[list[Delivery], list[Delivery]]:
        """List a source again, and split its watched deliveries into settled (or vanished) and unsettled ones."""
        unseen = {delivery.name: delivery for delivery in watched if delivery.source is source}
        settled = []
        unsettled = []
        for now in self._list(source, *unseen):
            before = unseen.pop(now.name)
            if source.clock_skew is None and now.newest > before.newest:
                # A growing file's mtime reveals its host's current time.
                source.clock_skew = now.newest - round(time.time())
            if now.state != before.state:
                unsettled.append(now)
            elif now.listed - before.listed >= self.options["quiet"]:
                settled.append(now)
            else:
                # Keep the earlier listing, which shows how long the delivery has been unchanged.
                unsettled.append(before)
        for vanished in unseen.values():
            vanished.refuse("SOURCE_CHANGED", f"{vanished.name} disappeared from {source.endpoint.label}")
            settled.append(vanished)
        return settled, unsettled

    # -- the requested backup, and those of other clusters ------------------------------------------------------------
    def is_later(self, delivery: Delivery) -> bool:
        """Return whether a delivery arrived after the backup request.

        If the source was not listed before the request, the files' timestamps are used.
        """
        if not self.options["snapshot_started"] or self.places[delivery.source].is_foreign:
            return False
        if self.history.find_backup_of_remains(delivery):
            return False
        if self.options["there_before"] is None:
            return delivery.oldest >= int(parse_utc_time(self.options["snapshot_started"]))
        before = self._before(delivery)
        has_only_gained_files = bool(before and self.find_original(delivery))
        return delivery.key not in before and not has_only_gained_files

    def _before(self, delivery: Delivery) -> set[str]:
        """Return the keys recorded before the request for this delivery's name or its unlistable parent directories."""
        parts = escape_invalid_utf8(delivery.name).split("/")
        names = {"/".join(parts[: count + 1]) for count in range(len(parts))}
        looks = [look for look in self.options["there_before"] or () if look["place"] == delivery.source.endpoint.place]
        return {look["backups"][name] for look in looks for name in names if name in look["backups"]}

    def _doubt(self, delivery: Delivery) -> str:
        """Return the reason why a delivery may predate the request even though it arrived later."""
        looks = self.options["there_before"]
        place = (delivery.source.endpoint.place, delivery.source.path)
        if looks is not None and place not in [(look["place"], look["path"]) for look in looks]:
            return f"{delivery.source.label} could not be listed before the backup was requested"
        if any(key not in self.history.complete for key in self._before(delivery)):
            return "a delivery with this name existed before the backup was requested and had not been transferred"
        return ""

    def _find_requested(self, found: list[Delivery]) -> None:
        """Treat the newest delivery that arrived after the request as the requested backup.

        Even if it is a later backup, it cannot have started before the request.
        """
        later = [delivery for delivery in found if self.is_later(delivery)]
        new = [delivery for delivery in later if delivery.key not in self.history.stored]
        sure = [delivery for delivery in later if not self._doubt(delivery)]
        self.requested = next((delivery for delivery in reversed(new) if delivery in sure), None)
        if self.requested:
            self._read_clock(self.requested)
        if new and not sure:
            what = f"The snapshot start time is not recorded for {new[-1].name}, because {self._doubt(new[-1])}."
            self.run.notes.append(f"{what} Transfer the existing backups, then take a new backup.")
        elif not sure and not self.run.reasons:
            self.run.reasons.add(
                "NO_NEW_BACKUP",
                "No backup has been delivered since {snapshot_started} (waited {patience:g} s).".format(**self.options),
                "The backup job started but did not deliver a backup. Check the job's log, and the delivery host's "
                "disk and credentials. If the cluster is large, increase backup_ship_wait in the inventory (for "
                "prepare_dr_node: dr_node_backup_wait; module option: patience).",
            )

    def _read_clock(self, requested: Delivery) -> None:
        """Infer the host's clock skew from a newly arrived backup whose timestamp is clearly wrong."""
        now = round(time.time())
        started = parse_utc_time(self.options["snapshot_started"])
        is_plausible = started - MAX_SKEW <= requested.newest <= now + MAX_SKEW
        was_seen_to_arrive = self.options["there_before"] is not None
        if requested.source.clock_skew is None and requested.newest and was_seen_to_arrive and not is_plausible:
            requested.source.clock_skew = requested.newest - now

    def _has_owner(self, delivery: Delivery) -> bool:
        """Return whether a new delivery can be filed under a cluster. See also :mod:`foreign_backups`."""
        place = self.places[delivery.source]
        if self.options["identify_argv"]:
            return True
        if place.is_spare:
            why = "that location is reserved for a restored cluster, but this store has no record of one"
            self.run.notes.append(Problem("SOURCE_SKIPPED", f"{delivery.name} was left at the source: {why}."))
            return False
        if self.find_owner(delivery) != self.mine:
            return True
        why = place.describe_other_owner(self.written(delivery).earliest, self.created.get(self.mine, ""))
        if why and not delivery.source.named_for:
            self.run.notes.append(Problem("SHARED_DIRECTORY", f"{delivery.name} was left at the source: {why}."))
            return False
        return self.run.passes(place.check_shared_directory(delivery.name))
