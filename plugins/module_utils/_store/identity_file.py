# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and writes a cluster's ``store.json``. A damaged or missing file is rebuilt in memory whenever it is read."""

from __future__ import annotations

import contextlib
import os
import typing as t
import uuid

from .._base.errors import DsmError, Unreadable
from .._base.filesystem.disk import make_directory, read_bytes, replace_in_store
from .._base.parsers.json_documents import InvalidDocumentError
from .._base.problems import Fix, Problem, Way
from .ad_hoc_commands import build_store_command
from .backups.manifest import BACKUP_ID, Manifest, parse_manifest
from .identity_rebuild import RebuiltIdentity, rebuild_identity
from .ledger.damaged_log import DamagedLog
from .ledger.log_lines import open_log
from .store_identity import StoreIdentity, dump_identity, parse_identity

FILE = "store.json"
_UNREADABLE = "STORE_UNREADABLE"
_RESTORE = f"Restore {FILE} from another copy of the store."
_UPDATE = "A newer release has written to this store. Update the collection."


def read_identity(root: str, cluster_id: str, trusted: str = "") -> StoreIdentity | None:
    """Return a cluster's identity, or None if nothing is stored for it. Never writes. Raises :class:`Unreadable`.

    :param trusted: a fingerprint that the operator has confirmed. If a manifest has it, all manifests are trusted.
    """
    path = os.path.join(root, cluster_id, FILE)
    stored = _parse_file(path, cluster_id)
    if isinstance(stored, StoreIdentity):
        return stored
    if stored.code == "NEWER_SCHEMA":
        fix = [_UPDATE, f"Only if no newer release has been used, move {FILE} away so that it is rebuilt."]
        raise Unreadable(f"{path} cannot be used: {stored.message}.", "STORE_NEWER_SCHEMA", fix)
    return _rebuild(root, cluster_id, trusted, stored)


def write_identity(root: str, identity: StoreIdentity) -> None:
    """Write ``store.json``, and keep a damaged file beside it. Raises :class:`Refused` (STORE_FULL, ...)."""
    path = os.path.join(root, identity.cluster_id, FILE)
    make_directory(os.path.dirname(path))
    with replace_in_store(path) as file:
        file.write(dump_identity(identity))
        file.flush()
        if os.path.lexists(path) and isinstance(_parse_file(path, identity.cluster_id), Problem):
            # Unlike a copy, this also works for a file that cannot be read.
            os.rename(path, f"{path}.damaged-{uuid.uuid4().hex[:12]}")


def repair_identity(root: str, cluster_id: str) -> None:
    """Replace a damaged or missing ``store.json`` if possible. A full store must still be able to prune."""
    with contextlib.suppress(DsmError, OSError):
        identity = read_identity(root, cluster_id)
        if isinstance(identity, RebuiltIdentity):
            write_identity(root, identity)


def _parse_file(path: str, cluster_id: str) -> StoreIdentity | Problem:
    try:
        return parse_identity(read_bytes(path), cluster_id)
    except FileNotFoundError:
        return Problem("UNREADABLE", "it is missing")
    except Unreadable as error:
        return Problem("UNREADABLE", error.message.rstrip("."))
    except InvalidDocumentError as error:
        return error.problems[0]


def _rebuild(root: str, cluster_id: str, trusted: str, damage: Problem) -> RebuiltIdentity | None:
    """Rebuild an identity that accounts for every valid manifest. Otherwise, a failover could miss the newest data."""
    directory = os.path.join(root, cluster_id)
    if not os.path.isdir(directory):
        return None
    failure = f"{os.path.join(directory, FILE)} is unusable ({damage.message}) and cannot be rebuilt"
    try:
        names = _list_backups(directory)
        manifests = list(_read_manifests(directory, cluster_id, names))
        trusts_manifests = any(manifest.fingerprint == trusted for manifest in manifests)
        with open_log(os.path.join(directory, "ledger.jsonl")) as log:
            identity = rebuild_identity(cluster_id, DamagedLog(log).stream_intact_events(), manifests, trusts_manifests)
    except OSError as error:
        fix = "Check the disk, and the owner of the store's files."
        raise Unreadable(f"{failure}: {error.filename}: {error.strerror}.", _UNREADABLE, fix) from None
    except InvalidDocumentError as error:
        raise Unreadable(f"{failure}: in the event log, {error.problems[0].message}.", _UNREADABLE, _UPDATE) from None

    if strangers := [manifest for manifest in manifests if not identity.has_made(manifest)]:
        newest = strangers[-1]
        message = (
            f"{failure}: the event log does not confirm that backup {newest.id}, which was made by "
            f"{newest.fingerprint[:16]}, belongs to this cluster."
        )
        adopt = build_store_command(
            "ledger", state="repaired", store=root, fingerprint=newest.fingerprint, events="false"
        )
        ways: Fix = [
            _RESTORE,
            "If the backup was copied here by mistake, move it out of the store.",
            Way("Only if all stored backups are this cluster's, rebuild the file from them", adopt, is_override=True),
        ]
        raise Unreadable(message, _UNREADABLE, ways)
    if names and not identity.generations:
        raise Unreadable(f"{failure}: no event or manifest identifies the cluster.", _UNREADABLE, _RESTORE)
    return identity if identity.generations else None


def _list_backups(directory: str) -> list[str]:
    try:
        return sorted(filter(BACKUP_ID.match, os.listdir(os.path.join(directory, "backups"))))
    except FileNotFoundError:
        return []


def _read_manifests(directory: str, cluster_id: str, names: t.Iterable[str]) -> t.Iterator[Manifest]:
    for name in names:
        with contextlib.suppress(FileNotFoundError, Unreadable, InvalidDocumentError):
            data = read_bytes(os.path.join(directory, "backups", name, "manifest.json"))
            yield parse_manifest(data, cluster_id=cluster_id, backup_id=name)
