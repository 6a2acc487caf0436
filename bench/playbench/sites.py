# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the guide's site in several sizes, and makes working copies of it."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pickle
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import site_server
from aged_store import AgedStore
from guide_site import DELIVERED, LANDING, GuideSite
from playbook_site import DR_NODE, NODES, STORE, STORE_HOST, Host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest import dump_manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import FileEntry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import build_shipped_data
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import build_next_id
from playbench.sizes import DATABASE, TABLES, Size

HOUR = 3600
#: In the directory of a built site: its state, and the TABLES directories that no working copy is using
STATE, SPARE_TABLES = "state.pickle", "spare-tables"


def build_site(size: Size, directory: Path) -> None:
    """Build a site with a prepared DR node and hourly backups, unless ``directory`` already has it."""
    if (directory / STATE).exists():
        return
    shutil.rmtree(directory, ignore_errors=True)
    (directory / "site").mkdir(parents=True)
    (directory / SPARE_TABLES).mkdir()
    site = GuideSite(directory / "site")
    for number in range(len(NODES), size.members):
        _add_member(site, f"dc{number % 3 + 1}-n{number // 3 + 1}", f"192.0.2.{200 + number}")
    played = site.play("prepare_dr_node", dsm_confirm=DR_NODE)
    site_server.close()
    if played.code:
        sys.exit(f"prepare_dr_node has failed:\n{played.output}")
    _fill_store(site, size, _write_tables(directory / TABLES, size.files - 1))
    # The link leads to the checkout that built the site.
    shutil.rmtree(site.top / "ansible_collections")
    (directory / STATE).write_bytes(pickle.dumps((site, site.world.now())))


def open_site(directory: Path) -> GuideSite:
    """Return a built site itself, with its clock as it was at the end of the build."""
    site, now = pickle.loads((directory / STATE).read_bytes())
    site.top, site.world.ahead = directory / "site", now - time.time()
    return site


@contextlib.contextmanager
def copy_site(directory: Path) -> Iterator[GuideSite]:
    """Yield a working copy of a built site."""
    built = open_site(directory)
    with tempfile.TemporaryDirectory(dir=directory, prefix="copy-") as top:
        site = built.copy(Path(top))
        site.world.ahead = built.world.ahead
        with _lend_tables(directory, site.file(STORE_HOST, STORE)):
            yield site


def deliver_like_stored(site: GuideSite) -> None:
    """Deliver a new backup to a working copy, with as many files as the generated backups have."""
    site.deliver_scheduled("backup")
    (delivery,) = site.file(LANDING, DELIVERED).glob("scheduled *")
    tables = site.top.parent / TABLES
    if any(tables.iterdir()):
        content, written = delivery.read_bytes(), delivery.stat().st_mtime
        delivery.unlink()
        shutil.copytree(tables, delivery / TABLES)
        (delivery / DATABASE).write_bytes(content)
        for path in (*delivery.rglob("*"), delivery):
            os.utime(path, (written, written))


def restore_deliveries(site: GuideSite, count: int) -> None:
    """Put the oldest generated backups back on the delivery host."""
    store = ClusterStore.require(str(site.file(STORE_HOST, STORE)))
    for name in sorted(os.listdir(store.backups_path))[1 : count + 1]:
        manifest = store.require_manifest(name)
        delivery = site.file(LANDING, manifest.source["path"])
        for file in manifest.files:
            path = delivery if manifest.archive else delivery / file.path
            path.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(Path(store.data_path(name), file.path), path)
            os.utime(path, (file.mtime, file.mtime))


@contextlib.contextmanager
def _lend_tables(directory: Path, store: Path) -> Iterator[None]:
    """Complete the generated backups. Their TABLES consist of hard links, and are moved from one copy to the next."""
    places = [path.with_name(TABLES) for path in store.glob(f"*/backups/*/data/{DATABASE}")]
    spares = {place: directory / SPARE_TABLES / place.parents[1].name for place in places}
    try:
        for place, spare in spares.items():
            if spare.exists():
                spare.rename(place)
            else:
                shutil.copytree(directory / TABLES, place, copy_function=os.link)
        yield
    finally:
        count = len(os.listdir(directory / TABLES))
        for place, spare in spares.items():
            is_complete = place.exists() and len(os.listdir(place)) == count
            if is_complete and not spare.exists():
                place.rename(spare)


def _add_member(site: GuideSite, name: str, address: str) -> None:
    shutil.copytree(site.file(next(iter(NODES)), "/etc"), site.file(name, "/etc"))
    site.world.hosts[name] = Host(name, address, True)
    site.world.join(site.world.hosts[name], site.production, site.file(name, "/"))
    site.groups["dsm_nodes"].append(name)
    site.hostvars[name] = {"dsm_address": address, "dsm_serial": f"SN-{name}", "ansible_pipelining": True}


def _write_tables(directory: Path, count: int) -> list[FileEntry]:
    directory.mkdir()
    entries = []
    for number in range(count):
        name, content = f"nb-{number:04d}-big-Data.db", b"%d" % (number % 10)
        (directory / name).write_bytes(content)
        entries.append(FileEntry(f"{TABLES}/{name}", len(content), 0, hashlib.sha256(content).hexdigest()))
    return entries


def _fill_store(site: GuideSite, size: Size, tables: list[FileEntry]) -> None:
    """Add hourly backups after the golden backup, as if each had been shipped, verified and cleaned from its source."""
    store = ClusterStore.require(str(site.file(STORE_HOST, STORE)))
    with open(store.ledger.path, "ab") as log:
        aged = AgedStore(store, log, site.world.now())
        golden = manifest = aged.newest
        # The earlier commit of a comparison may keep its files in a tuple.
        pack_files = getattr(golden.files, "of", tuple)
        database = Path(store.data_path(golden.id), golden.files[0].path).read_bytes()
        for number in range(1, size.backups):
            aged.now += HOUR
            written = int(aged.now)
            # Backups with equal content count once. Padding keeps the database valid JSON.
            content = database.replace(b'"by"', b'"audit": "%d", "by"' % number).ljust(size.padded_bytes)
            name = build_next_id([manifest.id], written)
            delivery = f"backup_{name[9:]}"
            digest = hashlib.sha256(content).hexdigest()
            first = FileEntry(DATABASE if tables else delivery, len(content), written, digest)
            manifest = replace(
                golden,
                id=name,
                sequence=int(name[:8]),
                published_at=format_utc_time(written),
                members=tuple(member for member in golden.members if member["name"] != DR_NODE),
                sealed_for=tuple(replace(copy, member=False) for copy in golden.sealed_for),
                snapshot_started=None,
                snapshot_source="unknown",
                source={**golden.source, "path": f"{DELIVERED}/{delivery}", "key": hash_json(name)},
                files=pack_files((first, *(replace(table, mtime=written) for table in tables))),
                ledger={"sequence": aged.head.sequence, "hash": aged.head.hash},
            )
            data = Path(store.data_path(name))
            data.mkdir(parents=True)
            (data / first.path).write_bytes(content)
            data.with_name("manifest.json").write_bytes(dump_manifest(manifest))
            aged.record_event("shipped", name, build_shipped_data(manifest))
            aged.manifests[name] = manifest
            aged.verify_backups([name], like_0_5=True)
            del aged.manifests[name]
    store.ledger.audit_checkpoint(write=True)
    site.wait(aged.now - site.world.now())
