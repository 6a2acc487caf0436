# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the ``backup_info`` module's results: a store's clusters and backups, and a human-readable table."""

from __future__ import annotations

import dataclasses
import itertools
import json
import os
import typing as t

from .._base.output import tables
from .._base.parsers.json_documents import serialise_problems
from .._base.problems import Problem
from . import packed_catalogue
from .backups.backup_listing import LostBackup, ShippedDelivery
from .backups.backup_result import build_backup_result
from .backups.backup_status import BackupEntry, compute_entry_positions
from .backups.manifest import BACKUP_ID
from .bundles import check_required_bundles, read_bundle_states
from .site_lag import list_site_statuses
from .store import MANIFEST, ClusterStore, read_store_identities

#: Keys of the manifest in a list without details.
_LISTED = ("sequence", "bytes", "version", "published_at", "snapshot_started")
_HEADING = ("BACKUP", "BYTES", "STATE", "VERDICT", "SNAPSHOT STARTED", "PIN", "DECRYPTION BY NODE")


def read_store_info(
    root: str, cluster_id: str, fingerprint: str, details: bool = True, require: t.Sequence[str] = ()
) -> dict[str, t.Any]:
    """Return the ``backup_info`` results. Raises ``Refused`` (STORE_MISSING, UNKNOWN_CLUSTER) or ``Unreadable``."""
    found: dict[str, list[t.Any]] = {"clusters": [], "backups": [], "incoming": [], "sites": []}
    for store in open_stores(root, cluster_id, fingerprint):
        entries = store.entries()
        parts = read_bundle_states(store)
        for entry in entries:
            own_parts = parts[entry.manifest.fingerprint] if entry.manifest else {}
            found["backups"].append(_build_backup_item(store, entry, details, own_parts, require))
        found["clusters"].append(dataclasses.asdict(store.identity))
        found["incoming"] += store.incoming()
        found["sites"] += list_site_statuses(store, entries)
    return {**found, "table": tables.format_table(_HEADING, map(_format_row, found["backups"]))}


def pack_store_info(stores: t.Sequence[ClusterStore], require: t.Sequence[str] = ()) -> dict[str, t.Any]:
    """Like :func:`read_store_info`, but with the backups packed for the planner.

    :param require: if any parts are required, the catalogue also says whether each backup is complete
    """
    runs = []
    lost = []
    for store in stores:
        entries = store.entries()
        if require:
            runs += pack_backups_with_completeness(store, entries, require)
        else:
            runs += packed_catalogue.pack_backups(store.identity.cluster_id, entries)
        lost += list_lost_backups(store, entries)
    return {**_build_packed_result(stores, runs), "lost": lost}


def pack_deliveries(stores: t.Sequence[ClusterStore], backup_ids: t.Sequence[str]) -> dict[str, t.Any]:
    """Return the file lists of these backups by ID or, without any IDs, the origin of every backup, oldest first."""
    if not backup_ids:
        return _build_packed_result(stores, [row for store in stores for row in _list_deliveries(store)])
    entries = (entry for store in stores for entry in store.entries(backup_ids))
    files = {entry.id: entry.manifest.files.list_rows() for entry in entries if entry.manifest}
    return _build_packed_result(stores, files)


def _list_deliveries(store: ClusterStore) -> t.Iterator[ShippedDelivery]:
    published = [(entry, entry.manifest) for entry in store.entries() if entry.manifest]
    position = compute_entry_positions(entry for entry, _manifest in published)
    for entry, manifest in sorted(published, key=lambda backup: position[backup[0].first[0]]):
        yield ShippedDelivery(
            id=entry.id,
            host=manifest.source["host"],
            path=manifest.source["path"],
            layout=manifest.source["layout"],
            is_verified=entry.verdict == "ok",
            is_suspect=bool(entry.suspect),
            newest_mtime=manifest.files.newest_mtime,
            file_count=len(manifest.files),
        )


def _build_packed_result(stores: t.Sequence[ClusterStore], content: object) -> dict[str, t.Any]:
    return {
        "clusters": [dataclasses.asdict(store.identity) for store in stores],
        "incoming": [name for store in stores for name in store.incoming()],
        "packed": json.dumps(content, separators=(",", ":")),
        **{name: [] for name in ("backups", "sites", "table")},
    }


