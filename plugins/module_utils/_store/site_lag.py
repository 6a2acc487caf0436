# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports how recent each site's backups are, and whether this store lags behind the other site."""

from __future__ import annotations

import os
import socket
import time
from typing import Any, Iterable, NamedTuple, Sequence

from .._base.errors import DsmError
from .._base.filesystem.disk import read_bytes, write_to_store
from .._base.output.time_spans import format_duration
from .._base.parsers.json_documents import (
    InvalidDocumentError,
    encode_with_checksum,
    format_utc_time,
    hash_json,
    parse_json_object,
    parse_utc_time,
)
from .._base.problems import Problem
from .backups.backup_status import BackupEntry, group_published_backups
from .store import ClusterStore


class SiteBackup(NamedTuple):
    """A backup at one site: its ID, its publication time there (UTC, or None if unknown) and its last verdict."""

    id: str
    published_at: str | None
    verdict: str


class SiteStatus(NamedTuple):
    """How recent one site's backups are. Times are UTC strings."""

    site: str
    looked_at: str
    copies: int
    verified: int
    newest: str | None
    newest_published_at: str | None
    newest_verified: str | None
    newest_verified_published_at: str | None
    missing: int
    missing_since: str | None


def build_site_status(
    name: str, looked_at: str, copies: Sequence[SiteBackup], missing: Sequence[SiteBackup] = ()
) -> SiteStatus:
    """Return a site's status.

    ``copies`` is ordered oldest first. ``missing`` lists the site's good copies that this store should have.
    """
    good = [copy for copy in copies if copy.verdict == "ok"]
    last = copies[-1] if copies else None
    verified = good[-1] if good else None
    return SiteStatus(
        site=name,
        looked_at=looked_at,
        copies=len(copies),
        verified=len(good),
        newest=last.id if last else None,
        newest_published_at=last.published_at if last else None,
        newest_verified=verified.id if verified else None,
        newest_verified_published_at=verified.published_at if verified else None,
        missing=len(missing),
        missing_since=min((copy.published_at for copy in missing if copy.published_at), default=None),
    )


def record_other_site(store: ClusterStore, found: SiteStatus) -> None:
    """Store the status of the other site."""
    write_to_store(os.path.join(store.path, "other.json"), encode_with_checksum({"schema": 1, **found._asdict()}))


def read_other_site(store: ClusterStore) -> SiteStatus | None:
    """Return the other site's saved status, or None if it is missing or unreadable."""
    try:
        value = parse_json_object(read_bytes(os.path.join(store.path, "other.json")), "other.json")
        return SiteStatus(**value) if value.pop("checksum") == hash_json(value) and value.pop("schema") == 1 else None
    except (FileNotFoundError, InvalidDocumentError, DsmError, KeyError, TypeError):
        return None


def list_site_statuses(store: ClusterStore, entries: Iterable[BackupEntry] = ()) -> list[dict[str, Any]]:
    """Return this site's status, counting identical backups once, and the other site's saved status."""
    copies = []
    for equal in group_published_backups(entries or store.entries()):
        best = min(equal, key=lambda entry: entry.verdict != "ok")
        copies.append(SiteBackup(best.id, equal[0].first[1], best.verdict))
    own = build_site_status(socket.gethostname(), format_utc_time(time.time()), copies)
    both = filter(None, (own, read_other_site(store)))
    return [{"cluster_id": store.identity.cluster_id, "here": status is own, **status._asdict()} for status in both]


def check_replication_lag(other: SiteStatus | None, now: float, max_lag: float) -> list[Problem]:
    """Check that this store is within ``max_lag`` seconds of the other site (NOT_REPLICATED, UNSEEN, BEHIND)."""
    if other is None:
        return [Problem("NOT_REPLICATED", "this store has never replicated from the other store")]
    found = []
    age = now - parse_utc_time(other.looked_at)
    if age > max_lag:
        message = f"{other.site} was last checked {format_duration(age)} ago; the limit is {format_duration(max_lag)}"
        found.append(Problem("UNSEEN", message))
    behind = now - parse_utc_time(other.missing_since) if other.missing_since else 0.0
    if other.missing and (behind > max_lag or not other.missing_since):
        since = f"the oldest for {format_duration(behind)}" if other.missing_since else "for an unknown length of time"
        found.append(
            Problem("BEHIND", f"{other.missing} backups from {other.site} are missing from this store, {since}")
        )
    return found
