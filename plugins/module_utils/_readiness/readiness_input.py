# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds a readiness report for each cluster from the backup store's records and this run's observations."""

from __future__ import annotations

import os
import re
import time
import typing as t
from dataclasses import replace

from .._base.errors import Refused
from .._base.filesystem import disk
from .._base.output.playbook_commands import format_prepare_command
from .._base.parsers import cron
from .._base.parsers.json_documents import parse_utc_time
from .._base.problems import Problem
from .._cluster.event_log import EventLog
from .._drills import drill_files
from .._plan.observe.observed_store import list_reasons_to_keep
from .._store.backups import freshness
from .._store.backups.backup_status import BackupEntry
from .._store.bundles import list_bundles, read_bundle_states
from .._store.ledger.upgrades import record_upgrade
from .._store.retention.expiry_hold import read_expiry_record
from .._store.retention.free_space import DiskSpace
from .._store.retention.large_expiry import ExpiryRecord
from .._store.retention.prune import plan_pruning
from .._store.retention.retention_notes import describe_history, explain_hold
from .._store.retention.retention_policy import RetentionPlan, RetentionPolicy
from .._store.store import ClusterStore, read_store_identities
from .._store.store_info import list_backups_for_readiness
from .readiness_types import VERDICTS, ReadinessInput, StandbyHost
from .readiness_verdict import judge_readiness
from .store_space import check_store_space

#: The archive of a recovery kit only counts if it has a checksum file, which is written last.
_KIT_CHECKSUM_FILE = re.compile(r"recovery-kit-(\d{4}-\d\d-\d\d)-[0-9a-f]+\.tar\.gz\.sha256")


def build_readiness_reports(
    root: str, cluster_id: str, fingerprint: str, require: t.Sequence[str], seen: ReadinessInput, write: bool = False
) -> list[dict[str, t.Any]]:
    """Return a report for each requested cluster, worst verdict first. Raises ``Refused`` or ``Unreadable``.

    :param seen: this run's observations, the operator's settings and the controller's time
    :param write: whether to record a production upgrade observed by this run
    """
    if cluster_id or fingerprint:
        stores = [ClusterStore.require(root, cluster_id=cluster_id, fingerprint=fingerprint)]
    else:
        stores = [ClusterStore(root, identity) for identity in read_store_identities(root).values()]
    if not stores:
        remedy = f"If it held backups, mount its disk. Otherwise, ship the first backup with {format_prepare_command()}"
        raise Refused(f"The store {root} is empty.", "STORE_EMPTY", remedy)
    found = []
    now = time.time()
    # Of two clocks the later one counts, so that no backup looks younger than it is.
    behind = seen.now - now if freshness.is_in_the_future(seen.now, now) else 0.0
    recovery_directories = seen.surroundings.get("recovery_directories") or ()
    for store in stores:
        if write:
            record_upgrade(store, seen.production)
        entries = store.entries()
        stored = _plan_without_expiry(store, entries, seen.rotated_at)
        chain = store.ledger.chain()
        folded = chain.summary.state.as_dict()
        log = EventLog(folded)
        looked = bool(seen.production or seen.standby)
        own = looked and (len(stores) == 1 or _is_queried_cluster(store, log, seen))
        known = replace(
            seen if own else _build_unqueried_input(log, seen),
            now=now + behind,
            behind=behind,
            cluster_id=store.identity.cluster_id,
            folded=folded,
            log={
                "events": chain.count,
                "head": chain.head.hash if chain.head else "",
                "problems": [{"code": problem.code, "message": problem.message} for problem in chain.problems],
            },
            backups=list_backups_for_readiness(store, entries, require),
            drills=drill_files.read_drills(store),
            recovery_kit=_find_newest_kit_time(store),
            missing_directories=[path for path in recovery_directories if not os.path.isdir(path)],
            store_path=root,
            unwritable=disk.check_directory_writable(store.root),
            stored_secrets=_list_stored_secrets(store),
            history=describe_history(stored, now + behind),
            retention_risks=[*check_store_space(store, stored.items, now + behind), *_list_holds(store, seen)],
        )
        if known.schedule and (published := freshness.list_newest_manifests(entries)):
            late = freshness.check_freshness(
                published, now=known.now, schedule=cron.parse_cron_schedule(known.schedule), grace=known.grace
            )
            # The clock is judged with and without a schedule.
            known = replace(known, late=[problem for problem in late if problem.code != "CLOCK_SKEW"])
        found.append(judge_readiness(known))
    return sorted(
        found, key=lambda report: (-list(VERDICTS.values()).index(report["verdict"]), report["cluster"]["id"])
    )


