# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a store does with backups. It learns about them what the real one does, and writes the same manifests.

Each cluster delivers to a directory of its own, and the store reads them all.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from model.answers import described, observe, reaches
from model.world import Backup, Store, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_result import (
    build_backup_result,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest import Manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import (
    FileEntry,
    SealedKeyCopy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import build_shipped_data
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.member_serials import list_member_serials
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping import ship_plan

Data = Mapping[str, Any]


def recorded(world: World, name: str, kind: str, subject: str, data: Data) -> World:
    """Append an event to the log of a store."""
    store = world.stores[name]
    return world.with_store(name, store._replace(log=store.log.appended(world.time, kind, subject, data)))


def shipped(world: World, name: str, cluster: str, requested: str = "") -> World:
    """The store takes all deliveries that are new, and notes the members of the cluster that the run is for.

    :param requested: the content of the backup that this run has started
    """
    for one in world.landing:
        store = world.stores[name]
        # A backup is fetched again unless the store knows that its copy is good.
        is_there = any(one.content == other.content and other.verdict == "ok" for other in store.backups)
        if one.content not in store.pruned and not is_there:
            world = _published(world, name, one, one.content == requested)
    store = world.stores[name]
    facts = _facts(world, store, cluster)["cluster"]
    if facts["members"] and store.backups and _observations(store)[-1:] != [facts]:
        world = recorded(world, name, "observed_members", cluster, facts)
    return world._replace(landing=())


def verified(world: World, name: str, backup: Backup) -> World:
    """The store reads every byte of a backup."""
    verdict = "failed" if backup.damaged else "ok"
    world = changed(world, name, backup._replace(verdict=verdict))
    return recorded(world, name, "verified", backup.name, {"verdict": verdict})


def pruned(world: World, name: str, content: str) -> World:
    """The store deletes all its copies of a backup."""
    store = world.stores[name]
    kept = tuple(one for one in store.backups if one.content != content)
    world = world.with_store(name, store._replace(backups=kept, pruned=store.pruned | {content}))
    for one in store.backups:
        if one.content == content:
            world = recorded(world, name, "pruned", one.name, {"verdict": one.verdict})
    return world


def changed(world: World, name: str, backup: Backup) -> World:
    """Replace the backup with the same number."""
    store = world.stores[name]
    backups = tuple(backup if one.number == backup.number else one for one in store.backups)
    return world.with_store(name, store._replace(backups=backups))


def _facts(world: World, store: Store, cluster: str) -> Data:
    """Return what a run that ships knows about a cluster: from a healthy member, else from the event log."""
    asked = [name for name in world.inventory.values() if reaches(world, "controller", name)]
    healthy = next((name for name in asked if world.hosts[name].cluster == cluster and world.answers(name)), "")
    seen: Data = described(world, healthy) if healthy else {}
    if not seen and cluster != store.log.folded["accepted_fingerprint"]:
        seen = {"fingerprint": cluster, "version": "", "nodes": []}
    machines = {cluster: list_member_serials(cluster, observe(world))} if healthy else {}
    facts = ship_plan.build_cluster_options(store.log.folded, seen, _machines=machines)
    members = [{"name": one["name"], "addresses": one["addresses"]} for one in facts["cluster"]["members"]]
    return {**facts, "cluster": {**facts["cluster"], "members": members}}


def _observations(store: Store) -> list[Data]:
    return [one.data for one in store.log.chain if one.kind == "observed_members"]


def _published(world: World, name: str, backup: Backup, requested: bool) -> World:
    store = world.stores[name]
    facts, number = _facts(world, store, backup.cluster), 1 + sum(one.kind == "shipped" for one in store.log.chain)
    cluster, taken = facts["cluster"], format_utc_time(backup.taken)
    releases = [one["version"] for one in _observations(store) if one["fingerprint"] == backup.cluster]
    # After an upgrade, a backup that nobody requested may be older than it.
    upgraded = not requested and releases[-1:] not in ([], [""], [cluster["version"]])
    manifest = Manifest(
        cluster_id="site",
        fingerprint=backup.cluster,
        generation=cluster["generation"],
        id=f"{number:08d}-{taken.replace('-', '').replace(':', '')}",
        sequence=number,
        published_at=world.time,
        run_id="",
        version="" if upgraded else cluster["version"],
        members=tuple(cluster["members"]),
        snapshot_started=taken if requested else None,
        snapshot_source="observed" if requested else "unknown",
        sealed_for=tuple(SealedKeyCopy(**one) for one in facts["sealed_for"]),
        provenance="by_source",
        structure="unknown",
        source={"host": "landing", "path": f"/{backup.cluster}/{backup.content}", "clock_skew": 0},
        files=FileList.of([FileEntry("backup", 1, backup.taken, backup.content)]),
    )
    stored = backup._replace(number=number, name=manifest.id, manifest=json.dumps(build_backup_result(manifest)))
    world = world.with_store(name, store._replace(backups=(*store.backups, stored)))
    return recorded(world, name, "shipped", manifest.id, build_shipped_data(manifest))