def list_lost_backups(store: ClusterStore, entries: t.Sequence[BackupEntry]) -> list[LostBackup]:
    """Return the backups that were stored and never pruned, but whose manifest is now missing or unusable."""
    names = {*store.ledger.state().backups, *(entry.id for entry in entries)}
    names -= {entry.id for entry in entries if entry.manifest}
    # They are read again, because another run may have published or pruned them since ``entries`` was listed.
    unpublished = sorted(filter(BACKUP_ID.match, names))
    lost = []
    for entry in store.entries(unpublished) if unpublished else ():
        # Without a record, a directory that has no manifest is a transfer in progress.
        is_missing = entry.state == "incomplete" and bool(entry.record)
        if is_missing or entry.state == "failed":
            directory = store.path_of(entry.id)
            backup = LostBackup(
                id=entry.id,
                cluster_id=store.identity.cluster_id,
                digest=entry.record.get("digest") or "",
                fingerprint=entry.record.get("fingerprint") or "",
                taken=list(entry.taken),
                path=store.path_of(entry.id, MANIFEST) if os.path.isdir(directory) else directory,
                is_missing=is_missing,
            )
            lost.append(backup)
    return lost


def pack_backups_with_completeness(
    store: ClusterStore, entries: t.Sequence[BackupEntry], require: t.Sequence[str]
) -> list[t.Any]:
    """Return the packed catalogue, in which the facts of each group also say whether its backups are complete."""
    lacking = {cluster: check_required_bundles(parts, require) for cluster, parts in read_bundle_states(store).items()}
    rated = [(_build_completeness(one, lacking[one.manifest.fingerprint]), one) for one in entries if one.manifest]
    runs = []
    for completeness, alike in itertools.groupby(rated, key=lambda pair: pair[0]):
        packed = packed_catalogue.pack_backups(store.identity.cluster_id, [entry for _completeness, entry in alike])
        runs += [[{**facts, **completeness}, rows] for facts, rows in packed]
    return runs


def _build_completeness(entry: BackupEntry, lacks: list[Problem]) -> dict[str, t.Any]:
    return {
        "complete": entry.usable and not lacks,
        "not_checked": entry.not_checked,
        "reasons": serialise_problems(entry.problems + lacks),
    }


def open_stores(root: str, cluster_id: str, fingerprint: str) -> list[ClusterStore]:
    """Open one cluster, or all. Raises ``Refused`` (STORE_MISSING, UNKNOWN_CLUSTER) or ``Unreadable``."""
    if cluster_id or fingerprint:
        return [ClusterStore.require(root, cluster_id=cluster_id, fingerprint=fingerprint)]
    return [ClusterStore(root, identity) for identity in read_store_identities(root).values()]


def _build_backup_item(
    store: ClusterStore, entry: BackupEntry, details: bool, parts: t.Mapping[str, str], require: t.Sequence[str]
) -> dict[str, t.Any]:
    manifest = entry.manifest
    notes = entry.notes.as_dict()
    lacks = check_required_bundles(parts, require)
    item: dict[str, t.Any] = {
        "id": entry.id,
        "cluster_id": store.identity.cluster_id,
        "state": entry.state,
        "published": manifest is not None,
        "verdict": entry.verdict,
        "verified": entry.verdict == "ok",
        "pin": notes["pin"],
        "suspect": serialise_problems(entry.suspect),
        **_build_completeness(entry, lacks),
    }
    if details:
        read = entry.record.get("verified_at")
        item.update(notes, verified_at=read, last_full_read=read if item["verified"] else None)
        item["parts"] = {"data": "ok" if entry.usable else "failed", **parts}
    if manifest is None:
        return item
    # If the manifest was modified, the event log's pairs follow its own pairs. Omit them.
    pairs = entry.pairs[: len(manifest.sealed_for)]
    if details:
        data = store.data_path(entry.id)
        archive = manifest.archive
        item.update(build_backup_result(manifest, pairs), path=os.path.join(data, archive.path) if archive else data)
        item.update(first_published=entry.arrival, suspect=serialise_problems(entry.suspect))
    else:
        item.update({name: getattr(manifest, name) for name in _LISTED})
        item["pairs"] = [{"node": pair.node, "kind": pair.kind} for pair in pairs]
    return item


def _format_row(item: t.Mapping[str, t.Any]) -> tuple[str, ...]:
    state = "incomplete" if item["verdict"] != "failed" and not item["complete"] else item["state"]
    started = item.get("snapshot_started") or "unknown"
    pin = item["pin"]["who"] if item["pin"] else "-"
    worth = ", ".join(f"{pair['node']}: {pair['kind']}" for pair in item.get("pairs", ()))
    problems = [reason["message"] for reason in (*item["reasons"], *item["suspect"])]
    remarks = "; ".join(filter(None, (worth, *problems, item["not_checked"])))
    state = "suspect" if item["suspect"] else state
    verdict = "checksums only" if item["not_checked"] else item["verdict"]
    return item["id"], str(item.get("bytes", "-")), state, verdict, started, pin, remarks
