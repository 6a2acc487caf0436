# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes into a store what the scheduled jobs would, without running them. :mod:`aged_site` has their schedule."""

from __future__ import annotations

import hashlib
import posixpath
import shutil
from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any, BinaryIO

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest import Manifest, dump_manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import FileEntry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import events, unchanged_verdicts
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import retention_history
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import build_next_id

DAY = 86400
MAX_AGE = 30 * DAY
HISTORY = {"daily": 14, "weekly": 8, "monthly": 12}


class AgedStore:
    """Events go to ``log`` at once. Backups reach the disk with :meth:`write_backups`, if they are left by then."""

    def __init__(self, store: ClusterStore, log: BinaryIO, now: float) -> None:
        self.store = store
        self.now = now
        self._log = log
        self.head = store.ledger.chain().head
        entries = store.entries()
        self._not_checked = entries[0].not_checked
        self.manifests = {entry.id: entry.manifest for entry in entries}
        self.newest: Manifest = entries[-1].manifest
        #: of the generated backups
        self.contents: dict[str, bytes] = {}
        state = store.ledger.state()
        #: backups that never expire
        self.kept = {pair["id"] for pair in state.golden} | {backup for backup, _node in state.opened}

    def record_event(self, kind: str, subject: str, data: Mapping[str, Any]) -> None:
        time = format_utc_time(self.now)
        self.head = events.link_event(self.head, time=time, run_id="", kind=kind, subject=subject, data=data)
        self._log.write(self.head.line())

    def ship_backup(self, content: bytes, written: int, **facts: Any) -> None:
        """Ship and verify a backup from the source of the newest one. ``facts`` go into its manifest."""
        name = build_next_id([self.newest.id], written)
        file = FileEntry(f"backup_{name[9:]}", len(content), written, hashlib.sha256(content).hexdigest())
        source = self.newest.source
        path = posixpath.join(posixpath.dirname(source["path"]), file.path)
        key = hash_json({"host": source["host"], "name": path, "files": [[file.path, file.size, written]]})
        self.newest = self.manifests[name] = replace(
            self.newest,
            id=name,
            sequence=int(name[:8]),
            published_at=format_utc_time(self.now),
            source={**source, "path": path, "key": key},
            files=FileList.of([file]),
            ledger={"sequence": self.head.sequence, "hash": self.head.hash},
            **facts,
        )
        self.contents[name] = content
        self.record_event("shipped", name, events.build_shipped_data(self.newest))
        self._record_verdict(self.newest)

    def verify_backups(self, names: Collection[str], like_0_5: bool) -> None:
        if like_0_5:
            for name in names:
                self._record_verdict(self.manifests[name])
        elif names:
            data = unchanged_verdicts.build_unchanged_data(names, self.manifests)
            self.record_event("verified", unchanged_verdicts.UNCHANGED, data)

    def list_written_between(self, start: float, end: float) -> list[str]:
        return [name for name, manifest in self.manifests.items() if start <= manifest.files[0].mtime < end]

    def prune_backups(self) -> None:
        times = {name: manifest.files[0].mtime for name, manifest in self.manifests.items()}
        first_of_days = {time // DAY: name for name, time in reversed(times.items())}
        candidates = [retention_history.HistoryCandidate(name, times[name], "") for name in first_of_days.values()]
        periods = retention_history.choose_history_backups(reversed(candidates), HISTORY, self.now)
        staying = self.kept | {names[0] for names in periods.values()}
        # The age of a backup counts from when the next one has replaced it.
        for name, successor in zip(times, list(times)[1:], strict=False):
            if times[successor] < times[self.newest.id] - MAX_AGE and name not in staying:
                manifest = self.manifests.pop(name)
                facts = {"digest": manifest.digest, "bytes": manifest.bytes, "key": manifest.source["key"]}
                self.record_event("pruned", name, {"codes": ["AGE"], "verdict": "ok", **facts})
                if self.contents.pop(name, None) is None:
                    shutil.rmtree(self.store.path_of(name))

    def write_backups(self) -> None:
        for name, content in self.contents.items():
            data = Path(self.store.data_path(name))
            data.mkdir(parents=True)
            (data / self.manifests[name].files[0].path).write_bytes(content)
            data.with_name("manifest.json").write_bytes(dump_manifest(self.manifests[name]))

    def _record_verdict(self, manifest: Manifest) -> None:
        facts = {"digest": manifest.digest, "bytes": manifest.bytes, "not_checked": self._not_checked}
        self.record_event("verified", manifest.id, {"verdict": "ok", "codes": [], **facts})
