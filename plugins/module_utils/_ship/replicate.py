# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Copies missing backups from another store, and repairs damaged backups from that store's copies.

The other store is treated as a source with known manifests. Each copy is checked against its manifest during the
transfer and then read back from disk. Deletions are never replicated. A local copy is replaced only if it is damaged,
and only by an intact copy of the same content.
"""

from __future__ import annotations

import contextlib
import os
import time
import typing as t
from pathlib import Path

from .._base.errors import Refused, Unreadable, refuse_unless_accepted
from .._base.filesystem.disk import (
    count_written_bytes,
    make_directory,
    remove_tree,
)
from .._base.parsers.json_documents import InvalidDocumentError, format_utc_time
from .._base.problems import UNCHECKED, Problem
from .._cluster.log_records import (
    BackupRecord,
)
from .._drills import drill_files
from .._sftp.endpoint import ReconnectingLink
from .._sftp.ssh import TRANSIENT
from .._store import bundles, replica_rules, site_lag
from .._store.archives import archive_check
from .._store.backups.backup_status import BackupEntry
from .._store.backups.file_check import check_files_against_manifest
from .._store.backups.manifest import BACKUP_ID, Manifest
from .._store.identity_file import read_identity
from .._store.ledger import events
from .._store.ledger.log_lines import open_log, select_recorded_hashes
from .._store.lock_queue import lock_in_turn
from .._store.retention import pins
from .._store.retention.free_space import DiskSpace
from .._store.store import ClusterStore, list_directory, read_store_identities
from . import arguments, other_log, remote_store, source_checksums
from .glob import WILD
from .intake import IntakeRun, UnfitBackupError
from .remote_store import RemoteDirectory

State = t.Dict[str, t.Any]
#: Number of recent backups that each run checks for late checksum files
_WATCHED = 48
_REMEDIES = {
    "BOTH_FAILED": (
        "Run backup_verify on the other store. If the backup is intact there, check the memory of both hosts, "
        "then rerun. If it is damaged there too, transfer it again from a source. If no source still has it, the "
        "backup is lost. Neither copy was changed."
    ),
    "OTHER_CORRUPT": (
        "Run backup_verify on the other store, then repair the backup there or transfer it again. Nothing was "
        "stored here. If the backup is intact there, check the memory of both hosts, then rerun."
    ),
    "OTHER_UNCLEAR": (
        "Run backup_verify on the other store. If a newer release wrote the manifest, update the collection here."
    ),
    "NO_OTHER_COPY": "Transfer the backup again while a source still has it. The damaged copy was not changed.",
    "DIVERGED": (
        "Both stores received backups from production and assigned the same number to different backups. Nothing "
        "was changed. From now on, transfer backups to one store only and replicate to the other. The other "
        "store's existing backups remain usable there."
    ),
    "HELD": "Check the backup with backup_info: it may come from a newer release or another cluster.",
    "OTHER_LEDGER_BROKEN": (
        "To repair the other store's log, run kmsops.fortanix_dsm.ledger there with state=repaired events=false. "
        "That store will recover its lost events when it replicates from this one. To replicate backups anyway, "
        "override OTHER_LEDGER_BROKEN; no events will be copied from the damaged log."
    ),
    "OTHER_LEDGER_ROLLED_BACK": (
        "The log was rolled back or replaced. This store's copy (other.jsonl) contains the missing events. To "
        "replicate backups anyway, override OTHER_LEDGER_ROLLED_BACK. If the other store's current log is valid "
        "(because that store was lost and rebuilt from this one), move other.jsonl aside."
    ),
}


def replicate_store(options: arguments.Options, write: bool) -> tuple[State, State, State]:
    """Copy and repair backups. Return what this store lacked before and after, and the module's results."""
    other = options["other"]
    path = options["other"]["path"]
    wrong = arguments.check_absolute_path(path) or WILD & set(path)
    mistakes = [f"other.path is {path!r}; use the absolute path of the other store's root directory"] if wrong else []
    arguments.require_valid_options(options, {"other": other}, mistakes)
    if not other["host"]:
        path = os.path.realpath(path)
        arguments.refuse_store_overlap(options["store"], path)
    site = other["name"] or other["host"] or "other"
    now = format_utc_time(time.time())
    with contextlib.closing(ReconnectingLink(arguments.build_endpoint(other, options))) as link:
        root = RemoteDirectory(link, path.rstrip("/"))
        cluster_id = options["cluster_id"] or ""
        chosen = ClusterStore.find(options["store"], cluster_id=cluster_id) if cluster_id else None
        here = {cluster_id: chosen.identity} if chosen else read_store_identities(options["store"])
        there = remote_store.read_remote_identities(root, cluster_id)
        theirs = replica_rules.choose_cluster_to_replicate(here, there, options)
        store = ClusterStore(options["store"], theirs)
        if write:
            make_directory(store.path)
        with lock_in_turn(store, "replicate", options["if_locked"], write), contextlib.ExitStack() as opened:
            mine = read_identity(options["store"], theirs.cluster_id)
            store.identity = replica_rules.merge_identities(mine, theirs, site=site, now=now, run_id=options["run_id"])
            run = Replication(options, store, write, root / theirs.cluster_id, site, opened)
            if write and store.identity != mine:
                store.save_identity()
            before, after, returns = run.go()
    before["generations"] = [generation.fingerprint for generation in mine.generations] if mine else []
    after["generations"] = [generation.fingerprint for generation in store.identity.generations]
    return before, after, returns


