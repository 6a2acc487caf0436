# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses the bandwidth limit, which must include a unit. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.problems import Problem

VARIABLE = "dsm_bandwidth_limit"
#: The rate that stands for an invalid value. Modules refuse it, whereas 0 would lift the limit.
INVALID = -1
#: Bytes per second. A lower limit must be a mistake, because a backup would take weeks.
LOWEST = 1000
_PREFIXES = {"": 1, "k": 10**3, "m": 10**6, "g": 10**9, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30}
#: Other tools disagree on what a bare number, ``M``, ``Mb`` and ``mbps`` mean, so only ``bit`` and ``B`` are units.
_RATE = re.compile(r"(?P<number>[0-9]{1,15}(\.[0-9]+)?) *(?P<prefix>([kKmMgG]i?)?)(?P<unit>[bB]it|B)(/s)?")
_REMEDY = "use a value such as 100Mbit/s or 12.5MB/s, or 0 for no limit"


def parse_bandwidth_limit(value: t.Any) -> int:
    """Return a limit in bytes per second: 0 means no limit, and :data:`INVALID` an invalid value."""
    rate = _parse_rate(value)
    return INVALID if rate is None or 0 < rate < LOWEST else round(rate)


def check_bandwidth_limit(value: t.Any) -> list[Problem]:
    """Return the reasons why a limit cannot be used."""
    if parse_bandwidth_limit(value) != INVALID:
        return []
    why = "is less than 1kB/s"
    if _parse_rate(value) is None:
        why = "must be a number with a unit that distinguishes bits from bytes"
    return [Problem("VARIABLE_TYPE", f"{VARIABLE} {why}", _REMEDY)]


def _parse_rate(value: t.Any) -> float | None:
    """Convert a value to bytes per second, or return None if its format is ambiguous."""
    text = "" if value is None else str(value).strip()
    if text in ("", "0"):
        return 0.0
    found = _RATE.fullmatch(text)
    if not found:
        return None
    count = float(found["number"]) * _PREFIXES[found["prefix"].lower()]
    return count if found["unit"] == "B" else count / 8
