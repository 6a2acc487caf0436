# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the records in which the store describes its backups to the controller. No side effects."""

from __future__ import annotations

import typing as t

from ..._cluster.log_records import FoldedLog


class ListedBackup(t.TypedDict):
    """A backup's state in the store."""

    id: str
    bytes: int
    #: These two are empty if the backup has no usable manifest.
    digest: str
    fingerprint: str
    verdict: str
    #: Whether a file is now missing or has the wrong size
    is_truncated: bool
    #: Why a verified backup is not known to be complete
    not_checked: str
    verification: str
    #: Why the backup is kept. Empty if the retention variables are invalid.
    kept_because: str


class LostBackup(t.TypedDict):
    """A backup that was stored and never pruned, but has no usable manifest. Its data may be intact."""

    id: str
    cluster_id: str
    #: These two are empty if the event log has no record of the backup.
    digest: str
    fingerprint: str
    taken: list[float]
    #: The manifest or, if the whole backup is gone, its directory
    path: str
    is_missing: bool


class ShippedDelivery(t.NamedTuple):
    """The origin of a published backup, without its list of files."""

    id: str
    host: str
    path: str
    layout: str
    is_verified: bool
    is_suspect: bool
    #: By the delivery host's clock
    newest_mtime: int
    file_count: int


class ListedCluster(t.TypedDict):
    """The contents of one cluster's directory."""

    cluster_id: str
    #: Oldest first
    backups: list[ListedBackup]
    #: The published backups, packed as for a plan
    catalogue: str
    log: FoldedLog
    #: How far back the backup history goes
    history: str
    #: Problems as plain data
    problems: list[dict[str, t.Any]]
