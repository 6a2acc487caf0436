# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a duration as people write it: a number of seconds, or ``30d``, ``2h``, ``1h30m``. No other code does. Pure."""

from __future__ import annotations

import math
import re
import typing as t

from ..reasons import Reason

MINUTE, HOUR, DAY, WEEK = 60, 3600, 86400, 604800
#: The spellings of each unit, the longest unit first. Months and years have no fixed length, and ``M`` may be either.
_UNITS = {WEEK: "w|weeks?", DAY: "d|days?", HOUR: "h|hours?", MINUTE: "m|min|minutes?", 1: "s|sec|seconds?"}
_WITH_UNITS = "".join(rf"(?:([0-9]+(?:\.[0-9]+)?) *(?:{spellings}) *)?" for spellings in _UNITS.values())
#: Text that a message may quote. Anything else may be a secret in the wrong line.
_QUOTABLE = r"[-+0-9.,: ]{1,12}(?:[A-Za-z]{1,7}[0-9., ]{0,4}){0,2}"
_REMEDY = (
    "specify a number of seconds, or a number followed by a lower-case unit: s, m (minutes), h, d or w, as in 90m "
    "or 30d"
)


def parse_duration(value: t.Any) -> int | float | None:
    """Return a duration in seconds, or None if it is unclear. ``false`` is 0, which switches limits off."""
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
    """Return the seconds in a text that has each unit at most once, the longest first. NaN for any other text."""
    amounts = re.fullmatch(_WITH_UNITS, text)
    if not text or not amounts:
        return math.nan
    total = sum(float(amount) * length for amount, length in zip(amounts.groups("0"), _UNITS))
    return round(total, 6)  # 1.1h is a whole number of seconds


def is_invalid_duration(value: t.Any) -> bool:
    """Return whether a value is set, but is no duration."""
    is_blank = value is None or (isinstance(value, str) and not value.strip())
    return not is_blank and parse_duration(value) is None


def build_duration_refusal(name: str, value: t.Any) -> Reason:
    """Return why the unclear value of a variable or an option is refused."""
    text = str(value).strip()
    if re.fullmatch(r"[0-9.]+ *M", text):
        predicate = f"is {text}, which may mean minutes or months"
    elif re.fullmatch(r"(?i)[0-9.]+ *(mo|months?|y|years?)", text):
        predicate = f"is {text}, but months and years have no fixed length"
    elif re.fullmatch(_QUOTABLE, text):
        predicate = f"is {text}, which is not a duration"
    else:
        predicate = "is not a duration"
    return Reason("VARIABLE_TYPE", f"{name} {predicate}", _REMEDY)
