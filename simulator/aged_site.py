# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ages the site of the guide by the guide's schedule: years in a minute.

Shipping, verifying, pruning and cleaning are generated, and ``test_aged_site.py`` compares them with the playbooks.
Rehearsals and upgrades repeat what the site's real rehearsal and preparation have written.
"""

from __future__ import annotations

import itertools
import json
import os
import re
from dataclasses import replace
from typing import Any

from aged_store import DAY, AgedStore
from guide_site import DELIVERED, LANDING, PULL_DELAY, GuideSite
from playbook_site import DR_NODE, NODES, RELEASE, STORE, STORE_HOST, deliver

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
    parse_utc_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_files
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import SealedKeyCopy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_identity import format_id_time

#: Step 8 of the first day
SETTINGS = {
    "dsm_max_age": "30d",
    "dsm_source_clean_older_than": "7d",
    "dsm_rehearsal_host": DR_NODE,
}
AT_SOURCE = 7 * DAY
#: Days between two of them
REHEARSAL_DAYS, UPGRADE_DAYS = 30, 180
#: DSM's backups drift by seconds. Without that, the age of one would be exactly the limit of retention.
DRIFT = 1.0001
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")


def age_site(site: GuideSite, days: int, *, backups_a_day: int = 24, like_0_5: bool = False) -> None:
    """Let days pass on a site with a prepared DR node. It rehearses each month if it has rehearsed before.

    :param like_0_5: whether to write as release 0.5.0 did: an event for each verdict, and no checkpoint
    """
    site.variables.update(SETTINGS)
    store = ClusterStore.require(str(site.file(STORE_HOST, STORE)))
    with open(store.ledger.path, "ab") as log:
        aged = AgedStore(store, log, site.world.now())
        schedule = _Schedule(site, aged)
        for day in range(schedule.age + 1, schedule.age + days + 1):
            yesterday = aged.now
            if day % UPGRADE_DAYS == 0:
                schedule.upgrade_site(f"5.{4 + day // UPGRADE_DAYS}.2031")
            for _backup in range(backups_a_day):
                aged.now += DAY / backups_a_day * DRIFT
                schedule.ship_scheduled_backup()
            aged.verify_backups(aged.manifests, like_0_5)
            aged.prune_backups()
            # Cleaning reads a backup again before it deletes its delivery.
            aged.verify_backups(aged.list_written_between(yesterday - AT_SOURCE, aged.now - AT_SOURCE), like_0_5)
            if day % REHEARSAL_DAYS == 0:
                schedule.repeat_rehearsal()
    aged.write_backups()
    _leave_last_week_at_source(site, aged)
    if not like_0_5:
        store.ledger.audit_checkpoint(write=True)
    site.wait(aged.now - site.world.now())


def _leave_last_week_at_source(site: GuideSite, aged: AgedStore) -> None:
    for name, content in aged.contents.items():
        (file,) = aged.manifests[name].files
        path = site.file(LANDING, DELIVERED) / file.path
        path.write_bytes(content)
        os.utime(path, (file.mtime, file.mtime))
    for path in site.deliveries():
        if path.stat().st_mtime < aged.now - AT_SOURCE:
            path.unlink()


class _Schedule:
    """What production and its operators do over the years."""

    def __init__(self, site: GuideSite, aged: AgedStore) -> None:
        self._site = site
        self._aged = aged
        self._golden = next(iter(aged.manifests.values()))
        chain = aged.store.ledger.chain()
        self._recorded = list(chain.summary.rare_events)
        prepared = next(event for event in self._recorded if event.kind == "set_aside" and "version" in event.data)
        self._preparation = list(itertools.islice(chain.stream_events(), prepared.sequence))
        self._observed = [event for event in self._recorded if event.kind == "observed_members"][-1].data
        self._first_drills = drill_files.read_drills(aged.store)[:1]
        self._release = aged.newest.version
        self._database = self._dump_database()
        #: days since the preparation
        self.age = round((aged.now - parse_utc_time(self._golden.published_at)) / DAY)

    def ship_scheduled_backup(self) -> None:
        aged = self._aged
        members = [member for member in self._golden.members if member["name"] in NODES]
        sealed = tuple(replace(copy, member=False) for copy in aged.newest.sealed_for)
        written = int(aged.now - PULL_DELAY)
        self._ship(written, members=tuple(members), sealed_for=sealed, snapshot_started=None, snapshot_source="unknown")
        machines = {name: serial for name, serial in self._observed["machines"].items() if name in NODES}
        observed = {**self._observed, "members": members, "machines": machines, "version": self._release}
        if observed != self._observed:
            self._observed = observed
            aged.record_event("observed_members", self._golden.cluster_id, observed)

    def upgrade_site(self, release: str) -> None:
        """Ship a last backup of the old release, upgrade all nodes, and prepare the DR node again."""
        aged = self._aged
        world = self._site.world
        aged.now += PULL_DELAY + 60
        self.ship_scheduled_backup()
        aged.kept.add(aged.newest.id)
        self._site.upgrade(release, *(name for name, host in world.hosts.items() if host.has_dsm))
        world.clusters[self._site.production].sealed_under[DR_NODE] = self._release = release
        self._database = self._dump_database()
        shift = aged.now - parse_utc_time(self._recorded[0].time)
        for event in self._preparation:
            aged.now = parse_utc_time(event.time) + shift
            data = self._adapt(event.data, shift, {})
            if event.kind == "shipped":
                sealed = tuple(SealedKeyCopy(**copy) for copy in data["sealed_for"])
                snapshot = {fact: data[fact] for fact in ("snapshot_started", "snapshot_source")}
                self._ship(int(aged.now), members=self._golden.members, sealed_for=sealed, **snapshot)
                aged.kept.add(aged.newest.id)
            elif event.kind != "verified":
                aged.record_event(event.kind, event.subject, data)

    def repeat_rehearsal(self) -> None:
        """Rehearse with the newest backup, if there is a real rehearsal to repeat."""
        aged = self._aged
        for first in self._first_drills:
            shift = aged.now - parse_utc_time(first["ended"])
            cluster = next(event.data["fingerprint"] for event in self._recorded if event.kind == "trial_created")
            changes = {cluster: hash_json(aged.now), first["backup"]["id"]: aged.newest.id}
            for event in self._recorded:
                if event.data.get("fingerprint") == cluster:
                    aged.record_event(event.kind, event.subject, self._adapt(event.data, shift, changes))
            drill = self._adapt(first, shift, changes)
            drill["id"] = f"drill-{format_id_time(int(aged.now))}"
            drill["log"] = {"events": aged.head.sequence, "head": aged.head.hash}
            drill_files.write_drill(aged.store, drill)
            aged.kept.add(aged.newest.id)

    def _adapt(self, value: Any, shift: float, changes: dict[str, str]) -> Any:
        """Return a record of the first day with later times, the present release, and other changes of its text."""
        text = _TIME.sub(lambda time: format_utc_time(parse_utc_time(time[0]) + shift), json.dumps(value))
        for old, new in {RELEASE: self._release, **changes}.items():
            text = text.replace(old, new)
        return json.loads(text)

    def _ship(self, written: int, **facts: Any) -> None:
        content = self._database.replace(b"LAST ENTRY", b"%d" % written)
        self._aged.ship_backup(content, written, version=self._release, **facts)

    def _dump_database(self) -> bytes:
        path = self._site.top / "database"
        deliver(replace(self._site.world.clusters[self._site.production], audit="LAST ENTRY"), self._release, path)
        content = path.read_bytes()
        path.unlink()
        return content
