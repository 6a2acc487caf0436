# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""A published backup's manifest: what was stored, its origin, and which nodes may decrypt it. No side effects.

Writing the manifest is what publishes a backup (safety rule "manifest last"). The manifest contains its own checksum,
the SHA-256 of every file, the cluster's identity, and ``sealed_for``: the nodes whose sealed copies of the cluster
master key were in the database when the snapshot started.
"""

from __future__ import annotations

import functools
import re
from dataclasses import dataclass, field
from typing import Any, Mapping

from ..._base.parsers.json_documents import serialise_problems
from ..._base.problems import Problem
from ..document_formats import (
    COUNT,
    HASH,
    SCHEMA,
    TIME,
    DocumentFormat,
    ValueRule,
    build_choice_rule,
    require_conditions,
)
from .file_list import FileList
from .manifest_entries import FileEntry, SealedKeyCopy

BACKUP_ID = re.compile(r"^(\d{8})-(\d{8}T\d{6}Z)\Z", re.ASCII)
CLUSTER_ID = re.compile(r"^[0-9a-f]{16}\Z", re.ASCII)
#: Stands for the hash of the preceding event if there is none, or it is unknown
NO_HASH = "0" * 64
ID = ValueRule(str, BACKUP_ID.match, "an ID like 00000007-20261122T005300Z")
_NAME = r"(?!\.\.?(?:/|\Z))[^/\x00-\x1f\x7f\ud800-\udfff]+"
_SAFE_PATH = re.compile(rf"{_NAME}(?:/{_NAME})*\Z")
#: Why a path is not safe, unless the reason is an empty name or a name that consists of dots
_BAD_PATHS = (
    (re.compile(r"[\ud800-\udfff]"), "is not valid UTF-8"),
    (re.compile(r"^\Z|^/|/\Z"), "is not a relative path to a file"),
    (re.compile(r"[\x00-\x1f\x7f]"), "contains control characters"),
)
_PATH = ValueRule(str, _SAFE_PATH.match, "a printable path inside the backup", "BAD_NAME")
_SECONDS = ValueRule(int, lambda number: abs(number) < 1 << 64, "a time of at most 64 bits")
_FORM = {
    "cluster_id": ValueRule(str, CLUSTER_ID.match, "16 hex digits"),
    "fingerprint": HASH,
    "generation": ValueRule(int, lambda number: number > 0, "1 or more"),
    "id": ID,
    "sequence": int,
    "published_at": TIME,
    "run_id": str,
    "version": str,
    "members": [{"name": str, "addresses": [str], "host_id": str}],
    "snapshot_started": (TIME, None),
    "snapshot_source": build_choice_rule("observed", "attested", "unknown"),
    "sealed_for": [{"node": str, "platform_id": str, "version": str, "joined_at": (TIME, None), "member": bool}],
    "provenance": build_choice_rule("by_source", "by_template", "proved_by_restore"),
    "structure": str,
    "source": {"host": str, "path": str, "layout": str, "key": str, "hash": str, "clock_skew": (_SECONDS, None)},
    "files": [{"path": _PATH, "size": COUNT, "mtime": _SECONDS, "sha256": HASH}],
    "bytes": int,
    "digest": str,
    "accepted": [str],
    "ledger": {"sequence": int, "hash": HASH},
}
# Only suspect backups have these keys. Older releases treat such a backup as failed, so they do not rely on it.
_OPTIONAL = {"suspect": [{"code": str, "message": str}], "begins": str}
_DOCUMENT = DocumentFormat("kmsops.fortanix_dsm/backup", _FORM, _OPTIONAL)


#: Thousands of manifests list the same few sealed copies, so share the objects.
_share_sealed_copy = functools.lru_cache(maxsize=256)(SealedKeyCopy)


@dataclass
class Manifest:
    """The contents of ``manifest.json``. Times are UTC strings, sizes are in bytes and hashes are lower-case hex."""

    cluster_id: str
    fingerprint: str
    generation: int
    id: str
    sequence: int
    published_at: str
    run_id: str
    version: str
    members: tuple[Mapping[str, Any], ...]
    snapshot_started: str | None
    snapshot_source: str
    sealed_for: tuple[SealedKeyCopy, ...]
    provenance: str
    structure: str
    source: Mapping[str, Any]
    files: FileList
    accepted: tuple[str, ...] = ()
    ledger: Mapping[str, Any] = field(default_factory=lambda: {"sequence": 0, "hash": NO_HASH})
    #: How it differed from the backups before it when it arrived.
    suspect: tuple[Problem, ...] = ()
    #: The first bytes of a suspect file, in hexadecimal.
    begins: str = ""
    #: Checksum of the document that was read; '' for a new manifest.
    checksum: str = field(default="", compare=False)

    def __post_init__(self) -> None:
        self.bytes = self.files.bytes
        self.digest = self.files.digest
        self.content = self.files.content
        #: Old releases published checksum files and signatures as backups of their own.
        self.is_backup = self.files.core_count > 0

    @property
    def archive(self) -> FileEntry | None:
        """The backup's only file, or None if it is not a single-file backup."""
        return self.files[0] if len(self.files) == 1 and "/" not in self.files[0].path else None

    def as_dict(self) -> dict[str, Any]:
        """Return the document without its checksum, in the form used for hashing and for playbooks."""
        value = {name: getattr(self, name) for name in _FORM}
        value.update(sealed_for=[dict(vars(sealed)) for sealed in self.sealed_for], files=self.files.list_rows())
        if self.suspect:
            value["suspect"] = serialise_problems(self.suspect)
        if self.begins:
            value["begins"] = self.begins
        return dict(value, schema=SCHEMA, kind=_DOCUMENT.kind, members=list(self.members), accepted=list(self.accepted))


def check_relative_path(path: str) -> str | None:
    """Return the reason why ``path`` is not a safe relative path, or None."""
    if _SAFE_PATH.match(path):
        return None
    return next((why for pattern, why in _BAD_PATHS if pattern.search(path)), "points outside its directory")


def dump_manifest(manifest: Manifest) -> bytes:
    """Serialise a manifest for ``manifest.json``."""
    return _DOCUMENT.dump(manifest.as_dict())


def parse_manifest(data: bytes, *, cluster_id: str, backup_id: str) -> Manifest:
    """Parse a manifest. ``cluster_id`` and ``backup_id`` identify where it was found.

    Raises :class:`InvalidDocumentError`.
    """
    what = f"manifest of {backup_id}"
    value, checksum = _DOCUMENT.parse(data, what, cluster_id=cluster_id, id=backup_id)
    totals = value.pop("bytes"), value.pop("digest")
    value["files"] = files = FileList(value["files"])
    value["sealed_for"] = tuple(_share_sealed_copy(**item) for item in value["sealed_for"])
    value.update(members=tuple(value["members"]), accepted=tuple(value["accepted"]))
    value["suspect"] = tuple(Problem(item["code"], item["message"]) for item in value.get("suspect", ()))
    found = Manifest(checksum=checksum, **value)
    dated = found.snapshot_source != "unknown"
    require_conditions(
        what,
        (files, "EMPTY", "it does not list any files"),
        (not files.has_repeated_path, "INCONSISTENT", "a file is listed twice"),
        (
            totals == (found.bytes, found.digest),
            "INCONSISTENT",
            "its 'bytes' or 'digest' field does not match the files",
        ),
        (int(found.id[:8]) == found.sequence, "INCONSISTENT", "its 'id' and 'sequence' fields do not match"),
        (dated == bool(found.snapshot_started), "INCONSISTENT", "snapshot_started contradicts snapshot_source"),
    )
    return found
