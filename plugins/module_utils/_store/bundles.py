# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Stores the bundles that a recovery needs besides the data: escrowed configuration, and secrets for non-SGX sites.

``config/<id>/`` and ``secrets/<id>/`` each contain a file encrypted for its recipients, and ``part.json``, which is
written last. A generation's newest bundle applies to all backups in that generation.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import time
import typing as t
from dataclasses import asdict, dataclass

from .._base.errors import DsmError, Refused, Unreadable
from .._base.filesystem.disk import make_directory, read_bytes, write_to_store
from .._base.parsers.json_documents import InvalidDocumentError, format_utc_time
from .._base.problems import Problem
from . import bundle_rules, store_identity
from .backups.manifest import ID
from .document_formats import COUNT, HASH, TIME, DocumentFormat
from .lock_queue import IfLocked, lock_in_turn
from .store import ClusterStore, list_directory

PARTS = ("config", "secrets")
LARGEST = bundle_rules.LARGEST
FILE = "bundle.cms"
_ORIGIN = {"cluster_id": str, "fingerprint": str, "stored_at": TIME, "run_id": str}
_DOCUMENT = DocumentFormat(
    "kmsops.fortanix_dsm/part", {**_ORIGIN, "part": str, "id": ID, "bytes": COUNT, "sha256": HASH}
)


@dataclass(frozen=True)
class Bundle:
    """One stored bundle. ``bytes`` and ``sha256`` refer to the encrypted file."""

    cluster_id: str
    part: str
    id: str
    fingerprint: str
    stored_at: str
    run_id: str
    bytes: int
    sha256: str


def parse_bundle(data: bytes, *, cluster_id: str, part: str, bundle_id: str) -> Bundle:
    """Parse ``part.json``. Raises :class:`InvalidDocumentError`."""
    return Bundle(**_DOCUMENT.parse(data, f"{part} {bundle_id}", cluster_id=cluster_id, part=part, id=bundle_id)[0])


def list_bundles(store: ClusterStore, part: str) -> list[Bundle]:
    """Return the bundles with a valid ``part.json``, oldest first."""
    found = []
    for name in list_directory(store.path, part):
        with contextlib.suppress(FileNotFoundError, InvalidDocumentError, DsmError):
            data = read_bytes(os.path.join(store.path, part, name, "part.json"))
            found.append(parse_bundle(data, cluster_id=store.identity.cluster_id, part=part, bundle_id=name))
    return found


def read_bundle_states(store: ClusterStore) -> dict[str, dict[str, str]]:
    """Verify the newest bundles, and return each part's state (``ok``, ``missing`` or ``failed``) per generation."""
    newest = {(bundle.fingerprint, part): bundle for part in PARTS for bundle in list_bundles(store, part)}
    generations = [generation.fingerprint for generation in store.identity.generations]
    return {
        fingerprint: {part: _read_bundle_state(store, newest.get((fingerprint, part))) for part in PARTS}
        for fingerprint in generations
    }


def check_required_bundles(parts: t.Mapping[str, str], required: t.Sequence[str]) -> list[Problem]:
    """Return a problem for each required part that is missing or damaged."""
    lacking = (part for part in required if parts.get(part) != "ok")
    return [Problem("INCOMPLETE", f"part {part} is {parts.get(part, 'missing')}") for part in lacking]


def _read_bundle_state(store: ClusterStore, bundle: Bundle | None) -> str:
    if bundle is None:
        return "missing"
    try:
        data = read_bytes(os.path.join(store.path, bundle.part, bundle.id, FILE))
    except (FileNotFoundError, DsmError) as error:
        return "failed" if isinstance(error, DsmError) else "missing"
    return "ok" if hashlib.sha256(data).hexdigest() == bundle.sha256 else "failed"


