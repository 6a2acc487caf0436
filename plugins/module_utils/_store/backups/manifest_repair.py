# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Replaces a backup's missing or damaged manifest, if its data matches the digest in the event log."""

from __future__ import annotations

import hashlib
import os
import time
import typing as t

from ..._base.errors import Refused
from ..._base.filesystem.disk import read_in_chunks, write_to_store
from ..._base.parsers.json_documents import InvalidDocumentError
from ..store import MANIFEST, ClusterStore
from ..store_identity import format_id_time
from .backup_status import BackupEntry
from .manifest import Manifest, dump_manifest, parse_manifest
from .manifest_entries import FileEntry
from .rebuilt_manifest import derive_manifest

_OTHER_COPY = "Put the backup back from a copy of the store, ship it again, or use another backup."


def may_rebuild_manifest(store: ClusterStore, entry: BackupEntry) -> bool:
    """Return whether a recorded backup lacks a usable manifest, but still has a data directory.

    An undamaged manifest from another cluster or a newer release is left alone.
    """
    is_lost = entry.state in ("failed", "incomplete") and bool(entry.record.get("digest"))
    is_foreign = entry.foreign and not entry.select_problems("CHECKSUM")
    return is_lost and not is_foreign and os.path.isdir(store.data_path(entry.id))


def rebuild_manifest(store: ClusterStore, backup_id: str, write: bool) -> None:
    """Write a new manifest, and keep the damaged one beside it. Raises :class:`Refused` (BAD_MANIFEST, BEING_READ)."""
    with store.changing(backup_id):
        entry = store.entry(backup_id)
        if not may_rebuild_manifest(store, entry):
            return
        document = dump_manifest(_derive_checked_manifest(store, entry))
        if not write:
            return
        path = store.path_of(backup_id, MANIFEST)
        if store.has_manifest(backup_id):
            os.rename(path, f"{path}.damaged-{format_id_time(int(time.time()))}")
        write_to_store(path, document)


def _derive_checked_manifest(store: ClusterStore, entry: BackupEntry) -> Manifest:
    cluster_id = store.identity.cluster_id
    data = store.data_path(entry.id)
    what = f"The manifest of {entry.id} cannot be rebuilt"
    manifest = derive_manifest(cluster_id, entry.id, entry.record, sorted(_hash_files(data), key=lambda one: one.path))
    if manifest is None:
        why = f"the files in {data} do not match the digest in the event log. A file is damaged, missing or added"
        raise Refused(f"{what}: {why}.", "BAD_MANIFEST", _OTHER_COPY)
    try:
        parse_manifest(dump_manifest(manifest), cluster_id=cluster_id, backup_id=entry.id)
    except InvalidDocumentError as error:
        raise Refused(f"{what} from its record in the event log: {error}.", "BAD_MANIFEST", _OTHER_COPY) from None
    if not store.identity.has_made(manifest):
        raise Refused(f"{what}: its cluster is not listed in store.json.", "BAD_MANIFEST", _OTHER_COPY)
    return manifest


def _hash_files(data: str, below: str = "") -> t.Iterator[FileEntry]:
    """Yield the regular files in a tree, without times. Links are not followed."""
    for found in list(os.scandir(os.path.join(data, below))):
        # A name that is not UTF-8 was never shipped.
        path = below + found.name.encode("utf-8", "replace").decode("utf-8")
        if found.is_dir(follow_symlinks=False):
            yield from _hash_files(data, f"{path}/")
        elif found.is_file(follow_symlinks=False):
            hasher = hashlib.sha256()
            for piece in read_in_chunks(found.path):
                hasher.update(piece)
            yield FileEntry(path, found.stat().st_size, 0, hasher.hexdigest())
