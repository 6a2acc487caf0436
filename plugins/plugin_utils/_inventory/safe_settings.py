# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Proposes settings for the scheduled jobs, and checks the RPO target against the schedule. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.output.formatting import format_seconds
from ...module_utils._base.parsers import durations
from ...module_utils._base.settings.variables import THREE_DAYS
from .._settings.schedule_targets import choose_target_hours, measure_backup_interval

TARGET, HISTORY = "dsm_target_data_loss", "dsm_keep_history"
#: The schedule that ``discover`` proposes where DSM makes no backups yet
HOURLY = "10 * * * *"
_HISTORY_COUNTS = "{daily: 14, weekly: 8, monthly: 12}"
_HEADING = "# Settings for the scheduled jobs. Those that delete backups are commented out; uncomment them to opt in."
#: A target that exceeds the schedule's target by more than this factor was probably chosen for another schedule.
_FAR_ABOVE = 3


class _Proposal(t.NamedTuple):
    """A setting for a new inventory. It is written commented out unless ``is_harmless`` is true."""

    name: str
    value: str
    effect: str
    is_harmless: bool = False


def format_safe_settings(schedule: object, set_already: t.Container[str], service_name: str = "") -> list[str]:
    """Return the lines for a new inventory."""
    proposals = [
        _propose_target(schedule),
        _Proposal(HISTORY, _HISTORY_COUNTS, "backups to keep when others expire; deletes nothing", is_harmless=True),
        _propose_report_directory(service_name),
        _Proposal("dsm_max_age", "30d", "prune_backups deletes older backups from the store"),
        _Proposal("dsm_source_clean_older_than", "7d", "clean_sources deletes shipped backups from the delivery host"),
    ]
    lines = [_HEADING]
    for name, value, effect, is_harmless in proposals:
        if name in set_already:
            lines.append(f"# {name}: set already")
        else:
            lines.append(f"{'' if is_harmless else '# '}{name}: {value}  # {effect}")
    return lines


def omit_unless_present(new: str, existing: str) -> str:
    """Return the new variables file, dropping the proposed settings unless the existing file already has them.

    The settings could override another file in that inventory, and a shorter history would delete backups.
    """
    has_them = f"\n{HISTORY}: " in existing and f"# {TARGET}: set already" not in existing
    return new if has_them else new.partition(f"\n{_HEADING}")[0]


def _propose_report_directory(service_name: str) -> _Proposal:
    """Propose a per-cluster directory under the user's home, so that clusters do not overwrite each other's reports."""
    is_plain = re.fullmatch(r"\w[\w.-]*", service_name)
    directory = f"~/dsm-reports/{service_name}" if is_plain else "~/dsm-reports"
    return _Proposal("dsm_report_directory", directory, "for the HTML reports", is_harmless=True)


def _propose_target(schedule: object) -> _Proposal:
    """Propose a commented-out target, because a written target would outlive a change of the schedule."""
    gap = measure_backup_interval(schedule or HOURLY)
    if gap is None:
        return _Proposal(TARGET, "UNKNOWN", "slightly longer than the backup interval")
    hours = choose_target_hours(gap)
    if hours * durations.HOUR > THREE_DAYS:
        return _Proposal(
            TARGET, f"{hours}h", "matches dsm_backup, but a failover could lose this much without confirmation"
        )
    return _Proposal(TARGET, f"{hours}h", "your RPO target; while it is unset, it follows the dsm_backup schedule")


def advise_on_target(schedule: object, given: t.Iterable[object], default: int) -> list[str]:
    """Return advice if backups are too infrequent for the RPO target, or if a written target is far too generous.

    :param given: the target's value on each host
    :param default: the target that applies if no host sets one, in seconds
    """
    gap = measure_backup_interval(schedule)
    if gap is None:
        return []
    # A target of 0 only makes a failover ask for confirmation of any loss.
    written = min(filter(None, map(durations.parse_duration, given)), default=0)
    hours = choose_target_hours(gap)
    needed = hours * durations.HOUR
    if (written or default) < gap:
        return [f"Backups are too infrequent for the RPO target. Back up more often, or set {TARGET}: {hours}h"]
    if written <= _FAR_ABOVE * needed:
        return []
    fix = "remove the variable, so that the target follows the schedule" if default == needed else f"set it to {hours}h"
    return [
        (
            f"{TARGET} lets a failover lose {format_seconds(written)} of data without confirmation, but the backup "
            f"schedule needs only {format_seconds(needed)}. Unless this is intended, {fix}."
        )
    ]


def advise_on_history(variables_of_store: t.Container[str]) -> list[str]:
    """Return advice if no backup history is configured. An empty value means that the operator has opted out."""
    if HISTORY in variables_of_store:
        return []
    return [f"To keep some backups when others expire, set {HISTORY}: {_HISTORY_COUNTS}"]