class Replication(IntakeRun):
    """One run of :func:`replicate_store`. It refuses to start if the other event log is damaged or rolled back."""

    def __init__(
        self,
        options: arguments.Options,
        store: ClusterStore,
        write: bool,
        other: RemoteDirectory,
        site: str,
        opened: contextlib.ExitStack,
    ) -> None:
        super().__init__("backup_replicate", options, store, write)
        self.other = RemoteDirectory(other.link, other.path, self.meter.throttle)
        self.site = site
        self.only_repair = options["state"] == "repaired"
        self.log = opened.enter_context(other_log.fetch_other_log(self.other, store.path if write else None))
        with open_log(store.other_log_path) as seen:
            self.chain, self.doubts = other_log.check_other_event_log(seen, self.log)
        reasons = [
            Problem(doubt.code, f"{doubt.message}.", _REMEDIES[doubt.code], risk=UNCHECKED) for doubt in self.doubts
        ]
        self.accepted += refuse_unless_accepted(reasons, options["accept"], "The other store was not replicated.")
        records = self.chain.summary.state.backups
        #: the other store's backups, each with its record from that store's event log
        self.there = {name: records.get(name, {}) for name in (other / "backups").names() if BACKUP_ID.match(name)}
        #: the backups that are missing or damaged here, each with the action that it needs
        self.lacking: dict[str, str] = {}
        self.kept = 0
        self.last_backups = dict(self._read_last_backups())

    def go(self) -> tuple[State, State, State]:
        """Copy events, bundles and backups, and return the same values as :func:`replicate_store`.

        The newest backup is copied first, so that it is available even if the run fails later.
        """
        self.begin(self._note_origin)
        entries = {entry.id: entry for entry in self.store.entries() if BACKUP_ID.match(entry.id)}
        names = {*entries, *self.there, *filter(BACKUP_ID.match, self.store.ledger.state().backups)}
        wanted = list(filter(None, (self._wanted(name, entries.get(name)) for name in sorted(names, reverse=True))))
        taken = {"events": self._take_events(), "parts": list(self._take_documents())}
        spare = count_written_bytes(self.store.incoming_path) + count_written_bytes(self.store.repairs_path)
        sizes = [
            (manifest.id, manifest.id, self.site, DiskSpace(manifest.bytes, len(manifest.files))) for manifest in wanted
        ]
        for manifest in wanted[: self.count_backups_that_fit(sizes, spare, skip=False)]:
            action = self.lacking[manifest.id]
            known = len(self.reasons)
            if self.write:
                with self.attempt():
                    self._copy(manifest, action == "repair")
            if manifest.id in self.there:
                self._report(manifest.id, action, self.reasons[known:], manifest.bytes)
            if any(reason.code in TRANSIENT for reason in self.reasons[known:]):
                break
        pinned = self._take_pins({manifest.id for manifest in wanted})
        if self.write:
            if not any(reason.code in TRANSIENT for reason in self.reasons):
                self._take_late_sidecars(entries.values())
            self._close()
        returns = self.finish(
            "Replication",
            "REPLICATION_INCOMPLETE",
            kept=self.kept,
            sites=site_lag.list_site_statuses(self.store),
            **taken,
        )
        done = {
            lack: sorted(backup["id"] for backup in self.backups if backup["action"] == action)
            for lack, action in (("missing", "bring"), ("bad", "repair"))
        }
        before: State = {**done, **taken}
        after: State = {"missing": [], "bad": [], "events": 0, "parts": []}
        if pinned:
            before["unpinned"], after["unpinned"] = pinned, []
        return before, after, returns

    def _note_origin(self, manifests: t.Sequence[Manifest]) -> dict[str, arguments.Options]:
        """Return extra event data that marks backups as copied if their manifests refer to the other store's log."""
        theirs = select_recorded_hashes(self.chain.stream_lines(), {one.ledger["hash"] for one in manifests})
        return {one.id: {events.COPIED_FROM: self.site} for one in manifests if one.ledger["hash"] in theirs}

    def _read_last_backups(self) -> t.Iterator[tuple[str, pins.Annotation]]:
        """Yield each backup that the other store has pinned as a last backup, with its pin.

        A pin may be added long after the backup.
        """
        for name in self.there:
            try:
                document = self.other.read(f"backups/{name}/notes.json")
                notes = (
                    pins.parse_backup_notes(document, self.store.identity.cluster_id, name)
                    if document
                    else pins.NO_NOTES
                )
            except (InvalidDocumentError, Unreadable):
                self.notes.append(
                    f"The pin on {name} in the other store cannot be read. If the backup must be kept, pin it here."
                )
                continue
            if notes.pin and notes.last_backup_pin:
                yield name, notes.last_backup_pin

    def _take_pins(self, coming: t.Container[str]) -> list[str]:
        """Copy last-backup pins and return the backup IDs.

        Each pin is copied only once, so an operator can remove it.
        """
        pinned = []
        for name, pin in sorted(self.last_backups.items()):
            entry = self.store.entry(name)
            if entry.notes.last_backup_pin or entry.notes.released or entry.select_problems("NOTES_UNREADABLE"):
                continue
            digest = entry.manifest.digest if entry.manifest else None
            is_here = digest is not None and self.there.get(name, {}).get("digest", digest) == digest
            if is_here or name in coming:
                pinned.append(name)
            if is_here and self.write:
                with self.attempt():
                    self.store.annotate_backup(name, "pinned", pin, write=True)
        return pinned

    def _wanted(self, name: str, entry: BackupEntry | None) -> Manifest | None:
        """Compare both copies of a backup, and return its manifest if the other store's copy should be fetched.

        :param entry: the backup's directory in this store, if any
        """
        state = self.store.ledger.state()
        record = state.backups.get(name, {})
        if entry is None:
            if record:
                return self._wanted_for_repair(name, None, record)
            pruned = state.past.find_pruned(name)
            was_pruned_while_good = bool(pruned) and pruned.get("verdict") != "failed"
            was_pruned_without_its_pin = name in self.last_backups and not pruned.get("unpinned")
            return None if was_pruned_while_good and not was_pruned_without_its_pin else self._wanted_as_new(name)
        if entry.state == "removing":
            return None
        if entry.foreign:
            self._leave(name, "HELD", "this store's copy has an unknown format, so it was not changed")
            return None
        if entry.manifest and (entry.usable or not entry.manifest.is_backup):
            self._keep(name, record.get("digest") or entry.manifest.digest)
            return None
        return self._wanted_for_repair(name, entry.manifest, record)

    def _keep(self, name: str, digest: str) -> None:
        """Count a backup that needs no repair, or report that the other store has a different backup with its ID."""
        theirs = self.there.get(name, {})
        has_diverged = theirs.get("verdict") != "failed" and theirs.get("digest", digest) != digest
        if has_diverged:
            self._leave(name, "DIVERGED", "the two stores have different backups with this ID")
        else:
            self.kept += 1

    def _wanted_as_new(self, name: str) -> Manifest | None:
        """Return the manifest of a backup missing from this store, if it is wanted and the other copy is good."""
        self.lacking[name] = "bring"
        if self.only_repair:
            return None
        failed_there = self.there.get(name, {}).get("verdict") == "failed"
        offered, distrust = self._offered(name, {})
        if distrust:
            code = "OTHER_FAILED" if failed_there else "OTHER_UNCLEAR"
            self._leave(name, code, f"the other store's copy cannot be used: {distrust}")
        return offered

    def _wanted_for_repair(self, name: str, mine: Manifest | None, record: BackupRecord) -> Manifest | None:
        """Return the manifest for a backup that is damaged or lost here, if the other store has a good copy of it.

        :param mine: its manifest in this store, if that can be read
        :param record: its record in this store's event log
        """
        self.lacking[name] = "repair"
        digest = record.get("digest") or (mine.digest if mine else None)
        # If the manifest here is intact, only the data of the other copy is needed.
        manifest_is_intact = mine and record and not events.list_manifest_contradictions(mine, record)
        offered, distrust = self._offered(name, {} if manifest_is_intact else record)
        if distrust:
            self._leave(name, "BOTH_FAILED", f"it is damaged here and in the other store: {distrust}")
        elif offered is None:
            self._leave(name, "NO_OTHER_COPY", "it is damaged here, and the other store does not have it")
        elif digest and digest != offered.digest:
            self._leave(name, "DIVERGED", "it is damaged here, and the other store has a different backup with this ID")
        else:
            return mine if manifest_is_intact else offered
        return None

    def _offered(self, name: str, record: BackupRecord) -> tuple[Manifest | None, str]:
        """Return the other copy's manifest, if any, and the reason if that copy is not trusted."""
        if self.there.get(name, {}).get("verdict") == "failed":
            return None, "it failed verification there"
        try:
            manifest = remote_store.read_remote_manifest(self.other / "backups", name, self.store.identity)
            if manifest is None or name not in self.there:
                self.there.pop(name, None)
                return None, ""
            logs = {"there": self.there[name], "here": record if record.get("digest") == manifest.digest else {}}
            for where, known in logs.items():
                if facts := events.list_manifest_contradictions(manifest, known):
                    raise Unreadable(f"its manifest does not match the event log {where} ({', '.join(facts)})")
        except (InvalidDocumentError, Unreadable) as error:
            self.there.get(name, {}).pop("verdict", None)
            return None, str(error)
        return manifest, ""

    def _copy(self, manifest: Manifest, repair: bool) -> None:
        """Fetch, check, publish and record one backup."""
        name = manifest.id
        backup = self.other / "backups" / manifest.id
        place = Path(self.store.repairs_path if repair else self.store.incoming_path, name)
        note = {"state": manifest.digest, "name": f"{name} from {self.site}"}
        try:
            with self.landed(place, note, backup.link, remote_store.list_files_to_fetch(backup, manifest)) as sha256:
                for path in (file.path for file in manifest.files if sha256[file.path] != file.sha256):
                    raise UnfitBackupError(f"{path} does not match its recorded checksum.", "CORRUPT")
                for problem in check_files_against_manifest(str(place / "data"), manifest):
                    remedy = "Check this host's memory and disk, then rerun."
                    raise UnfitBackupError(
                        f"{name} was transferred, but cannot be read back: {problem.message}.", "DAMAGED", remedy
                    )
                checked = archive_check.check_published_completeness(str(place / "data"), list(sha256))
                for problem in checked.problems:
                    raise UnfitBackupError(f"{problem.message}.", "CORRUPT")
        except Refused as error:
            if error.code not in ("CORRUPT", "SOURCE_CHANGED"):
                raise
            if repair or backup.read("manifest.json") is not None:
                code = "BOTH_FAILED" if repair else "OTHER_CORRUPT"
                raise Refused(f"{name} in the other store: {error.message}", code, _REMEDIES[code]) from None
            self.notes.append(f"{name} was deleted from the other store during replication.")
            del self.there[name]
            return
        # Write checksum files first, because writing the manifest completes the backup.
        source_checksums.write_sidecar_files(
            Path(self.store.backups_path, name), dict(remote_store.read_remote_sidecars(backup))
        )
        if repair:
            self.store.replace_backup(manifest)
        else:
            self.store.publish(manifest)
        del self.lacking[name]
        came = {events.COPIED_FROM: self.site}
        if name not in self.store.ledger.state().backups:
            # A repaired backup may originally have been shipped here. If so, it is evidence that this log has lost
            # events.
            self.record(("shipped", name, {**events.build_shipped_data(manifest), **({} if repair else came)}))
        verdict = {"verdict": "ok", "digest": manifest.digest, "bytes": manifest.bytes, "codes": []}
        self.record(("verified", name, {**verdict, "not_checked": checked.not_checked, **came}))

    def _take_late_sidecars(self, entries: t.Iterable[BackupEntry]) -> None:
        """Copy checksum files and signatures that reached the other store after its newest backups were replicated."""
        equal = [
            entry
            for entry in entries
            if entry.manifest and entry.manifest.digest == self.there.get(entry.id, {}).get("digest")
        ]
        for entry in equal[-_WATCHED:]:
            backup = Path(self.store.backups_path, entry.id)
            have = list_directory(str(backup), source_checksums.BESIDE)
            with self.attempt():
                source_checksums.write_sidecar_files(
                    backup, dict(remote_store.read_remote_sidecars(self.other / "backups" / entry.id, have))
                )

    def _take_events(self) -> int:
        """Record new events, copy the other event log, and return the number of new events.

        If the run is killed between the two steps, no event is recorded twice.
        """
        if self.doubts:
            return 0
        mine = self.store.ledger.chain()
        new = (
            []
            if self.only_repair or mine.problems
            else replica_rules.select_events_to_replicate(mine.stream_events(), self.chain.stream_events())
        )
        self.record(*new)
        if self.write:
            other_log.keep_other_log(self.log, self.chain.size, self.store.other_log_path)
        return len(new)

    def _take_documents(self) -> t.Iterator[str]:
        """Copy drill records and any missing or damaged bundles. Yield the names of the bundles."""
        if self.write and not self.only_repair:
            with self.attempt():
                for name in (self.other / "drills").names():
                    drill_files.adopt_drill(self.store, name, self.other.read(f"drills/{name}") or b"")
        for part in sorted(bundles.PARTS):
            there = self.other / part
            for name in sorted(
                bundles.select_bundles_to_copy(self.store, part, there.names(), only_repair=self.only_repair)
            ):
                with self.attempt(), contextlib.suppress(InvalidDocumentError):
                    document = there.read(f"{name}/part.json") or b""
                    bundle = bundles.parse_bundle(
                        document, cluster_id=self.store.identity.cluster_id, part=part, bundle_id=name
                    )
                    if data := there.read(f"{name}/{bundles.FILE}", bundles.LARGEST):
                        if self.write:
                            bundles.write_bundle(self.store, bundle, data)
                        yield f"{part}/{name}"

    def _close(self) -> None:
        """Remove repair copies that are no longer needed, and record how up to date the other site is."""
        for name in set(self.store.repairs()) - set(self.lacking):
            with self.attempt():
                remove_tree(os.path.join(self.store.repairs_path, name))
        copies = [
            site_lag.SiteBackup(name, record.get("recorded_at"), record.get("verdict", ""))
            for name, record in self.there.items()
        ]
        missing = [copy for copy in copies if copy.verdict != "failed" and copy.id in self.lacking]
        site_lag.record_other_site(
            self.store, site_lag.build_site_status(self.site, format_utc_time(time.time()), sorted(copies), missing)
        )

    def _leave(self, name: str, code: str, why: str) -> None:
        """Report a backup that cannot be copied or repaired. A failed copy at the other site produces only a note."""
        reason = Problem(code, f"{name}: {why}.", _REMEDIES.get(code, ""))
        self._report(name, "leave", [reason])
        if code == "OTHER_FAILED":
            self.notes.append(reason.message)
        else:
            self.reasons.append(reason)

    def _report(self, name: str, action: str, reasons: t.Sequence[Problem], size: int = 0) -> None:
        described = [{"code": reason.code, "message": reason.message} for reason in reasons]
        published = action != "leave" and name not in self.lacking
        self.backups.append({"id": name, "action": action, "bytes": size, "published": published, "reasons": described})
