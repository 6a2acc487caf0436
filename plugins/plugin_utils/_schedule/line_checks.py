# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that the user's own crontab lines work and run often enough to replace a managed job."""

from __future__ import annotations

import os
import re
import typing as t
from pathlib import Path

from ...module_utils._base.output.time_spans import format_duration
from ...module_utils._base.parsers import cron
from .._settings.cron_gaps import measure_longest_gap
from .crontab_text import CronJob
from .site_jobs import Heartbeat, SiteJobs

_SHIPPING, _READINESS = "ship_backups", "report_readiness"
#: A weekday or a range that ends with 7. Cron accepts 7 for Sunday, but the parser of backup schedules does not.
_UP_TO_SEVEN = re.compile(r"(?:(?P<first>[0-7])-)?7(?:/(?P<step>[1-9]))?")


def find_defect(job: CronJob, script: Path) -> str:
    """Return the reason why a crontab line cannot work, or "".

    ``script`` is assumed to exist, because this run writes it.
    """
    if job.has_carriage_return:
        return "it ends in a carriage return (a Windows line ending)"
    for program in job.programs:
        if program != str(script) and not os.path.exists(program):
            return f"{program} does not exist"
    return ""


def warn_if_rare(playbook: str, managed_times: str, jobs: t.Iterable[CronJob], site: SiteJobs) -> t.Iterator[str]:
    """Yield a warning if the user's shipping or readiness jobs run too infrequently for the RPO target or the
    heartbeat.
    """
    if playbook not in (_SHIPPING, _READINESS):
        return
    schedules = _parse_times(job.times for job in jobs)
    if schedules:
        gap = measure_longest_gap(schedules)
        is_rarer = gap > measure_longest_gap(_parse_times([managed_times]))
        consequence = _describe_consequence(playbook, gap, site) if is_rarer else ""
        if not consequence:
            return
        problem = f"Your own lines run {playbook} TOO RARELY, up to {format_duration(gap)} apart. {consequence}"
    else:
        problem = f"Your own lines may never run {playbook}, because their times match no date or cannot be read."
    yield (
        f"{problem} To restore the managed job, delete these lines with crontab -e, and rerun this playbook. "
        "You can then add extra runs between the BEGIN and END markers."
    )


def _describe_consequence(playbook: str, gap: int, site: SiteJobs) -> str:
    target = f"RPO target ({format_duration(site.target_data_loss)})"
    # A backup already has some age when it is shipped, so an interval that equals the target is too long.
    reaches_target = gap >= site.target_data_loss
    if playbook == _SHIPPING:
        return f"The {target} will be missed." if reaches_target else ""
    if site.heartbeat is Heartbeat.CONFIGURED:
        return "A monitor that expects an hourly heartbeat will raise an alarm."
    return f"A missed {target} can go unreported for that long." if reaches_target else ""


def _parse_times(times: t.Iterable[str]) -> list[cron.CronSchedule]:
    """Parse the schedules of crontab lines, skipping any that never fire or are not periodic, such as ``@reboot``."""
    schedules = []
    for text in times:
        fields, space, weekdays = text.rpartition(" ")
        try:
            schedules.append(cron.parse_cron_schedule(fields + space + ",".join(map(_map_sunday, weekdays.split(",")))))
        except cron.CronError:
            continue
    return schedules


def _map_sunday(weekdays: str) -> str:
    found = _UP_TO_SEVEN.fullmatch(weekdays)
    if not found:
        return weekdays
    return ",".join(str(day % 7) for day in range(int(found["first"] or 7), 8, int(found["step"] or 1)))
