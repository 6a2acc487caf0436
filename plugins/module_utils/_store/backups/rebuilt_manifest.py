# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives a replacement for a lost manifest from the event log and the backup's files. No side effects.

The replacement depends on nothing else. Any run can therefore derive it again, and tell it from a forged manifest.
"""

from __future__ import annotations

import typing as t

from ..._base.output.playbook_commands import AnsibleCommand
from ..._base.problems import Problem, Way
from ..._cluster.log_records import BackupRecord
from ..archives import sstable
from .backup_time import BackupTime, add_earliest_time, has_inherited_time, read_record_time
from .file_list import FileList
from .manifest import NO_HASH, Manifest
from .manifest_entries import FileEntry
from .node_compatibility import read_recorded_sealing_facts

_FORGOTTEN = "the event log records that it arrived as suspect ({code})"


def advise_rebuilding_manifest(backup_id: str) -> Way:
    # The inventory's slice cannot be combined with an ID.
    command = AnsibleCommand("verify_backups", {"backup_verify_ids": backup_id, "dsm_verify_slice": ""})
    return Way(f"rebuild the manifest of {backup_id}, which succeeds if its data matches the event log", command)


def derive_manifest(
    cluster_id: str, backup_id: str, record: t.Mapping[str, t.Any], files: t.Sequence[FileEntry]
) -> Manifest | None:
    """Return the replacement, or None if the files are not the recorded backup. Their times are ignored.

    The event log does not record the cluster's members, so the replacement lists none.
    """
    if not record.get("fingerprint") or not record.get("recorded_at"):
        return None
    earliest, latest = _derive_time(backup_id, record, files).as_seconds()
    written = latest + (record.get("clock_skew") or 0)
    listed = FileList.of(FileEntry(file.path, file.size, written, file.sha256) for file in files)
    if listed.digest != record.get("digest") or listed.bytes != record.get("bytes", listed.bytes):
        return None
    sealing = read_recorded_sealing_facts(backup_id, t.cast(BackupRecord, record))
    source = record.get("source") or {}
    manifest = Manifest(
        cluster_id=cluster_id,
        fingerprint=record["fingerprint"],
        generation=record.get("generation") or 1,
        id=backup_id,
        sequence=int(backup_id[:8]),
        published_at=record["recorded_at"],
        run_id=record["run_id"],
        version=sealing.version,
        members=(),
        snapshot_started=sealing.snapshot_started,
        snapshot_source=(record.get("snapshot_source") or "attested") if sealing.snapshot_started else "unknown",
        sealed_for=sealing.sealed_for,
        provenance="by_source",
        structure="unknown",
        source={
            "host": source.get("host") or "",
            "path": source.get("path") or "",
            "layout": "single",
            "key": "",
            "hash": "none",
            "clock_skew": record.get("clock_skew"),
        },
        files=listed,
        ledger={"sequence": record["sequence"] - 1, "hash": NO_HASH},
        suspect=tuple(Problem(code, _FORGOTTEN.format(code=code)) for code in record.get("suspect") or ()),
        begins=record.get("begins") or "",
    )
    return add_earliest_time(manifest, earliest)


def is_derived_from(manifest: Manifest, record: t.Mapping[str, t.Any]) -> bool:
    """Return whether a manifest is exactly the replacement that follows from this record."""
    if not has_inherited_time(manifest):
        return False
    derived = derive_manifest(manifest.cluster_id, manifest.id, record, list(manifest.files))
    return derived is not None and derived.as_dict() == manifest.as_dict()


def _derive_time(backup_id: str, record: t.Mapping[str, t.Any], files: t.Sequence[FileEntry]) -> BackupTime:
    recorded = read_record_time(backup_id, t.cast(BackupRecord, record))
    first_written = None if sstable.is_snapshot(file.path for file in files) else record.get("oldest_mtime")
    if record.get("taken") or record.get("snapshot_started") or not first_written:
        return recorded
    return recorded._replace(earliest=min(recorded.earliest, first_written - (record.get("clock_skew") or 0)))
