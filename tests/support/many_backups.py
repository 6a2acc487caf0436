# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates stores with many published backups, without shipping them."""

from __future__ import annotations

import hashlib
import itertools
import json
import os
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
    parse_utc_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store_identity
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import manifest as manifests
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import build_shipped_data
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

FINGERPRINT = hashlib.sha256(b"the production cluster").hexdigest()
CLUSTER = FINGERPRINT[:16]
MEMBERS = tuple({"name": f"dc{n}-n1", "addresses": [f"192.0.2.{n}"], "host_id": f"host-{n}"} for n in (1, 2, 3))
SEALED = manifests.SealedKeyCopy("dr1", "SN-1", "5.4.2031", "2026-11-21T00:00:00Z", False)
SNAPSHOT = "2026-11-21T01:00:00Z"


def golden() -> manifests.SealedKeyCopy:
    """Like SEALED, but the node was a member when the snapshot was taken."""
    return manifests.SealedKeyCopy("dr1", "SN-1", "5.4.2031", "2026-11-21T00:00:00Z", True)


def bytes_of(name: str) -> bytes:
    """Return ten bytes that no other backup has, because backups with equal content count once."""
    return f"{name[:8]:0>10}".encode()


def resealed(path: Path, **changes: Any) -> None:
    """Change a manifest, and give it a valid checksum."""
    value = {**json.loads(path.read_text()), **changes}
    value.pop("checksum")
    value["checksum"] = hash_json(value)
    path.write_text(json.dumps(value))


def forge(filler: Filler, name: str, content: bytes = b"other bytes") -> None:
    """Replace the data of a backup, and adapt the checksums in its manifest."""
    (filler.backups / name / "data" / "backup.bin").write_bytes(content)
    entry = manifests.FileEntry("backup.bin", len(content), 1, hashlib.sha256(content).hexdigest())
    told = {"files": [entry.__dict__], "digest": FileList.of([entry]).digest, "bytes": len(content)}
    resealed(filler.backups / name / "manifest.json", **told)


def failing(patched: pytest.MonkeyPatch, owner: Any, name: str, part: str, number: int, times: int = 10**6) -> None:
    """Let a function fail with errno ``number`` for paths that contain ``part``, the first ``times`` times."""
    real, left = getattr(owner, name), itertools.repeat(0, times)

    def instead(*given: Any, **named: Any) -> Any:
        path = next((str(one) for one in given if isinstance(one, (str, Path))), "")
        if part in path and next(left, None) is not None:
            raise OSError(number, os.strerror(number), path)
        return real(*given, **named)

    patched.setattr(owner, name, instead)


def disk(monkeypatch: pytest.MonkeyPatch, capacity: int) -> None:
    """Simulate a disk with ``capacity`` bytes for the data of published backups."""

    def free(self: ClusterStore) -> tuple[int, int]:
        files = Path(self.backups_path).glob("*/data/**/*")
        return capacity - sum(path.stat().st_size for path in files if path.is_file()), 1 << 30

    monkeypatch.setattr(ClusterStore, "free", free)