def select_bundles_to_copy(
    store: ClusterStore, part: str, listed: t.Iterable[str], *, only_repair: bool
) -> frozenset[str]:
    """Return the bundles to copy from another site: damaged ones and, unless ``only_repair`` is set, missing ones."""
    lacking = frozenset(listed) - {
        bundle.id for bundle in list_bundles(store, part) if _read_bundle_state(store, bundle) == "ok"
    }
    return lacking.intersection(list_directory(store.path, part)) if only_repair else lacking


def write_bundle(store: ClusterStore, bundle: Bundle, data: bytes) -> None:
    """Store a bundle under its ID. Raises :class:`Unreadable` (CORRUPT)."""
    if len(data) != bundle.bytes or hashlib.sha256(data).hexdigest() != bundle.sha256:
        raise Unreadable(
            f"Bundle {bundle.part} {bundle.id} in the other store has changed since it was stored.",
            "CORRUPT",
            "Recreate the bundle and store it with the backup_part module.",
        )
    directory = os.path.join(store.path, bundle.part, bundle.id)
    make_directory(os.path.dirname(directory))
    make_directory(directory)
    write_to_store(os.path.join(directory, FILE), data)
    write_to_store(os.path.join(directory, "part.json"), _DOCUMENT.dump(asdict(bundle)))


def store_bundle_file(
    store: ClusterStore,
    part: str,
    source: str,
    fingerprint: str,
    run_id: str,
    write: bool,
    *,
    if_locked: IfLocked = "refuse",
) -> tuple[Bundle | None, Bundle]:
    """Store a bundle unless it matches its generation's newest bundle. Return the newest bundle before and after.

    Raises :class:`Refused` (SOURCE_UNREADABLE, SOURCE_EMPTY, TOO_LARGE, NOT_ENCRYPTED, UNKNOWN_GENERATION, LOCKED).
    """
    data = _read_encrypted_bundle(source)
    if store.identity.generation_of(fingerprint) is None:
        raise Refused(
            f"The store has no generation {fingerprint[:16]} of cluster {store.identity.cluster_id}.",
            "UNKNOWN_GENERATION",
            "Use the fingerprint from cluster_info, or omit it to use the newest generation.",
        )
    sha256 = hashlib.sha256(data).hexdigest()
    before = {bundle.fingerprint: bundle for bundle in list_bundles(store, part)}.get(fingerprint)
    if before is not None and before.sha256 == sha256 and _read_bundle_state(store, before) == "ok":
        return before, before
    with lock_in_turn(store, part, if_locked, write) if write else contextlib.nullcontext():
        now = time.time()
        name = store_identity.build_next_id(list_directory(store.path, part), int(now))
        cluster_id = store.identity.cluster_id
        bundle = Bundle(cluster_id, part, name, fingerprint, format_utc_time(now), run_id, len(data), sha256)
        if write:
            try:
                write_bundle(store, bundle, data)
            except DsmError:
                shutil.rmtree(os.path.join(store.path, part, name), ignore_errors=True)
                raise
    return before, bundle


def _read_encrypted_bundle(source: str) -> bytes:
    """Return the bytes of an encrypted bundle."""
    try:
        if os.stat(source).st_size > LARGEST:
            raise Refused(
                f"{source} is too large for a bundle.", "TOO_LARGE", f"The size limit for a bundle is {LARGEST} bytes."
            )
        with open(source, "rb") as file:
            data = file.read(LARGEST + 1)
    except OSError as error:
        raise Refused(
            f"{source} cannot be read: {error.strerror}.",
            "SOURCE_UNREADABLE",
            "Specify a file on the backup store host.",
        ) from None
    if not data:
        raise Refused(f"{source} is empty.", "SOURCE_EMPTY", "Recreate the bundle.")
    if not bundle_rules.is_encrypted(data[:4096]):
        raise Refused(
            f"{source} was not stored because it is not encrypted.",
            "NOT_ENCRYPTED",
            "Encrypt it: openssl cms -encrypt -binary -aes256 -outform PEM -in FILE -out BUNDLE RECIPIENT.pem (one "
            "certificate file per recipient).",
        )
    return data