def _plan_without_expiry(store: ClusterStore, entries: t.Sequence[BackupEntry], rotated_at: str) -> RetentionPlan:
    keep_all = RetentionPolicy(keep=1, rotated_at=rotated_at)
    return plan_pruning(store, entries, keep_all, list_reasons_to_keep, DiskSpace())


def _list_holds(store: ClusterStore, seen: ReadinessInput) -> list[Problem]:
    """Return a cluster's postponed bulk deletions in this store and in the second store."""
    own = read_expiry_record(store)
    second = seen.surroundings.get("second_store") or {}
    reported = second.get("holds", {}).get(store.identity.cluster_id)
    if not reported:
        return explain_hold(own)
    other = ExpiryRecord(reported["settings"], tuple(reported["held"]), reported["until"])
    # The second store makes the report itself while the first one is silent.
    here = [] if own == other else explain_hold(own)
    return here + explain_hold(other, second["group"])


def _list_stored_secrets(store: ClusterStore) -> dict[str, str]:
    """Return when each generation's newest Kubernetes secrets were stored. Damaged bundles are omitted."""
    newest = {bundle.fingerprint: bundle.stored_at for bundle in list_bundles(store, "secrets")}
    states = read_bundle_states(store)
    return {cluster: newest[cluster] for cluster in newest if states.get(cluster, {}).get("secrets") == "ok"}


def _is_queried_cluster(store: ClusterStore, log: EventLog, seen: ReadinessInput) -> bool:
    """Return whether this run queried this cluster, if the store has several."""
    fingerprint = seen.production.get("fingerprint")
    if fingerprint:
        return store.identity.generation_of(fingerprint) is not None
    return any(host.name in log.joins for host in seen.standby)


def _build_unqueried_input(log: EventLog, seen: ReadinessInput) -> ReadinessInput:
    """Return the targets and the recorded DR nodes of a cluster that this run did not query."""
    silence = "it is not in this inventory"
    members = {str(member.get("name")) for member in log.accepted_members}
    prepared = [name for name, removal in log.removals.items() if removal.get("kind") == "set_aside"]
    nodes = [StandbyHost(name, "dr", silence=silence) for name in prepared if name not in members]
    targets = ReadinessInput(data_loss_target=seen.data_loss_target, recovery_time_target=seen.recovery_time_target)
    return replace(targets, standby=nodes, silence=silence, inventory=False)


def _find_newest_kit_time(store: ClusterStore) -> float | None:
    """Return the newest kit's build time in epoch seconds: 0 if no kit remains, or None if none was ever built."""
    directory = os.path.join(store.path, "recovery-kits")
    try:
        names = set(os.listdir(directory))
    except FileNotFoundError:
        return None
    return max((_read_build_time(directory, name) for name in names if name[: -len(".sha256")] in names), default=0.0)


def _read_build_time(directory: str, name: str) -> float:
    """Return when a kit was built: its file's timestamp, or the date in its name if it was copied later."""
    day = _parse_build_day(name)
    written = os.lstat(os.path.join(directory, name)).st_mtime
    return written if day <= written < day + 86400 else day


def _parse_build_day(name: str) -> float:
    found = _KIT_CHECKSUM_FILE.fullmatch(name)
    try:
        return parse_utc_time(f"{found[1]}T00:00:00Z") if found else 0.0
    except ValueError:
        return 0.0
