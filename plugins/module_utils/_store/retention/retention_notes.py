# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes how far back the backup history goes and what is about to shorten it. No side effects."""

from __future__ import annotations

from ..._base.output.formatting import format_count, format_seconds, format_time
from ..._base.output.playbook_commands import build_command
from ..._base.parsers.json_documents import format_utc_time
from ..._base.problems import UNCHECKED, Problem, Way
from .large_expiry import LARGE_EXPIRY, ExpiryRecord
from .retention_policy import RetentionPlan


def describe_history(plan: RetentionPlan, now: float) -> str:
    """Describe how far back the backups go, or return "" if there are none.

    Older backups that are kept regardless of age are counted separately from the history.
    """
    sound = sorted((item for item in plan.items if item.is_sound), key=lambda item: item.times[0])
    if not sound:
        return ""
    first = next((item for item in sound if not item.holds and not item.needed), sound[-1])
    begins = first.times[0]
    line = f"The backup history goes back {format_seconds(max(0, now - begins))}, to {_format_day(begins)}"
    if older := sound.index(first):
        line += f" (plus {format_count(older, 'older backup')}, back to {_format_day(sound[0].times[0])})"
    return f"{line}."


def explain_hold(record: ExpiryRecord, second_store_group: str = "") -> list[Problem]:
    """Explain why expired backups are on hold and the two ways to end the hold. Empty if none are held."""
    if not record.held:
        return []
    store = "the second store" if second_store_group else "the store"
    delete = build_command("prune_backups", dsm_store_group=second_store_group, dsm_accept=LARGE_EXPIRY)
    message = (
        f"{store} is holding {format_count(len(record.held), 'expired backup')} until {_format_day(record.until)}, "
        "because pruning would have deleted most of the history at once"
    )
    remedy = [
        Way(
            "Check dsm_max_age, dsm_max_copies and dsm_keep_history before that date. If a setting is wrong, correct "
            "it and prune again. Timers pick up the change at the next ship_backups or replicate_backups run."
        ),
        Way("If the settings are correct, you can delete the held backups now", delete, is_override=True),
    ]
    return [Problem(LARGE_EXPIRY, message, remedy, risk=UNCHECKED)]


def _format_day(moment: float) -> str:
    return format_time(format_utc_time(moment), clock=False)
