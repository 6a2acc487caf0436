# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats times and durations for messages. No side effects."""

from __future__ import annotations

from datetime import datetime

_DAY = 86400


def format_duration(seconds: float) -> str:
    """Format a duration with at most two units: ``52 min``, ``1 h 5 min``, ``1 day 3 h``, ``20 days``."""
    if 0 < seconds < 1:
        return "less than 1 s"
    if seconds >= 10 * _DAY:
        return f"{round(seconds / _DAY)} days"
    minutes, rest = divmod(int(seconds + (30 if seconds >= 570 else 0.5)), 60)
    hours, minutes = divmod(minutes, 60)
    days, hours = divmod(hours, 24)
    if hours or days or minutes >= 10:
        rest = 0
    parts = [(days, "day" if days == 1 else "days"), (hours, "h"), (0 if days else minutes, "min"), (rest, "s")]
    return " ".join(f"{amount} {unit}" for amount, unit in parts if amount) or "0 s"


def format_moment(moment: datetime, clock: bool = True) -> str:
    """Format a time in UTC, as in ``22 Dec 2026, 02:05 UTC``."""
    # Unlike %b, ctime() is English in every locale.
    day = f"{moment.day} {moment.ctime().split()[1]} {moment.year}"
    return f"{day}, {moment:%H:%M} UTC" if clock else day