class Filler:
    """Publishes small backups, one for each hour up to now. :meth:`close` writes the ledger."""

    def __init__(self, root: Path, count: int = 0, fingerprint: str = FINGERPRINT) -> None:
        self.fingerprint = fingerprint
        self.cluster_id = fingerprint[:16]
        self.path = root / self.cluster_id
        self.backups = self.path / "backups"
        self.backups.mkdir(parents=True)
        facts: dict[str, Any] = {"uid": "u", "members": (), "run_id": "r", "because": "first"}
        identity = store_identity.StoreIdentity(self.cluster_id, ()).with_generation(
            fingerprint, added_at="2026-01-01T00:00:00Z", **facts
        )
        (self.path / "store.json").write_bytes(store_identity.dump_identity(identity))
        self.start = time.time() - count * 3600.0
        self.head: ledger_state.Event | None = None
        self.lines: list[bytes] = []
        self.ids: list[str] = []

    def event(self, kind: str, subject: str, data: dict[str, Any], when: float) -> None:
        """Add an event, which :meth:`close` writes. It follows the events that modules have appended to the file."""
        written = self.path / "ledger.jsonl"
        if not self.lines and written.exists():
            self.head = parse_event_log(written.read_bytes()).head
        self.head = ledger_state.build_event(
            self.head, time=format_utc_time(when), run_id="fill", kind=kind, subject=subject, data=data
        )
        self.lines.append(self.head.line())

    def publish(
        self,
        verdict: str = "ok",
        *,
        files: Sequence[tuple[str, bytes]] = (),
        sealed: tuple[manifests.SealedKeyCopy, ...] = (SEALED,),
        **facts: Any,
    ) -> str:
        """Publish a backup with the events ``shipped`` and ``verified``. An empty ``verdict`` omits the second event.
        Without ``files``, the backup has one small file, see :func:`bytes_of`."""
        sequence = len(self.ids) + 1
        when = facts.pop("when", self.start + sequence * 3600.0)
        recorded_files = facts.pop("recorded_files", ())
        name = f"{sequence:08d}-{store_identity.format_id_time(int(when))}"
        files = files or (("backup.bin", bytes_of(name)),)
        data = self.backups / name / "data"
        entries = []
        for path, content in files:
            (data / path).parent.mkdir(parents=True, exist_ok=True)
            (data / path).write_bytes(content)
            entries.append(manifests.FileEntry(path, len(content), int(when), hashlib.sha256(content).hexdigest()))
        fields: dict[str, Any] = {
            "cluster_id": self.cluster_id,
            "fingerprint": self.fingerprint,
            "generation": 1,
            "id": name,
            "sequence": sequence,
            "published_at": format_utc_time(when),
            "run_id": "fill",
            "version": "5.4.2031",
            "members": MEMBERS,
            "snapshot_started": SNAPSHOT if any(one.member for one in sealed) else None,
            "snapshot_source": "observed" if any(one.member for one in sealed) else "unknown",
            "sealed_for": sealed,
            "provenance": "by_source",
            "structure": "archive",
            "source": {
                "host": "landing", "path": name, "layout": "single", "key": f"key-{sequence}", "hash": "none",
                "clock_skew": 0,
            },
            "files": FileList.of(recorded_files or entries),
            **facts,
        }  # fmt: skip
        manifest = manifests.Manifest(**fields)
        (self.backups / name / "manifest.json").write_bytes(manifests.dump_manifest(manifest))
        self.ids.append(name)
        self.event("shipped", name, build_shipped_data(manifest), when)
        if verdict:
            self.event("verified", name, {"verdict": verdict, "digest": manifest.digest}, when)
        return name

    def forget(self, fact: str) -> None:
        """Remove a field from all events that are not written yet, as if an older release had recorded them."""
        events = [json.loads(line) for line in self.lines]
        self.lines.clear()
        self.head = None
        for one in events:
            data = {name: value for name, value in one["data"].items() if name != fact}
            self.event(one["kind"], one["subject"], data, parse_utc_time(one["time"]))

    def close(self) -> Filler:
        """Write the ledger."""
        with open(self.path / "ledger.jsonl", "ab") as file:
            file.writelines(self.lines)
        self.lines.clear()
        return self


def fill(filler: Filler, *verdicts: str, **facts: Any) -> list[str]:
    """Publish a backup for each verdict. By default, none of them is sealed for a node."""
    facts.setdefault("sealed", ())
    made = [filler.publish(verdict, **facts) for verdict in verdicts]
    filler.close()
    return made


def store_of(filler: Filler) -> ClusterStore:
    """Open the store that was filled."""
    return ClusterStore.require(str(filler.path.parent))


def fill_store(root: Path | str, count: int) -> str:
    """Create a store with ``count`` verified backups, and return the cluster ID."""
    filler = Filler(Path(root), count)
    for _index in range(count):
        filler.publish()
    filler.close()
    return filler.cluster_id
