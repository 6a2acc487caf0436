# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and writes rehearsal and recovery records, each of which is one file in a cluster's ``drills/`` directory."""

from __future__ import annotations

import os
import re
import typing as t

from .._base.errors import DsmError
from .._base.filesystem.disk import make_directory, read_bytes, write_to_store
from .._base.parsers.json_documents import InvalidDocumentError, encode_canonical_json, parse_json_object
from .._store.backups.backup_result import build_backup_result
from .._store.store import ClusterStore
from .drill_format import is_usable_record


class StoredDrills(t.NamedTuple):
    """The contents of a cluster's ``drills/`` directory."""

    #: Oldest first
    records: list[dict[str, t.Any]]
    #: The paths of the records that cannot be used
    damaged: list[str]


def _build_drills_path(store: ClusterStore) -> str:
    return os.path.join(store.path, "drills")


def build_file_name(drill_id: str) -> str:
    """Convert a drill ID to a file name."""
    return re.sub(r"[^A-Za-z0-9._-]+", "-", drill_id).lstrip(".-")[:100] or "drill"


def read_backup_summary(store: ClusterStore, backup_id: str) -> dict[str, t.Any]:
    """Describe the backup that a drill restores. Raises ``Refused`` or ``Unreadable``."""
    manifest = store.require_manifest(backup_id)
    # A backup that was fetched again is as old as its first copy.
    first_number = f"{store.entry(backup_id).first[0]:08d}"
    first_copy = next((name for name in store.backup_names() if name.startswith(first_number)), backup_id)
    return {
        "id": manifest.id,
        "taken_at": store.entry(first_copy).taken.text,
        "bytes": manifest.bytes,
        "sha256": build_backup_result(manifest)["sha256"],
    }


def parse_drill(data: bytes, drill_id: str) -> dict[str, t.Any] | None:
    """Parse a drill file. Return None if it is damaged, or if this release does not support its format."""
    try:
        value = parse_json_object(data, drill_id)
    except InvalidDocumentError:
        return None
    return value if is_usable_record(value, drill_id) else None


def read_drill(store: ClusterStore, drill_id: str) -> dict[str, t.Any] | None:
    """Read a drill. Return None if it does not exist or cannot be used."""
    try:
        return parse_drill(read_bytes(os.path.join(_build_drills_path(store), f"{drill_id}.json")), drill_id)
    except (OSError, DsmError):
        return None


def read_drills(store: ClusterStore) -> list[dict[str, t.Any]]:
    """Read all usable drills, oldest first."""
    return read_drill_directory(store).records


def read_drill_directory(store: ClusterStore) -> StoredDrills:
    """Read all usable drills, and list the others."""
    directory = _build_drills_path(store)
    try:
        names = sorted(name for name in os.listdir(directory) if name.endswith(".json"))
    except FileNotFoundError:
        names = []
    found = {name: read_drill(store, name[: -len(".json")]) for name in names}
    records = sorted(filter(None, found.values()), key=lambda drill: (drill["began"], drill["id"]))
    return StoredDrills(records, [os.path.join(directory, name) for name in names if not found[name]])


def write_drill(store: ClusterStore, drill: t.Mapping[str, t.Any]) -> None:
    """Replace a drill's entire record. Raises ``Refused`` or OSError."""
    make_directory(_build_drills_path(store))
    write_to_store(
        os.path.join(_build_drills_path(store), f"{drill['id']}.json"), encode_canonical_json(dict(drill)) + b"\n"
    )


def adopt_drill(store: ClusterStore, name: str, data: bytes) -> None:
    """Copy a drill from another store, unless the local record is at least as complete.

    Raises the same errors as :func:`write_drill`.
    """
    theirs = parse_drill(data, name[: -len(".json")])
    if theirs is not None and _measure_progress(theirs) > _measure_progress(read_drill(store, theirs["id"]) or {}):
        write_drill(store, theirs)


def _measure_progress(drill: t.Mapping[str, t.Any]) -> tuple[str, int, bool, int, int]:
    until_the_keys = str(drill.get("ended") or ""), len(drill.get("steps") or ())
    return (*until_the_keys, bool(drill.get("served")), len(drill.get("runs") or ()), len(drill.get("tries") or ()))
