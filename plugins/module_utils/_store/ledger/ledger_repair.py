# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Replaces a damaged event log with a valid log, and keeps a copy of the damaged file.

Lines with a valid hash are kept. Backups and generations are recovered from the manifests and ``store.json``. A lost
event could have been of any kind, so all backups must be verified again, and a node no longer counts as prepared if it
may have rejoined since the last backup.
"""

from __future__ import annotations

import contextlib
import os
import time
from typing import Any, BinaryIO, Container, Mapping, NamedTuple, Sequence

from ..._base.errors import Unreadable
from ..._base.filesystem.disk import build_side_copy_path, copy_within_store, replace_in_store
from ..._base.names import normalise_name
from ..._base.parsers.json_documents import InvalidDocumentError, format_utc_time
from ..._base.problems import Problem
from ..backups.manifest import Manifest
from ..document_formats import attach_fix
from ..store import ClusterStore
from ..store_identity import Generation, StoreIdentity
from .damaged_log import DamagedLog, LostEvent
from .events import COPIED_FROM, READ_FROM, REPAIRED, Event, build_shipped_data, link_event, parse_event_line
from .ledger_state import EventLogState
from .log_lines import SMALL_LOG, open_log

#: Code in events that a repair adds for backups that may have failed or been deleted.
DOUBT = "LEDGER_BROKEN"


class StoreFacts(NamedTuple):
    """Evidence from the store outside the event log. ``names`` lists all backup directories, complete or not."""

    identity: StoreIdentity
    manifests: Sequence[Manifest]
    names: Container[str]


class RepairedLog(NamedTuple):
    """The result of a repair.

    ``kept``: the number of intact events. ``unverified``: backups that must be verified again. ``gone``: backups that
    are missing from the store although no surviving event records their pruning.
    """

    kept: int
    lost: Sequence[LostEvent]
    unverified: Sequence[str]
    gone: Sequence[str]
    problems: Sequence[Problem] = ()  # of the damaged file


def repair_event_log(store: ClusterStore, run_id: str, write: bool) -> tuple[RepairedLog, str | None]:
    """Repair the event log atomically. Also return the path of the damaged file's copy, or None if undamaged.

    A log also counts as damaged if it lacks an event that a stored backup refers to.
    """
    log = store.ledger
    log.distrust_checkpoint()
    damaged = bool(_find_damage(store))
    with log.locked() if write and damaged else contextlib.nullcontext():
        # Another run may have repaired it while this one waited for the lock.
        problems = _find_damage(store)
        if not (damaged and problems):
            return RepairedLog(log.chain().count, (), (), ()), None
        entries = store.entries()
        known = StoreFacts(
            store.identity, [entry.manifest for entry in entries if entry.manifest], {entry.id for entry in entries}
        )
        try:
            found, aside = _replace_damaged_file(log.path, known, run_id, write, not log.chain().problems)
        except InvalidDocumentError as error:
            reasons = attach_fix(error.problems, "A newer release has written to this store. Update the collection.")
            raise Unreadable(f"The event log {log.path} was not repaired.", reasons[0].code, reasons=reasons) from None
    if write:
        log.audit_checkpoint(write)
    return found._replace(problems=problems), aside


def _find_damage(store: ClusterStore) -> Sequence[Problem]:
    return store.ledger.chain().problems or store.lost_history(store.entries())


def _replace_damaged_file(
    path: str, known: StoreFacts, run_id: str, write: bool, is_rolled_back: bool
) -> tuple[RepairedLog, str]:
    with open_log(path) as old:
        damaged = DamagedLog(old)
        if is_rolled_back:
            # The number and position of the lost events are unknown. A loss at the end puts every event in doubt.
            damaged.lost.append(LostEvent(damaged.kept + 1))
        # A log can be missing only in check mode, because the lock creates it.
        aside = build_side_copy_path(path, "damaged") if os.path.exists(path) else f"{path}.damaged"
        now = format_utc_time(time.time())
        with replace_in_store(path) if write else open(os.devnull, "wb") as new:
            found = rebuild_event_log(damaged, new, known, aside=os.path.basename(aside), time=now, run_id=run_id)
            if write:
                _keep_damaged_file(path, aside)
    return found, aside


def _keep_damaged_file(path: str, aside: str) -> None:
    """Keep the damaged file. A large file is hard-linked if possible, which needs no extra space."""
    if os.path.getsize(path) > SMALL_LOG:
        with contextlib.suppress(OSError):
            os.link(path, aside)
            return
    copy_within_store(path, aside)


def rebuild_event_log(
    damaged: DamagedLog, new: BinaryIO, evidence: StoreFacts, *, aside: str, time: str, run_id: str
) -> RepairedLog:
    """Write a replacement for a damaged event log. The damaged log is kept in the file named ``aside``.

    Raises :class:`InvalidDocumentError` if the result would be unreadable.
    """
    book = _LogBuilder(new, evidence, aside, time, run_id)
    gone = book.write(damaged)
    unverified = sorted(name for name, record in book.state.backups.items() if record["verdict"] == "unverified")
    return RepairedLog(damaged.kept, damaged.lost, unverified, gone)


class _LogBuilder:
    """Builds the new event log."""

    def __init__(self, file: BinaryIO, evidence: StoreFacts, aside: str, time: str, run_id: str) -> None:
        self.state = EventLogState()
        self._file = file
        self._head: Event | None = None
        self._evidence = evidence
        self._aside = aside
        self._time = time
        self._run_id = run_id

    def write(self, damaged: DamagedLog) -> list[str]:
        """Write the intact events and replacements for the lost ones. Return the backups that no longer exist."""
        kept = damaged.stream_intact_events()
        lost = damaged.lost
        if not lost:
            for event in kept:
                self._write_event(event)
            return []
        # Recoveries whose event is intact need no replacement.
        self._recovered = set(damaged.recoveries)
        first = lost[0].line
        last = lost[-1].line
        sure = False
        for event in kept:
            data = event.data
            if event.sequence > first:
                self._add_generation_for_event(event)
                if event.kind == "shipped":
                    if event.sequence > last and not sure and COPIED_FROM not in data:
                        sure = True
                        self._add_missing_joins(data.get("sealed_for") or ())
                    # Its manifest has the old hash of the event before it. COPIED_FROM keeps lost_history() from
                    # reporting it.
                    data = {COPIED_FROM: self._aside, **data}
            self._add(event.kind, event.subject, data, event.time, event.run_id)
        for generation in self._evidence.identity.generations:
            self._add_missing_generation(generation)
        if not sure:
            self._add_missing_joins(
                [
                    {**vars(sealed), "joined_at": None}
                    for newest in self._evidence.manifests[-1:]
                    for sealed in newest.sealed_for
                ]
            )
        gone = self._record_backups_again(last, sure)
        data = {"verdict": "failed", "codes": [DOUBT], "lost": len(lost), "kept_as": self._aside}
        self._add("verified", REPAIRED, data)
        return gone

    def _add(self, kind: str, subject: str, data: Mapping[str, Any], time: str = "", run_id: str | None = None) -> None:
        run_id = self._run_id if run_id is None else run_id
        self._write_event(
            link_event(self._head, time=time or self._time, run_id=run_id, kind=kind, subject=subject, data=data)
        )

    def _write_event(self, event: Event) -> None:
        line = event.line()
        self._head = parse_event_line(line, self._head)
        self.state.apply((self._head,))
        self._file.write(line)

    def _add_generation_for_event(self, event: Event) -> None:
        """Add the generation that an event refers to, if the event log does not have it yet."""
        fingerprint = event.data.get("fingerprint")
        generation = self._evidence.identity.generation_of(str(fingerprint))
        if generation is not None:
            self._add_missing_generation(generation)
        elif event.kind == "accepted" or (event.kind == "proved" and event.data.get("drill") is False):
            self._add_missing_restore(event.subject, str(fingerprint), str(event.data.get("backup") or "unknown"))

    def _add_missing_generation(self, generation: Generation) -> None:
        """Add a generation and its nodes from ``store.json`` if the event log does not have them."""
        if generation.is_unknown:
            return
        members: list[Mapping[str, Any]] = [{"name": name} for name in generation.members]
        if generation.generation == 1:
            if self.state.generations:
                return
            members = members or self._list_members_in_manifest(generation)
        elif generation.fingerprint in self._recovered:
            return
        else:
            (backup,) = generation.because.split()[1:2] or ["unknown"]
            self._add_missing_restore([*generation.members, "unknown"][0], generation.fingerprint, backup)
        if members:
            data = {"members": members, "fingerprint": generation.fingerprint}
            self._add("observed_members", self._evidence.identity.cluster_id, {**data, READ_FROM: self._aside})

    def _list_members_in_manifest(self, generation: Generation) -> list[Mapping[str, Any]]:
        """Return the members that a generation's newest backup lists, without DR nodes that were being prepared."""
        for manifest in reversed(self._evidence.manifests):
            if manifest.fingerprint == generation.fingerprint and manifest.members:
                prepared = {sealed.node for sealed in manifest.sealed_for}
                return [member for member in manifest.members if member["name"] not in prepared]
        return []

    def _add_missing_restore(self, node: str, fingerprint: str, backup: str) -> None:
        if fingerprint not in self._recovered:
            self._recovered.add(fingerprint)
            data = {"fingerprint": fingerprint, "backup": backup, "drill": False, READ_FROM: self._aside}
            self._add("restored", node, data)

    def _add_missing_joins(self, sealed_for: Sequence[Mapping[str, Any]]) -> None:
        """Record nodes' join times from a backup, if the event log lacks them or has different times."""
        joins = dict(self.state.joins)
        for sealed in sealed_for:
            known = joins.get(normalise_name(sealed["node"]))
            if known is None or (sealed.get("joined_at") and known.get("joined_at") != sealed["joined_at"]):
                data = {name: sealed.get(name) for name in ("joined_at", "platform_id", "version")}
                self._add("joined", sealed["node"], {**data, READ_FROM: self._aside})

    def _record_backups_again(self, last: int, sure: bool) -> list[str]:
        """Record each backup again as unverified, and return the backups that no longer exist.

        :param last: the line number of the last lost event
        :param sure: whether each node's join time is known
        """
        before = dict(self.state.backups)
        for manifest in self._evidence.manifests:
            data = {**build_shipped_data(manifest), COPIED_FROM: self._aside}
            if not sure:
                data["sealed_for"] = [{**sealed, "joined_at": None} for sealed in data["sealed_for"]]
            self._add("shipped", manifest.id, data, manifest.published_at, manifest.run_id)
        failed = [name for name, record in before.items() if record["verdict"] == "failed"]
        gone = sorted(name for name in before if name not in self._evidence.names and before[name]["sequence"] <= last)
        for name in failed + gone:
            # Recorded as failed, so that it can be transferred again.
            self._add("pruned" if name in gone else "verified", name, {"verdict": "failed", "codes": [DOUBT]})
        return gone
