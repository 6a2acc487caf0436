# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Waits for the deliveries at the sources, and chooses those that are complete, sound and of this cluster."""

from __future__ import annotations

import collections
import posixpath
import time

from .._base.documents import utc_seconds
from .._base.errors import DsmError, Refused
from .._base.reasons import split
from .._cluster.event_log import EventLog
from .._sftp.ssh import TRANSIENT
from .._store.archive_check import OVER_LIMIT
from .._store.events import ORIGIN
from .._store.freshness import MAX_SKEW
from .._store.space import with_headroom
from . import owners
from .arguments import path_mistake
from .history import History
from .intake import Intake
from .sources import UNSEEN, Delivery, Source

#: Additional age (s) that a file needs to count as complete if the clock of its host is unknown.
SURELY_OLD = 3600


def shown(name: str) -> str:
    """A name as valid UTF-8. Other bytes are written like ``\\udcff``."""
    return name.encode("utf-8", "backslashreplace").decode("utf-8")


class Arrivals:
    """The deliveries of one run."""

    def __init__(self, run: Intake, sources: list[Source], history: History) -> None:
        self.run, self.options, self.sources, self.history = run, run.options, sources, history
        self.deadline = time.monotonic() + self.options["patience"]
        #: all deliveries of each source that could be listed
        self.listed: dict[Source, list[Delivery]] = {}
        #: the delivery of the backup that was started for this run
        self.requested: Delivery | None = None
        log, mine = run.store.ledger.chain().events, self.options["cluster"]["fingerprint"]
        known = EventLog(run.store.ledger.state().as_dict()), [one.data for one in log if one.kind == "shipped"]
        accept = self.options["accept"]
        self.places = {one: owners.Place(*known, mine, (one.endpoint.host, one.path), accept) for one in sources}
        restores = (one for one in log if one.kind == "restored" and one.data.get("fingerprint") == mine)
        self.created = next((one.data.get(ORIGIN, {}).get("time", one.time) for one in restores), "")
        resets = [one for one in log if one.kind == "trial_reset" and one.data.get("called_off")]
        #: when each recovery was called off
        self.called_off = {
            str(one.data.get("fingerprint")): one.data.get(ORIGIN, {}).get("time", one.time) for one in resets
        }
        #: bytes of the largest backup, by host and directory
        self.largest: collections.Counter[tuple[str, str]] = collections.Counter()
        for one in history.manifests:
            self._largest(one.source["host"], one.source["path"], one.bytes)

    def collect(self) -> list[Delivery]:
        """The deliveries to ship and those that are stored already, oldest first."""
        self._await_backup()
        if not any(self.listed.values()) and not self.run.reasons:
            left = [path for source in self.sources for path in source.excluded]
            names = f" ({len(left)} skipped by exclude, the first is {left[0]})" if left else ""
            what = f"No backup was found at {', '.join(source.label for source in self.sources)}{names}."
            self.run.reasons.add("SOURCE_EMPTY", what, "Check the path, and whether the backup job of DSM has run.")
        merged: dict[str, Delivery] = {}
        for one in self._await_quiet([one for source in self.listed for one in self._selected(source)]):
            first = merged.setdefault(one.key, one)
            for path, sha256 in one.hashes.items():
                if first.hashes.setdefault(path, sha256) != sha256:
                    first.refuse("SOURCE_HASH", f"Two sources give different hashes for {path}")
        good = [one for one in merged.values() if self.run.passes(one.reasons)]
        good.sort(key=lambda one: (one.newest, one.name))
        if self.options["snapshot_started"]:
            self._find_requested(good)
        return [one for one in good if one.key in self.history.stored or one is self.requested or self._is_ours(one)]

    def _largest(self, host: str, name: str, size: int) -> int:
        directory = host, posixpath.dirname(name)
        self.largest[directory] = max(self.largest[directory], size)
        return self.largest[directory]

    def _list(self, source: Source, *only: str) -> list[Delivery]:
        """The deliveries at a source, each with all reasons against it."""
        if why := path_mistake(source.path):
            remedy = "Use an absolute path such as /home/dsmbackup/backup/*; wildcards are * ? and [...]."
            raise Refused(f"The source path {source.path!r} cannot be used: it {why}.", "BAD_SOURCE", remedy)
        found = source.deliveries(*only)
        self.history.look_up({one.name for one in found})
        members, capacity = len(self.options["cluster"]["members"]), self.run.store.capacity()
        for one in sorted(found, key=lambda one: -one.size):
            # Earlier releases counted checksum files for the key.
            if one.identity(one.items) in self.history.complete:
                one.key = one.identity(one.items)
            largest = self._largest(source.endpoint.host, one.name, one.size)
            if not any(reason.hard for reason in one.reasons):
                one.refuse_small({one.name: one.size}, largest)
            if source.layout == "per_node" and one.parts < members:
                one.refuse("PARTS_MISSING", f"{one.name} has {one.parts} parts, the cluster has {members} members")
            if (need := with_headroom(one.size, self.options["headroom"])) > capacity:
                one.refuse("TOO_LARGE", f"{one.name} needs {need} bytes with headroom; an empty store has {capacity}")
            if self.history.unfit.get(one.key) == OVER_LIMIT:
                one.refuse(OVER_LIMIT, f"{one.name} unpacks to far more than a backup does, as an earlier run found")
            if one.key in self.history.stored:
                one.reasons.clear()
        return found

    def _standing(self, one: Delivery) -> set[str]:
        return {reason.code for reason in split(one.reasons, self.options["accept"])[0]}

    def _selected(self, source: Source) -> list[Delivery]:
        """All backups of a source, or the newest and each one that may be newer, by the option ``select``."""
        found = self.listed[source]
        if self.options["select"] == "newest":
            odd = [one for one in found if self._standing(one) & {*UNSEEN, "TOO_SMALL"}]
            dated = [one for one in found if one not in odd]
            # A backup with a time in the future would always be the newest, so it is ignored if there are others.
            found = odd + ([one for one in dated if one.newest <= time.time() + MAX_SKEW] or dated)[-1:]
        elif unused := sorted(set(source.hashes).difference(*(one.hashes for one in found))):
            self.run.notes.append(f"{len(unused)} hashes do not belong to any file at {source.label}: {unused[0]}.")
        return self._without_archived([one for one in found if one.key not in self.history.gone])

    def _without_archived(self, found: list[Delivery]) -> list[Delivery]:
        """Leave archived deliveries in their bucket if it has a newer one. They would count as the newest."""
        newest = max((one.newest for one in found if not one.is_archived), default=0)
        left = {one for one in found if one.is_archived and one.newest < newest and one.key not in self.history.stored}
        if left:
            last = max(left, key=lambda one: one.newest)
            self.run.notes.append(f"ARCHIVED: {len(left)} older deliveries stay archived, the last is {last.name}.")
        return [one for one in found if one not in left]

    # -- waiting ----------------------------------------------------------------------------------------------------
    def _await_backup(self) -> None:
        """List the sources. If a backup was requested, do so until it has arrived with all its parts."""
        before: dict[Source, list[Delivery]] = {}
        while True:
            waiting = self.options["snapshot_started"] and time.monotonic() <= self.deadline
            for source in before or self.sources:
                with self.run.attempt(f"{source.label}: "):
                    try:
                        self.listed[source] = self._list(source)
                    except DsmError as error:
                        # A host that responded before may be restarting.
                        if not (waiting and before and error.code in TRANSIENT):
                            raise
                        self.listed[source] = before[source]
            sound = (one for found in self.listed.values() for one in found if not self._standing(one))
            if not waiting or not self.listed or any(self.is_later(one) and not self._doubt(one) for one in sound):
                return
            before, self.listed = self.listed, {}
            time.sleep(1.0)

    def _await_quiet(self, found: list[Delivery]) -> list[Delivery]:
        """Wait until the deliveries have not changed for ``quiet`` seconds. Returns them as they are then."""
        quiet, complete = self.options["quiet"], {*self.history.stored, *self.options["complete"]}
        # Even after a long wait for a backup, there must be time to see that it does not change.
        deadline = max(self.deadline, time.monotonic() + min(self.options["patience"], quiet + 1))
        done: list[Delivery] = []
        young: list[Delivery] = []
        for one in found:
            skew = one.source.clock_skew
            age = time.time() - one.newest + (-SURELY_OLD if skew is None else skew - 2)
            (done if one.key in complete or age >= quiet else young).append(one)
        while young:
            time.sleep(min(1.0, max(quiet, 0.05)))
            watched, young = young, []
            for source in dict.fromkeys(one.source for one in watched):
                with self.run.attempt(f"{source.label}: "):
                    before = {one.name: one for one in watched if one.source is source}
                    for now in self._list(source, *before):
                        one = before.pop(now.name)
                        if source.clock_skew is None and now.newest > one.newest:
                            # The time of a growing file shows the clock of its host.
                            source.clock_skew = now.newest - round(time.time())
                        if now.state == one.state and now.listed - one.listed >= quiet:
                            done.append(now)
                        else:
                            young.append(one if now.state == one.state else now)
                    for one in before.values():
                        one.refuse("SOURCE_CHANGED", f"{one.name} vanished from {source.endpoint.label}")
                        done.append(one)
            if time.monotonic() > deadline:
                break
        for one in young:
            one.reasons.clear()
            one.refuse("GROWING", f"{one.source.endpoint.label}:{one.name} is still being written (quiet: {quiet:g} s)")
        return done + young

    # -- the requested backup, and those of other clusters ------------------------------------------------------------
    def is_later(self, one: Delivery) -> bool:
        """Whether a delivery arrived after the request. Without a list from before, the times of its files decide."""
        if not self.options["snapshot_started"] or self.places[one.source].is_foreign:
            return False
        if self.options["there_before"] is None:
            return one.oldest >= int(utc_seconds(self.options["snapshot_started"]))
        return one.key not in self._before(one)

    def _before(self, one: Delivery) -> set[str]:
        """Keys of earlier deliveries with this name, or of directories above it that could not be listed."""
        parts = shown(one.name).split("/")
        names = {"/".join(parts[: count + 1]) for count in range(len(parts))}
        looks = [look for look in self.options["there_before"] or () if look["place"] == one.source.endpoint.place]
        return {look["backups"][name] for look in looks for name in names if name in look["backups"]}

    def _doubt(self, one: Delivery) -> str:
        """Why a delivery may be older than the request, although it arrived later."""
        looks, place = self.options["there_before"], (one.source.endpoint.place, one.source.path)
        if looks is not None and place not in [(look["place"], look["path"]) for look in looks]:
            return f"{one.source.label} could not be listed before the backup was requested"
        if self._before(one) - self.history.complete:
            return "a delivery of this name that was not transferred yet was there before the backup was requested"
        return ""

    def _find_requested(self, found: list[Delivery]) -> None:
        """Take the newest one that came after the request. Even a later backup did not start before that time."""
        later = [one for one in found if self.is_later(one)]
        new = [one for one in later if one.key not in self.history.stored]
        sure = [one for one in later if not self._doubt(one)]
        self.requested = next((one for one in reversed(new) if one in sure), None)
        if new and not sure:
            what = f"The start of the snapshot is not recorded for {new[-1].name}, because {self._doubt(new[-1])}."
            self.run.notes.append(f"{what} Transfer the existing backups, then create another one.")
        elif not sure and not self.run.reasons:
            self.run.reasons.add(
                "NO_NEW_BACKUP",
                "No backup was delivered since {snapshot_started} (waited {patience:g} s).".format(**self.options),
                "The backup job started, but delivered nothing: check its log, and the disk and the credentials of the "
                "delivery host. For a large cluster, increase patience.",
            )

    def _is_ours(self, one: Delivery) -> bool:
        """Whether a new delivery counts as one of this cluster. Says so if another cluster delivers there, too."""
        place = self.places[one.source]
        if self.options["identify_argv"]:
            return True
        if why := place.why_not(one.oldest - (one.source.clock_skew or 0), self.created):
            self.run.notes.append(f"SHARED_DIRECTORY: {one.name} is left at the source: {why}.")
            return False
        doubts = place.doubt(one.name)
        if place.rival and not doubts:
            self.run.notes.append(
                f"SHARED_DIRECTORY: {one.name} counts as a backup of this cluster by its time alone. Cluster "
                f"{place.rival[:16]} has delivered there, too, and must stay switched off. {owners.REMEDY}"
            )
        if called_off := place.called_off(one.oldest - (one.source.clock_skew or 0), self.called_off):
            self.run.notes.append(
                f"SHARED_DIRECTORY: {one.name} counts as a backup of this cluster, but it was written before the "
                f"recovery {called_off[:16]} was called off, which has delivered there, too. Take a new backup: "
                "run ship_backups with -e dsm_backup_now=true."
            )
        return self.run.passes(doubts)
