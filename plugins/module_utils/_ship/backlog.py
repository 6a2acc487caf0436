# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the deliveries that a full store once skipped, and that it can now take without displacing newer backups."""

from __future__ import annotations

import time
import typing as t

from .._base.output.formatting import format_count
from .._store.backups.freshness import count_due_backups, parse_backup_schedule
from .._store.retention.free_space import DiskSpace, count_fitting_backups
from .deliveries import DeliveryCollector
from .intake import IntakeRun
from .sources import Delivery

#: Pruning usually frees space once a day, so the backups of this many seconds must fit without it.
_RESERVED = 86400


def select_backlog(
    run: IntakeRun, arrivals: DeliveryCollector, skipped: t.Sequence[Delivery], new: t.Sequence[Delivery]
) -> list[Delivery]:
    """Return the newest skipped deliveries that fit after the new ones and a day of future backups, oldest first.

    The others are noted, but do not fail the run.
    """
    if not skipped:
        return []
    older = [delivery for delivery in skipped if _is_still_older(delivery, arrivals)]
    if redated := [delivery for delivery in skipped if delivery not in older]:
        run.notes.append(
            f"{format_count(len(redated), 'older backup')} will stay at the source, including {redated[-1].name}: "
            "the timestamps no longer show that they precede the stored backups. The host's clock may have changed."
        )
    first = [*map(_measure, new), *_list_future_backups(run, arrivals, new)]
    wanted = [*first, *map(_measure, reversed(older))]
    count = max(0, count_fitting_backups(wanted, *run.store.free(), run.options["headroom"]) - len(first))
    waiting, coming = older[: len(older) - count], older[len(older) - count :]
    if waiting:
        run.notes.append(
            f"The store has no spare room for {format_count(len(waiting), 'older backup')} at the source, up to "
            f"{waiting[-1].name}. They will be shipped once there is room for them and for a day of new backups."
        )
    return coming


def _is_still_older(delivery: Delivery, arrivals: DeliveryCollector) -> bool:
    """Return whether a skipped delivery would be filed as older than the backup that took its place."""
    return arrivals.written(delivery).is_before(arrivals.history.find_successor_time(delivery.key))


def _list_future_backups(run: IntakeRun, arrivals: DeliveryCollector, new: t.Sequence[Delivery]) -> list[DiskSpace]:
    """Return the space for each backup of the next day, or for the next backup if the schedule is unknown."""
    stored = [DiskSpace(manifest.bytes, len(manifest.files)) for manifest in arrivals.history.trusted[-1:]]
    size = max([*stored, *map(_measure, new)], default=DiskSpace())
    schedule = parse_backup_schedule(run.options["cron_schedule"])
    now = time.time()
    due = count_due_backups(schedule, now, now + _RESERVED, enough=_RESERVED // 60) if schedule else 0
    return [size] * max(1, due)


def _measure(delivery: Delivery) -> DiskSpace:
    return DiskSpace(delivery.size, len(delivery.items))
