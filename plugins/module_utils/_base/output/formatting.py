# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats recorded values. Missing or wrongly typed values become ``unknown`` instead of raising. No side effects."""

from __future__ import annotations

import math
import re
import typing as t
from datetime import datetime, timezone

from ..parsers.json_documents import parse_utc_time
from .time_spans import format_duration, format_moment

UNKNOWN = "unknown"
Record = t.Mapping[str, t.Any]
#: First words that are safe to capitalise. Any other word may be a host or variable name.
_ORDINARY_BEGINNING = re.compile(
    r"(after|all|an?|backup delivery|backups|canary|cannot|check|clients|could|each|every|from|if|its?|no|nothing"
    r"|one|only|production|pruning|retention|some|that|the|there|this|too|without)\s"
)


def coerce_record(value: t.Any) -> Record:
    """Return the value if it is a dictionary, otherwise an empty dictionary."""
    return value if isinstance(value, dict) else {}


def coerce_records(value: t.Any) -> list[Record]:
    """Return the objects in a list."""
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


def coerce_text(value: t.Any, otherwise: str = "") -> str:
    """Return a string or number as a string, or ``otherwise`` for blank strings and other types."""
    if isinstance(value, str):
        return value if value.strip() else otherwise
    return str(value) if coerce_number(value) is not None else otherwise


def coerce_texts(value: t.Any) -> list[str]:
    """Return the non-blank strings and numbers in a list, as strings."""
    return [item for item in map(coerce_text, value) if item] if isinstance(value, list) else []


def coerce_number(value: t.Any) -> float | None:
    """Return a finite number, or None."""
    if isinstance(value, bool) or not isinstance(value, (int, float)) or not math.isfinite(value):
        return None
    return value


def parse_timestamp(value: t.Any) -> float | None:
    """Return a UTC time in seconds since the epoch, or None."""
    try:
        return parse_utc_time(value)
    except (TypeError, ValueError):
        return None


def format_seconds(value: t.Any) -> str:
    """Format a duration with at most two units: ``52 min``, ``1 h 5 min``, ``3 days``."""
    seconds = coerce_number(value)
    if seconds is None:
        return UNKNOWN
    if seconds < 0:
        return f"-{format_seconds(abs(seconds))}"
    return format_duration(seconds)


def format_duration_range(low: float, high: float) -> str:
    """Format a range of durations."""
    return " to ".join(dict.fromkeys((format_seconds(low), format_seconds(high))))


def format_time(value: t.Any, clock: bool = True) -> str:
    """Format a time as ``22 Dec 2026, 02:05 UTC``. An invalid time is shown unchanged."""
    seconds = parse_timestamp(value)
    if seconds is None:
        return coerce_text(value, UNKNOWN)
    return format_moment(datetime.fromtimestamp(seconds, timezone.utc), clock)


def format_size(value: t.Any) -> str:
    """Format a number of bytes as ``812 MB``."""
    amount = coerce_number(value)
    if amount is None:
        return UNKNOWN
    units = ["B", "kB", "MB", "GB", "TB"]
    while abs(amount) >= 1000 and len(units) > 1:
        amount /= 1000
        del units[0]
    return f"{amount:.{int(amount < 10 and units[0] != 'B')}f} {units[0]}"


def format_count(amount: int, singular: str, many: str = "") -> str:
    """Format a number with its noun: ``1 node``, ``3 nodes``."""
    return f"{amount:,} {singular if amount == 1 else many or singular + 's'}"


def format_list(words: t.Iterable[str], conjunction: str = "and") -> str:
    """Join one or more words: ``a, b and c``."""
    *others, last = words
    return f"{', '.join(others)} {conjunction} {last}" if others else last


def format_sentence(message: str) -> str:
    """End a message with a full stop, and capitalise it unless its first word could be a name."""
    if _ORDINARY_BEGINNING.match(message):
        message = message[0].upper() + message[1:]
    return message if message.endswith((".", "?", "!")) else f"{message}."
