# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Defines the canary's format and how it proves that a restore worked. No side effects.

A canary consists of three keys, which encrypt, authenticate and sign a short text containing a sequence number and a
time. These known answers are written to the first key's ``custom_metadata`` in a single request. After a restore, the
decrypted text shows the age of the restored data, regardless of file dates.

Key rotation passes a key's name and most of its metadata to a new key, so the metadata also records the IDs of the keys
that produced the known answers.
"""

from __future__ import annotations

import base64
import hashlib
from datetime import datetime
from typing import Any, Mapping, NamedTuple

from .._base.parsers.entered_times import parse_zoned_time

SCHEMA = "1"
PREFIX = "kmsops-canary-"
#: Fields of the known answers.
ANSWERS = ("cipher", "iv", "tag", "mac", "signature")
_FIELDS = ("schema", "sequence", "written_at", *ANSWERS)
#: Kinds of keys: name suffix, and the API request that creates the key.
KEYS: dict[str, tuple[str, dict[str, Any]]] = {
    "cipher": ("", {"obj_type": "AES", "key_size": 256, "key_ops": ["ENCRYPT", "DECRYPT", "APPMANAGEABLE"]}),
    "mac": ("-mac", {"obj_type": "HMAC", "key_size": 256, "key_ops": ["MACGENERATE", "MACVERIFY", "APPMANAGEABLE"]}),
    "signature": (
        "-sign",
        {"obj_type": "EC", "elliptic_curve": "NistP256", "key_ops": ["SIGN", "VERIFY", "APPMANAGEABLE"]},
    ),
}


class CanaryError(ValueError):
    """The marker in the cluster is incomplete, or was not written by this collection."""


class CanaryMarker(NamedTuple):
    """The known answers in base64, as the API returns them, with their sequence number (from 1) and time (UTC)."""

    sequence: int
    written_at: str
    cipher: str
    iv: str
    tag: str
    mac: str
    signature: str
    #: Name of the canary, to find it after its keys were renamed.
    name: str = ""
    #: Ids of the keys that created the known answers, in the order of :data:`KEYS`. Old canaries do not have them.
    keys: str = ""

    def as_metadata(self) -> dict[str, str]:
        """Return the marker as ``custom_metadata``, whose values are strings."""
        texts = {PREFIX + key: str(value) for key, value in self._asdict().items() if value}
        return {PREFIX + "schema": SCHEMA, **texts}

    def merge_into_metadata(self, metadata: Mapping[str, str] | None) -> dict[str, str]:
        """Return ``custom_metadata`` with this marker replacing any older marker. Other entries are kept."""
        others = {key: value for key, value in (metadata or {}).items() if not key.startswith(PREFIX)}
        return {**others, **self.as_metadata()}

    @property
    def made_with(self) -> dict[str, str]:
        """The IDs of the keys that produced the known answers, where known, keyed by kind."""
        return dict(zip(KEYS, self.keys.split()))

    @property
    def writing(self) -> str:
        """A short ID for this version of the canary. It is unique because every encryption uses a new IV."""
        return hashlib.sha256(" ".join(map(str, self)).encode()).hexdigest()[:16]


def build_canary_plaintext(name: str, sequence: int, written_at: str) -> str:
    """Return the text that is encrypted, authenticated and signed, in base64 for the API."""
    return base64.b64encode(f"kmsops canary {name} {sequence} {written_at}".encode()).decode()


def read_canary_marker(metadata: Mapping[str, Any] | None) -> CanaryMarker | None:
    """Return the marker in ``custom_metadata``, or ``None`` if there is none. Raises :class:`CanaryError`."""
    ours = {key[len(PREFIX) :]: value for key, value in (metadata or {}).items() if key.startswith(PREFIX)}
    if not ours:
        return None
    if ours.get("schema") != SCHEMA:
        raise CanaryError(f"its schema is {ours.get('schema')!r}; this release supports {SCHEMA!r}")
    missing = sorted(set(_FIELDS) - set(ours))
    if missing:
        raise CanaryError(f"it is missing {', '.join(missing)}")
    try:
        sequence = int(str(ours["sequence"]))
        parse_iso_time(str(ours["written_at"]))
    except ValueError as error:
        raise CanaryError(f"its sequence or time cannot be read: {error}") from error
    return CanaryMarker(sequence, *(str(ours.get(field, "")) for field in CanaryMarker._fields[1:]))


def parse_iso_time(text: str) -> datetime:
    """Parse a time such as ``2026-11-22T01:02:03Z``. Raises ``ValueError`` if it has no time zone."""
    moment = parse_zoned_time(text)
    if moment is None:
        raise ValueError(f"{text!r} is not a time with a time zone; specify UTC with a trailing Z")
    return moment


def compute_recovery_point(written_at: str, reference: str) -> float:
    """Return the age of the restored canary at ``reference`` (the disaster) in seconds; negative if it is newer."""
    return round((parse_iso_time(reference) - parse_iso_time(written_at)).total_seconds(), 3)


def list_failed_proofs(proofs: Mapping[str, bool]) -> list[str]:
    """Return the names of the failed proofs."""
    return [name for name, held in proofs.items() if not held]
