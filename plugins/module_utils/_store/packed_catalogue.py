# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Packs the backup list and shortens the event log state to pass them to the planner quickly. No side effects.

Ansible copies and inspects every value in a result many times, which takes far longer than reading the store. The
catalogue is therefore sent as a single string in a private format that stores shared facts only once.
"""

from __future__ import annotations

import itertools
import json
import posixpath
import typing as t

from .._base.parsers.json_documents import serialise_problems
from .._cluster.log_records import (
    BackupRecord,
    FoldedLog,
)
from .backups.backup_status import BackupEntry
from .backups.manifest import Manifest
from .backups.node_compatibility import BackupNodePair

Result = t.Mapping[str, t.Any]


def pack_backups(cluster_id: str, entries: t.Iterable[BackupEntry]) -> list[t.Any]:
    """Return a cluster's published backups as groups of consecutive backups: shared facts, then one row per backup."""
    published = [(entry, entry.manifest) for entry in entries if entry.manifest]
    runs = []
    for _key, with_same_facts in itertools.groupby(published, lambda backup: _build_group_key(*backup)):
        backups = list(with_same_facts)
        facts = {**_build_shared_facts(*backups[0]), "cluster_id": cluster_id}
        runs.append([facts, [_build_row(entry, manifest) for entry, manifest in backups]])
    return runs


def _pack_pair(pair: BackupNodePair) -> dict[str, t.Any]:
    """Return whether a node can decrypt a backup, with the reason codes, some of which the planner can rule out."""
    return {"node": pair.node, "kind": pair.kind, "reasons": [{"code": reason.code} for reason in pair.reasons]}


def _build_group_key(entry: BackupEntry, manifest: Manifest) -> tuple[object, ...]:
    pairs = [(pair.node, pair.kind, [reason.code for reason in pair.reasons]) for pair in entry.pairs]
    own = manifest.fingerprint, manifest.version, manifest.members, manifest.sealed_for, manifest.snapshot_source
    return (*own, entry.verdict, entry.notes.pin, entry.suspect, pairs)


def _build_shared_facts(entry: BackupEntry, manifest: Manifest) -> dict[str, t.Any]:
    return {
        "published": True,
        "fingerprint": manifest.fingerprint,
        "version": manifest.version,
        "members": manifest.members,
        "sealed_for": [vars(sealed) for sealed in manifest.sealed_for],
        "snapshot_source": manifest.snapshot_source,
        "verdict": entry.verdict,
        "verified": entry.verdict == "ok",
        "pin": entry.notes.as_dict()["pin"],
        "suspect": serialise_problems(entry.suspect),
        # If the manifest was modified, the event log's pairs follow its own pairs. Omit them.
        "pairs": [_pack_pair(pair) for pair in entry.pairs[: len(manifest.sealed_for)]],
    }


def _build_row(entry: BackupEntry, manifest: Manifest) -> list[t.Any]:
    own = [entry.id, manifest.digest, manifest.bytes, manifest.published_at, manifest.snapshot_started]
    source = [manifest.source["host"], manifest.source["path"]]
    return [*own, *entry.first, manifest.ledger["sequence"], entry.taken, *source]


def unpack_backups(result: Result) -> Result:
    """Unpack a packed ``backup_info`` result, filling ``backups`` with the fields that plans use.

    Instead of ``files``, each backup has ``taken``, the time derived from its files.
    """
    if not result.get("packed"):
        return result
    return {**result, "backups": _expand_runs(json.loads(result["packed"])), "packed": ""}


def list_backups_for_plans(cluster_id: str, entries: t.Iterable[BackupEntry]) -> list[dict[str, t.Any]]:
    """Return the published backups in :func:`unpack_backups` format, for planning on the store itself."""
    return _expand_runs(pack_backups(cluster_id, entries))


def _expand_runs(runs: list[t.Any]) -> list[dict[str, t.Any]]:
    return [
        {
            **facts,
            "id": name,
            "sequence": int(name[:8]),
            "digest": digest,
            "bytes": size,
            "published_at": published,
            "snapshot_started": started,
            "first_published": {"sequence": first, "published_at": first_at},
            "ledger": {"sequence": events},
            "taken": taken,
            "source": {"host": host, "path": path},
        }
        for facts, rows in runs
        for name, digest, size, published, started, first, first_at, events, taken, host, path in rows
    ]


def shorten_event_log(folded: FoldedLog) -> FoldedLog:
    """Return the event log state without pruned or redundant backups.

    Of consecutive backups with the same cluster, directory and verdict, only the first and last are kept. Restored
    backups are always kept.
    """
    kept = {generation.get("backup") for generation in folded["generations"]} | {
        cluster["restored"] for cluster in folded["clusters"].values()
    }
    for _key, same in itertools.groupby(sorted(folded["backups"].items()), lambda item: _build_origin_key(item[1])):
        names = [name for name, _record in same]
        kept.update((names[0], names[-1]))
    backups = {name: record for name, record in folded["backups"].items() if name in kept}
    return {**folded, "backups": backups, "pruned": {}}


def _build_origin_key(record: BackupRecord) -> tuple[object, ...]:
    source = record.get("source") or {}
    directory = posixpath.dirname(str(source.get("path")))
    return record.get("fingerprint"), source.get("host"), directory, record.get("verdict"), record.get("suspect")
