# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of what is left after a failover or a move."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.assessment import assess_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.findings import Finding
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import InstalledWatcher
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import (
    InventoryFacts,
    Member,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import DRILL, FOLDED, READY

BEFORE, MOVED, AFTER = (f"2026-12-2{day}T10:00:00Z" for day in "123")
NODES = ["a1", "a2", "a3"]
HOME = Member("home", "home", has_backup_settings=True)
STORES = {"store1": "madrid"}


def list_members(member: Member = HOME, names: list[str] = NODES) -> dict[str, Member]:
    return dict.fromkeys(names, member)


def left(shipped: str = AFTER, drill: str = f"drill-1 {AFTER}", moved: str = MOVED, **changes: Any) -> dict[str, str]:
    """Return the last playbook, if any, of each finding."""
    folded = {
        **FOLDED,
        "generations": [{**FOLDED["generations"][0], "moved_at": moved}],
        "backups": {"b2": {"fingerprint": FOLDED["accepted_fingerprint"], "verdict": "ok", "recorded_at": shipped}},
    }
    name, began = drill.split()
    around = {
        "members": list_members(),
        "watchers": {"store1": InstalledWatcher(NODES)},
        "inventory": InventoryFacts(stores=STORES),
    }
    known = replace(READY, folded=folded, drills=[{**DRILL, "id": name, "began": began}], **around | changes)
    assessment = assess_site(known)
    findings = [fact for fact in assessment.facts if isinstance(fact, Finding)]
    assert not moved or set(findings) == {task for task in assessment.follow_ups if isinstance(task, Finding)}
    return {one.code: one.ways[-1].command.playbook if one.ways[-1].command else "" for one in findings}


def test_nothing_is_left_once_everything_has_followed() -> None:
    assert left() == {}


@pytest.mark.parametrize(
    ("change", "code", "playbook"),
    [
        ({"is_inventory_outdated": True}, "INVENTORY", "discover"),
        ({"members": list_members(names=["a1"]), "watchers": {}}, "TOO_FEW_NODES", "expand_cluster"),
        ({"members": list_members(Member("home", "home"))}, "BACKUP_DESTINATION", "configure_backup"),
        ({"shipped": BEFORE}, "SHIPPING", "ship_backups"),
        ({"watchers": {"store1": InstalledWatcher(["d1"])}}, "WATCHER", "quorum_watch"),
        ({"members": list_members(HOME._replace(label=""))}, "LABELS", "label_datacenters"),
        ({"inventory": InventoryFacts(stores={"store1": "Home"})}, "SAME_DATACENTER", "replicate_backups"),
        ({"drill": f"drill-1 {BEFORE}"}, "REHEARSAL", "rehearse"),
        ({"drill": f"recovery-1 {AFTER}"}, "REHEARSAL", "rehearse"),
    ],
)
def test_each_thing_that_is_left_has_its_command(change: dict[str, Any], code: str, playbook: str) -> None:
    assert left(**change) == {code: playbook}


def test_a_watcher_that_cannot_deliver_is_a_risk_although_production_never_moved() -> None:
    assert list(left(moved="", watchers={"store1": InstalledWatcher(NODES, undelivered=1)})) == ["WATCHER_FAILED"]
    assert left(moved="") == {}


def test_a_site_without_data_centres_needs_no_labels() -> None:
    assert left(members=list_members(Member(has_backup_settings=True))) == {}


def test_a_production_that_never_moved_is_only_asked_where_its_store_is() -> None:
    inventory = InventoryFacts(stores={"store1": "home"})
    assert list(left(moved="", members=list_members(Member("home")), inventory=inventory)) == ["SAME_DATACENTER"]


def test_the_next_recovery_needs_a_destination_once_the_inventory_has_followed() -> None:
    shared = InventoryFacts(destination_problems=[Problem("DIRECTORY_REUSED", "it is shared", "change it")])
    assert list(left(moved="", inventory=shared)) == list(left(inventory=shared)) == ["DIRECTORY_REUSED"]
    assert list(left(inventory=shared, is_inventory_outdated=True)) == ["INVENTORY"]
