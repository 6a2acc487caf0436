# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads what the backup store knows about a cluster, so that the controller can assess its readiness."""

from __future__ import annotations

import json
import os
import time
import typing as t

from .._base.filesystem import disk
from .._base.parsers.cron import CronSchedule
from .._base.parsers.json_documents import serialise_problems
from .._cluster.event_log import EventLog
from .._cluster.log_records import FoldedLog
from .._store.backups import freshness
from .._store.backups.backup_listing import LostBackup
from .._store.backups.backup_status import BackupEntry
from .._store.backups.backup_time import is_in_the_future
from .._store.bundles import list_bundles, read_bundle_states
from .._store.metrics import read_last_policy
from .._store.packed_catalogue import shorten_event_log
from .._store.retention.expiry_hold import read_expiry_record
from .._store.retention.free_space import DiskSpace
from .._store.retention.retention_notes import describe_history
from .._store.retention.retention_policy import RetentionPlan
from .._store.retention.space_forecast import count_days_of_space
from .._store.store import ClusterStore
from .._store.store_info import list_lost_backups, pack_backups_with_completeness
from .drill_files import read_drill_directory
from .recovery_kits import inspect_newest_kit


class RecordRequest(t.NamedTuple):
    """The settings that the store needs to read its records."""

    #: The parts that a complete backup has
    require: t.Sequence[str]
    #: A restored cluster's delivery directories on the store
    directories: t.Sequence[str]
    schedule: CronSchedule | None
    grace: float
    controller_time: float


class StoreRecords(t.TypedDict):
    """The records of one cluster. Times are UTC strings, except for ``now`` and ``recovery_kit``."""

    cluster_id: str
    #: The fingerprints of all of its generations
    fingerprints: list[str]
    store_path: str
    now: float
    #: How many seconds the store's clock is behind. If it is, ``now`` is the controller's time.
    behind: float
    folded: FoldedLog
    #: The event log's ``events`` count, ``head`` and ``problems``
    log: dict[str, t.Any]
    #: The packed catalogue, oldest first
    backups: str
    lost: list[LostBackup]
    #: When a playbook last started a backup that has arrived
    last_started_backup: str
    #: Says which scheduled backup has not arrived
    late: list[str]
    #: Says how far back the backups go
    history: str
    drills: list[dict[str, t.Any]]
    #: The paths of the rehearsal and recovery records that cannot be used
    damaged_drills: list[str]
    #: The newest kit's build time; 0 if no kit remains, and None if none was ever built
    recovery_kit: float | None
    #: That kit's path if it does not match its checksum
    damaged_kit: str
    #: When each generation's newest Kubernetes secrets were stored, if that bundle is intact
    stored_secrets: dict[str, str]
    missing_directories: list[str]
    #: The reason why the store cannot be written
    unwritable: str
    free_bytes: int
    days_of_space: int
    #: The large expiry that is on hold
    hold: dict[str, t.Any]


def read_store_records(
    store: ClusterStore, entries: t.Sequence[BackupEntry], stored: RetentionPlan, request: RecordRequest
) -> StoreRecords:
    """Return a cluster's records.

    :param stored: a retention plan in which no backup expires
    """
    own_time = time.time()
    # Of two clocks the later one counts, so that no backup looks younger than it is.
    now = request.controller_time if is_in_the_future(request.controller_time, own_time) else own_time
    chain = store.ledger.chain()
    folded = chain.summary.state.as_dict()
    started = (backup for backup in EventLog(folded).list_backups() if backup.get("snapshot_source") == "observed")
    newest = freshness.list_newest_manifests(entries)
    outdated = freshness.check_freshness(newest, now=now, schedule=request.schedule, grace=request.grace)
    free = DiskSpace(*store.free())
    hold = read_expiry_record(store)
    head = chain.head.hash if chain.head else ""
    drills = read_drill_directory(store)
    kit = inspect_newest_kit(store)
    return StoreRecords(
        cluster_id=store.identity.cluster_id,
        fingerprints=[generation.fingerprint for generation in store.identity.generations],
        store_path=store.root,
        now=now,
        behind=now - own_time,
        folded=shorten_event_log(folded),
        log={"events": chain.count, "head": head, "problems": serialise_problems(chain.problems)},
        backups=json.dumps(pack_backups_with_completeness(store, entries, request.require), separators=(",", ":")),
        lost=list_lost_backups(store, entries),
        last_started_backup=max((str(backup.get("snapshot_started") or "") for backup in started), default=""),
        late=[problem.message for problem in outdated if problem.code == "LATE"],
        history=describe_history(stored, now),
        drills=drills.records,
        damaged_drills=drills.damaged,
        recovery_kit=kit.built,
        damaged_kit=kit.damaged,
        stored_secrets=_list_stored_secrets(store),
        missing_directories=[path for path in request.directories if not os.path.isdir(path)],
        unwritable=disk.check_directory_writable(store.root),
        free_bytes=free.bytes,
        days_of_space=count_days_of_space(stored.items, read_last_policy(store), hold.held, free, now),
        hold=hold._asdict(),
    )


def _list_stored_secrets(store: ClusterStore) -> dict[str, str]:
    newest = {bundle.fingerprint: bundle.stored_at for bundle in list_bundles(store, "secrets")}
    states = read_bundle_states(store)
    return {cluster: newest[cluster] for cluster in newest if states.get(cluster, {}).get("secrets") == "ok"}
