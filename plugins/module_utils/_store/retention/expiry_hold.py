# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Applies the :mod:`large_expiry` guard to a retention plan, and saves the guard's record in the store."""

from __future__ import annotations

import os
import typing as t

from ..._base.errors import DsmError
from ..._base.filesystem.disk import read_bytes, write_to_store
from ..._base.parsers.durations import DAY, HOUR
from ..._base.parsers.json_documents import InvalidDocumentError, format_utc_time, hash_json
from ..._base.problems import Problem
from ..backups.backup_time import is_in_the_future
from ..document_formats import DocumentFormat
from ..store import ClusterStore
from .free_space import DiskSpace, sum_disk_space
from .large_expiry import LARGE_EXPIRY, ExpiryRecord, StoredBackup, decide_hold
from .retention_policy import RetentionItem, RetentionPlan, RetentionPolicy, compute_missing_space

#: Kept outside the event log, because timers may run an older release that treats an unknown event as damage
_FILE = "expiry.json"
_DOCUMENT = DocumentFormat("kmsops.fortanix_dsm/expiry", {"settings": str, "held": [str], "until": int})
#: Deletion reasons that result only from the retention settings
_BY_SETTINGS = frozenset(("AGE", "COUNT"))


def read_expiry_record(store: ClusterStore) -> ExpiryRecord:
    """Return the last run's record, without deleted backups. If the record is lost, any hold starts again."""
    try:
        fields, _checksum = _DOCUMENT.parse(read_bytes(os.path.join(store.path, _FILE)), _FILE)
    except (FileNotFoundError, DsmError, InvalidDocumentError):
        return ExpiryRecord()
    return ExpiryRecord(fields["settings"], tuple(filter(store.has_manifest, fields["held"])), fields["until"])


def write_expiry_record(store: ClusterStore, record: ExpiryRecord) -> None:
    if record != read_expiry_record(store):
        write_to_store(os.path.join(store.path, _FILE), _DOCUMENT.dump(record._asdict()))


def judge_expiry(plan: RetentionPlan, policy: RetentionPolicy, last: ExpiryRecord, now: float) -> ExpiryRecord:
    """Return the guard's decision on a plan. The newest backup is a second clock, in case the store's is wrong."""
    backups = [
        StoredBackup(
            id=item.id,
            taken=item.times[0],
            is_history=item.is_sound and item.id not in plan.always_kept,
            has_expired=_BY_SETTINGS.issuperset(reason.code for reason in plan.reasons[item.id]),
        )
        for item in plan.items
    ]
    periods = {kind: int(count) for kind, count in policy.keep_history.items() if count}
    limits = [float(limit or 0) for limit in (policy.keep, policy.max_copies, policy.max_age, policy.keep_within)]
    # A backup that arrived while the store's clock was ahead still has the correct time by its source's clock.
    newest = max((min(item.times) for item in plan.items if item.is_sound), default=now)
    # Backups do not age beyond the store's clock, so a clock that is behind also suspends expiry by age.
    is_suspended = bool(plan.frozen and policy.max_age) or is_in_the_future(newest, now)
    return decide_hold(backups, hash_json([limits, periods]), last, (now, newest), is_suspended=is_suspended)


def apply_hold(
    plan: RetentionPlan, policy: RetentionPolicy, record: ExpiryRecord, free: DiskSpace
) -> tuple[RetentionPlan, ExpiryRecord]:
    """Return the plan and record updated to keep held backups, unless their space is needed."""
    held = set(record.held)
    going = {name: item for name, item in plan.going.items() if name not in held}
    reasons = dict(plan.reasons)
    needed = _estimate_daily_need(plan.items, policy)
    lacking = compute_missing_space(DiskSpace(needed.bytes - free.bytes, needed.files - free.files), going.values())
    waits = Problem(LARGE_EXPIRY, f"large expiry on hold until {format_utc_time(record.until)[:10]}")
    waiting = [item for item in plan.going.values() if item.id in held]
    for item in _sort_by_worth(waiting):
        if any(lacking):
            going[item.id] = item
            reasons[item.id] = [
                *reasons[item.id],
                Problem("SPACE", "the store does not have enough space to hold it"),
            ]
            lacking = compute_missing_space(lacking, [item])
        else:
            reasons[item.id] = [waits]
    still_held = tuple(name for name in record.held if name not in going)
    return plan._replace(going=going, reasons=reasons), record._replace(held=still_held)


def _sort_by_worth(oldest_first: t.Sequence[RetentionItem]) -> list[RetentionItem]:
    """Sort items from least to most valuable. The last sound backup of each day sorts after all others."""
    of_day = {item.times[0] // DAY: item.id for item in oldest_first if item.is_sound}
    return sorted(oldest_first, key=lambda item: item.id in of_day.values())


def _estimate_daily_need(items: t.Sequence[RetentionItem], policy: RetentionPolicy) -> DiskSpace:
    """Return the space needed for new backups until the next daily run. A hold must not block any of them."""
    sound = [item for item in items if item.is_sound]
    # Exclude yesterday's backup from the same hour, even if it was slightly late.
    last_day = sum_disk_space(item.size for item in sound if item.times[0] > sound[-1].times[0] - DAY + HOUR / 2)
    return DiskSpace(max(last_day.bytes, policy.need or 0), max(last_day.files, policy.need_files))
