# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and validates the times that an operator enters. No side effects."""

from __future__ import annotations

import datetime
import re

from ..problems import Problem, Problems

_TIME = re.compile(r"^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(?:(:\d\d)(?:\.(\d+))?)?\s*([Zz]|[+-]\d\d:?\d\d)$")
#: The time format shown in messages. A real example, if pasted, would be valid and select the wrong backups.
TIME_FORM = "YYYY-MM-DDTHH:MM:SSZ"


def check_rotation_time(rotated_at: str) -> list[Problem]:
    """Return the reasons to refuse an invalid ``dsm_master_key_rotated_at``."""
    if not rotated_at or parse_zoned_time(rotated_at) is not None:
        return []
    return Problems.of(
        "ROTATION_TIME_INVALID",
        f"dsm_master_key_rotated_at is '{rotated_at}', which is not a valid time with a time zone",
        f"specify the time in UTC, ending in Z: {TIME_FORM}",
    )


def parse_zoned_time(text: str) -> datetime.datetime | None:
    """Convert a time with ``Z`` or an offset to UTC. Return None for anything else, rather than assume a time zone."""
    match = _TIME.match(text.strip())
    if match is None:
        return None
    day, minute, seconds, fraction, zone = match.groups(default="")
    # Before Python 3.11, fromisoformat() accepts no "Z", no offset without a colon, and only 3 or 6 decimals.
    offset = "+00:00" if zone in "Zz" else f"{zone[:3]}:{zone[-2:]}"
    exact_seconds = f"{seconds or ':00'}.{fraction:0<6.6}"
    try:
        moment = datetime.datetime.fromisoformat(f"{day}T{minute}{exact_seconds}{offset}")
        return moment.astimezone(datetime.timezone.utc)
    except (ValueError, OverflowError):
        return None
