# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses untrusted JSON documents and UTC times strictly, and computes checksums. No side effects.

Files in a backup store may be truncated, foreign, edited or newer than this code. A value that is not fully understood
is always reported as a :class:`Problem`, never replaced by a default (safety rule "unknown is failed").
"""

from __future__ import annotations

import datetime
import functools
import hashlib
import json
import math
import re
from typing import Any, Iterable, Mapping

from ..problems import Problem

UTC_FORMAT = re.compile(r"^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2}):(\d{2})(?:\.(\d{1,6}))?(?:Z|\+00:00)\Z", re.ASCII)
SHA256 = re.compile(r"^[0-9a-f]{64}\Z", re.ASCII)
_CANONICAL = json.JSONEncoder(sort_keys=True, separators=(",", ":"), ensure_ascii=True, allow_nan=False)


def serialise_problems(problems: Iterable[Problem]) -> list[dict[str, str]]:
    """Return only the code and message of each problem, as manifests and the results about backups record them."""
    return [{"code": problem.code, "message": problem.message} for problem in problems]


class InvalidDocumentError(ValueError):
    """A document is invalid. ``problems`` lists all the reasons."""

    def __init__(self, problems: Iterable[Problem]) -> None:
        self.problems: list[Problem] = list(problems)
        super().__init__("; ".join(problem.message for problem in self.problems))


def format_utc_time(seconds: float) -> str:
    """Format seconds since the epoch as ``2026-11-22T00:53:00Z``, rounded down.

    Times outside the years 1 to 9999, which come from broken clocks, are clamped to the nearest valid time.
    """
    bounded = min(max(seconds, -62135596800), 253402300799)
    moment = datetime.datetime.fromtimestamp(int(bounded // 1), tz=datetime.timezone.utc)
    # strftime omits the leading zeros of a year.
    return f"{moment.replace(tzinfo=None).isoformat()}Z"


@functools.lru_cache(maxsize=65536)
def parse_utc_time(text: str) -> float:
    """Parse a UTC time, with optional fractional seconds. Raises ValueError for other time zones and formats."""
    match = UTC_FORMAT.match(text)
    if not match:
        raise ValueError(f"{text!r} is not a UTC time like 2026-11-22T00:53:00Z")
    year, month, day, hour, minute, second = map(int, match.groups()[:6])
    moment = datetime.datetime(year, month, day, hour, minute, second, tzinfo=datetime.timezone.utc)
    fraction = float(f"0.{match.group(7)}") if match.group(7) else 0.0
    return moment.timestamp() + fraction


def encode_canonical_json(value: Any) -> bytes:
    """Encode a JSON value for hashing: with sorted keys, without spaces, in ASCII."""
    return _CANONICAL.encode(value).encode("ascii")


def hash_json(value: Any) -> str:
    """Return the SHA-256 (hex) of a JSON value in its canonical form."""
    return hashlib.sha256(encode_canonical_json(value)).hexdigest()


def _require_unique_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) != len(pairs):
        twice = next(key for index, (key, _value) in enumerate(pairs) if key in dict(pairs[:index]))
        raise ValueError(f"key {twice!r} appears twice")
    return result


def _refuse_constant(text: str) -> Any:
    raise ValueError(f"{text} is not a number")


def _parse_finite_float(text: str) -> float:
    """Reject numbers such as 1e999. Python reads them as infinity, which cannot be written as JSON for hashing."""
    value = float(text)
    if not math.isfinite(value):
        raise ValueError(f"the number {text} is too large")
    return value


_DECODER = json.JSONDecoder(
    object_pairs_hook=_require_unique_keys, parse_float=_parse_finite_float, parse_constant=_refuse_constant
)


def parse_json_object(data: bytes, what: str) -> dict[str, Any]:
    """Parse a UTF-8 JSON object.

    Raises :class:`InvalidDocumentError` for invalid JSON, duplicate keys, infinite numbers or a value that is not an
    object.
    """
    if not data.strip():
        raise InvalidDocumentError([Problem("EMPTY", f"{what} is empty")])
    try:
        value = _DECODER.decode(data.decode("utf-8"))
    except (UnicodeDecodeError, ValueError, RecursionError) as error:
        raise InvalidDocumentError([Problem("UNREADABLE", f"{what} is not valid JSON ({error})")]) from None
    if not isinstance(value, dict):
        raise InvalidDocumentError([Problem("UNREADABLE", f"{what} is not a JSON object")])
    return value


def encode_with_checksum(value: Mapping[str, Any]) -> bytes:
    """Encode a document as readable JSON with a checksum of its other values."""
    whole = {**value, "checksum": hash_json(value)}
    return (json.dumps(whole, indent=1, sort_keys=True, ensure_ascii=True, allow_nan=False) + "\n").encode("ascii")
