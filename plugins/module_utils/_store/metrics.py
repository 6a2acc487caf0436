# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes a store's metrics, and saves the last prune run's retention policy for use in forecasts."""

from __future__ import annotations

import os
import time

from .._base.errors import DsmError, Refused
from .._base.filesystem.disk import read_bytes, write_to_store
from .._base.parsers.json_documents import (
    InvalidDocumentError,
    encode_canonical_json,
    parse_json_object,
    parse_utc_time,
)
from .backups import backup_time, freshness
from .bundles import PARTS
from .metrics_text import format_gauges
from .retention import leftovers
from .retention.free_space import DiskSpace, add_headroom
from .retention.prune import Needed, plan_pruning
from .retention.retention_policy import RetentionPolicy
from .store import ClusterStore

PREFIX = "kmsops_dsm_store_"
_HELP = {
    "last_success_timestamp_seconds": "Time at which the newest verified backup was stored.",
    "last_success_age_seconds": "Age of the newest verified backup, since its publication.",
    "last_success_taken_timestamp_seconds": "Time at which the newest verified backup was taken.",
    "last_success_bytes": "Size of the newest verified backup.",
    "verified_copies": "Stored backups that passed their last verification. Identical backups count once.",
    "unverified_copies": "Stored backups that are not yet verified, or are identical to a verified one.",
    "suspect_copies": "Backups that differ from earlier backups and have not been cleared.",
    "failed_copies": "Backups that failed verification or cannot be read.",
    "bytes": "Size of all backups.",
    "free_bytes": "Free space for backups.",
    "missing_bytes": "Additional space that the next backup needs and retention is not allowed to free.",
    "missing_inodes": "Additional inodes that the next backup needs and retention is not allowed to free.",
    "expiry_frozen": "1 while age-based deletion is suspended because no new backup was verified.",
    "next_expiry_timestamp_seconds": "Time at which the next backup expires by age, if new backups continue to arrive.",
    "least_recent_read_timestamp_seconds": "Time at which the least recently verified backup was last read in full.",
    "written_timestamp_seconds": "Time at which these metrics were written.",
}


def require_metrics_path(path: str | None) -> None:
    """Raise :class:`Refused` (BAD_METRICS) if ``path`` is unsuitable for a metrics file. Called before any change."""
    if path is not None and not (
        os.path.isabs(path) and path.endswith(".prom") and os.path.isdir(os.path.dirname(path))
    ):
        raise Refused(
            f"The metrics file {path} cannot be written.",
            "BAD_METRICS",
            "Use an absolute path ending in .prom in the node exporter's textfile directory, which must already exist.",
        )


def write_store_metrics(store: ClusterStore, path: str, needed: Needed) -> None:
    """Write a store's world-readable metrics file. Backups are counted as in pruning; unknown values are omitted."""
    now = time.time()
    entries = store.entries()
    free = DiskSpace(*store.free())
    policy = read_last_policy(store)
    assumed = policy or RetentionPolicy(keep=1)
    plan = plan_pruning(store, entries, assumed, needed, free)
    good = {item.content for item in plan.items if item.counts}
    failed = sum(item.verdict == "failed" for item in plan.items)
    suspect = sum(item.suspect and item.verdict != "failed" for item in plan.items)
    found = {
        "verified_copies": len(good),
        "unverified_copies": len(plan.items) - len(good) - failed - suspect,
        "suspect_copies": suspect,
        "failed_copies": failed,
        "bytes": sum(item.size.bytes for item in plan.items),
        "free_bytes": free.bytes,
        "written_timestamp_seconds": now,
    }
    for last in freshness.list_newest_manifests(entry for entry in entries if entry.content in good)[-1:]:
        found["last_success_bytes"] = last.bytes
        found["last_success_timestamp_seconds"] = parse_utc_time(last.published_at)
        found["last_success_age_seconds"] = max(0.0, now - parse_utc_time(last.published_at))
        found["last_success_taken_timestamp_seconds"] = backup_time.read_manifest_time(last).earliest
        # Until pruning has run, do not assume that it will free space for the next backup.
        found["missing_bytes"] = max(0, add_headroom(last.bytes, assumed.headroom) - free.bytes)
        found["missing_inodes"] = max(0, len(last.files) - free.files)
    if policy:
        found["missing_bytes"], found["missing_inodes"] = plan.missing
        found["expiry_frozen"] = bool(plan.frozen)
    if plan.next_expiry:
        found["next_expiry_timestamp_seconds"] = plan.next_expiry
    if oldest := min((entry.record.get("verified_at") or "" for entry in entries if entry.content), default=""):
        found["least_recent_read_timestamp_seconds"] = parse_utc_time(oldest)
    leftovers.delete_leftovers_beside(path)
    write_to_store(path, format_gauges(PREFIX, _HELP, {store.identity.cluster_id: found}).encode("ascii"), mode=0o644)


def record_retention_policy(store: ClusterStore, policy: RetentionPolicy) -> None:
    """Save a policy, unless it is the saved one."""
    if policy == read_last_policy(store):
        return
    remembered = {"schema": 1, **policy._asdict()}
    write_to_store(os.path.join(store.path, "retention.json"), encode_canonical_json(remembered))


def read_last_policy(store: ClusterStore) -> RetentionPolicy | None:
    """Return the policy of the last pruning run, or None if there was none or its record is unreadable."""
    try:
        value = parse_json_object(read_bytes(os.path.join(store.path, "retention.json")), "retention.json")
        schema = value.pop("schema", None)
        policy = RetentionPolicy(**value)
        return policy if schema == 1 and set(policy.require) <= set(PARTS) and not any(policy.problems()) else None
    except (FileNotFoundError, DsmError, InvalidDocumentError, TypeError):
        return None
