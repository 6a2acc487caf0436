# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the cluster's next scheduled backup, and waits for scheduled backups that are still running."""

from __future__ import annotations

import time
import typing as t
from datetime import datetime, timedelta, timezone

from ..._base.errors import Refused, refuse_unless_accepted
from ..._base.module import ModuleContext
from ..._base.parsers import cron
from ..._base.parsers.json_documents import format_utc_time
from ..._base.problems import UNCHECKED, Problem
from ..cluster_reader import ClusterReader
from . import config_yaml
from .config_file import ConfigFile

POLL_SECONDS = 2.0


def require_next_backup_time(params: dict[str, t.Any]) -> datetime:
    """Return the time of the next scheduled backup. Raise :class:`Refused` if none is due before the timeout."""
    text = params["schedule"]
    try:
        if text is None:
            block = config_yaml.read_block(ConfigFile(params["config"], "").read(), "backup") or {}
            text = str(block.get("cron_schedule") or "")
        now = datetime.now(timezone.utc)
        firing = cron.parse_cron_schedule(text).find_next_firing(now)
    except ValueError as error:
        raise Refused(
            f"There is no valid backup schedule to wait for: {error}",
            "SCHEDULE_INVALID",
            "Set the schedule option, or configure backups first with the backup_config module.",
        ) from error
    if firing - now > timedelta(seconds=params["timeout"]):
        when = format_utc_time(firing.timestamp())
        raise Refused(
            f"The next scheduled backup is at {when}, which is more than {params['timeout']:g} s away.",
            "TOO_FAR_AWAY",
            "Increase the 'timeout' option, or set 'mode: now' to start a backup immediately.",
            next_firing=when,
        )
    return firing


def sleep_until(moment: datetime) -> None:
    """Sleep until ``moment``. The clock is read again every few seconds, because it may be adjusted."""
    while True:
        left = count_seconds_until(moment)
        if left <= 0:
            return
        time.sleep(min(left, 5.0))


def count_seconds_until(moment: datetime) -> float:
    """Return the number of seconds until ``moment``. The result is negative if it has passed."""
    return (moment - datetime.now(timezone.utc)).total_seconds()


def wait_for_running_backups(context: ModuleContext, reader: ClusterReader) -> tuple[list[str], list[Problem]]:
    """Wait until no scheduled backup is running. A backup that starts later is harmless, since it is as new as ours.

    :returns: the names of the backup jobs that were running, and the overridden reasons
    :raises Refused: a job is still running after the timeout, and this has not been overridden
    """
    params = context.params
    deadline = time.monotonic() + params["timeout"]
    seen: set[str] = set()
    while True:
        running = reader.list_running_jobs(params["scheduled"])
        seen.update(running)
        if not running or context.check_mode:
            return sorted(seen), []
        if time.monotonic() >= deadline:
            break
        time.sleep(POLL_SECONDS)
    reason = Problem(
        "BACKUP_IN_FLIGHT",
        f"{', '.join(running)} is still running after {params['timeout']:g} s. Its snapshot is older than a new "
        "backup's would be, and either backup could be delivered next.",
        "Find out why the job is not finishing (kubectl get cronjobs,jobs --all-namespaces). If it is stuck, delete "
        "it. If it is not a backup job, set the 'scheduled' option to an expression that does not match the job. "
        f"Current value: {params['scheduled']}",
        risk=UNCHECKED,
    )
    return sorted(seen), refuse_unless_accepted([reason], params["accept"], "No backup was started.")
