# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The only parser for durations: a number of seconds, or a string such as ``30d`` or ``1h30m``. No side effects."""

from __future__ import annotations

import math
import re
import typing as t

from ..problems import Problem

MINUTE, HOUR, DAY, WEEK = 60, 3600, 86400, 604800
#: Spellings of each unit, longest unit first. Months and years have no fixed length, and ``M`` is ambiguous.
_UNITS = {WEEK: "w|weeks?", DAY: "d|days?", HOUR: "h|hours?", MINUTE: "m|min|minutes?", 1: "s|sec|seconds?"}
_WITH_UNITS = "".join(rf"(?:([0-9]+(?:\.[0-9]+)?) *(?:{spellings}) *)?" for spellings in _UNITS.values())
#: Text that is safe to quote in a message. Anything else may be a misplaced secret.
_QUOTABLE = r"[-+0-9.,: ]{1,12}(?:[A-Za-z]{1,7}[0-9., ]{0,4}){0,2}"
_REMEDY = "specify a number followed by a lower-case unit: s, min, h, d or w, as in 90min or 30d"


def parse_duration(value: t.Any) -> int | float | None:
    """Return a duration in seconds, or None if it is invalid or ambiguous. ``false`` is 0, which disables limits."""
    if isinstance(value, bool):
        return None if value else 0
    if not isinstance(value, (str, int, float)):
        return None
    try:
        total = float(value)
    except ValueError:
        total = _parse_with_units(str(value).strip())
    if not math.isfinite(total):
        return None
    return int(total) if total.is_integer() else total


def _parse_with_units(text: str) -> float:
    """Convert a string with units to seconds. Return NaN unless each unit appears at most once, longest first."""
    amounts = re.fullmatch(_WITH_UNITS, text)
    if not text or not amounts:
        return math.nan
    total = sum(float(amount) * length for amount, length in zip(amounts.groups("0"), _UNITS))
    return round(total, 6)  # 1.1h is a whole number of seconds


def is_invalid_duration(value: t.Any) -> bool:
    """Return whether a value is set but is not a valid duration."""
    is_blank = value is None or (isinstance(value, str) and not value.strip())
    return not is_blank and parse_duration(value) is None


def build_duration_refusal(name: str, value: t.Any) -> Problem:
    """Return the reason for refusing an invalid or ambiguous duration in a variable or option."""
    text = str(value).strip()
    if re.fullmatch(r"[0-9.]+ *M", text):
        predicate = f"is {text}, which may mean minutes or months"
    elif re.fullmatch(r"(?i)[0-9.]+ *(mo|months?|y|years?)", text):
        predicate = f"is {text}, but months and years have no fixed length"
    elif re.fullmatch(_QUOTABLE, text):
        predicate = f"is {text}, which is not a duration"
    else:
        predicate = "is not a duration"
    return Problem("VARIABLE_TYPE", f"{name} {predicate}", _REMEDY)
