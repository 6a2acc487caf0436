# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that was stored and never pruned stays known without its manifest."""

from __future__ import annotations

import shutil

import pytest
from many_backups import fill_store
from module_run import run
from plan_sites import backup, cases, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.stored_backups import read_lost_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_requests import parse_backup_choice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.missing_backups import (
    find_backup_obstacle,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes.data_loss import build_loss_record
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    NEWEST,
    BackupChoice,
    Goal,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.newer_data import check_data_loss
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.recovery_rules import (
    backup_should_decrypt,
)

NAME = "00000002-20261122T005300Z"
OLDER = backup(1, taken=BackupTime.at(0))
NEWER = backup(2, taken=BackupTime.at(600))
LOST = NEWER._replace(name=NAME, lost_file="manifest.json on store1 is missing")


def record_as_pruned(directory):
    shutil.rmtree(directory)
    store = str(directory.parents[2])
    assert not run("ledger", {"store": store, "state": "appended", "kind": "pruned", "subject": directory.name}).failed


@cases(
    "change expected",
    {
        "nothing": (lambda path: None, []),
        "no manifest": (lambda path: (path / "manifest.json").unlink(), [("/manifest.json", True)]),
        "empty manifest": (lambda path: (path / "manifest.json").write_text(""), [("/manifest.json", False)]),
        "no directory": (shutil.rmtree, [("", True)]),
        "pruned": (record_as_pruned, []),
        "being pruned": (lambda path: (path / "manifest.json").rename(path / "removed.json"), []),
        "being published": (lambda path: path.with_name("00000009-20261122T005300Z").mkdir(), []),
        "a foreign file": (lambda path: path.with_name(".DS_Store").touch(), []),
    },
)
def test_the_store_reports_what_it_has_lost(tmp_path, change, expected):
    newest = max((tmp_path / fill_store(tmp_path, 2) / "backups").iterdir())
    change(newest)
    lost = run("backup_info", {"store": str(tmp_path), "brief": True}).result["lost"]
    assert [(one["path"].removeprefix(str(newest)), one["is_missing"]) for one in lost] == expected
    assert all(one["id"] == newest.name and one["digest"] and one["fingerprint"] for one in lost)


@cases(
    "stored is_lost",
    {"no copy": ([OLDER], True), "a copy": ([NEWER], False), "a damaged copy": ([backup(2, verified=False)], True)},
)
def test_only_an_undamaged_copy_replaces_a_lost_backup(stored, is_lost):
    entry = {"id": NAME, "digest": "b2", "fingerprint": "prod", "taken": [1, 2], "path": "/s", "is_missing": True}
    lost = read_lost_backups({"store2": [entry]}, stored, EventLog(None))
    assert [one.lost_file for one in lost] == ["/s on store2 is missing"] * is_lost


@cases(
    "facts advice",
    {
        "no other copy": ({}, "verify_backups"),
        "the delivery host is down": ({"unread": ("the delivery host landing",)}, "start the delivery host landing"),
        "the delivery host has it": ({"unshipped": (NEWER._replace(number=0, name=""),)}, "ship_backups"),
        "the other store has it": ({"in_other_store": (NEWER,), "other_store_group": "two"}, "dsm_store_group=two"),
    },
)
def test_the_refusal_reports_the_file_and_a_way_to_the_backup(facts, advice):
    seen = site(recovery(), backups=[OLDER], lost_backups=(LOST,), **facts)
    refusal = check_data_loss(Goal("open", "d1"), "d1", recovery(), seen)
    assert f"{NAME} was stored and never pruned, but {LOST.lost_file}. This loses 10 min" in refusal.message
    assert advice in refusal.remedy and refusal.risk


def test_the_event_log_records_that_a_lost_backup_was_skipped():
    seen = site(recovery(), backups=[OLDER], lost_backups=(LOST,))
    record = build_loss_record(seen, seen.nodes["d1"], OLDER, NEWEST)
    assert record["passed_over"] == [{"id": NAME, "code": "LOST", "why": LOST.lost_file}]


def test_a_request_for_a_lost_backup_reports_the_file():
    with pytest.raises(Refused, match="on store1 is missing"):
        parse_backup_choice(NAME, [], site(backups=[OLDER], lost_backups=(LOST,)))


@cases("taken were_shipped", {"the lost backup": (600, True), "a later backup": (900, False)})
def test_shipping_is_not_blamed_for_a_lost_backup(taken, were_shipped):
    waiting = NEWER._replace(number=0, taken=BackupTime.at(taken))
    seen = site(backups=[OLDER], lost_backups=(LOST,), unshipped=(waiting,))
    assert find_backup_obstacle(seen).were_shipped is were_shipped


@cases("path may_be_rebuilt", {"a manifest": (f"/s/{NAME}/manifest.json", True), "a directory": (f"/s/{NAME}", False)})
def test_only_a_backup_that_still_has_its_directory_may_be_rebuilt(path, may_be_rebuilt):
    entry = {"id": NAME, "digest": "b2", "fingerprint": "prod", "taken": [1, 2], "path": path, "is_missing": True}
    (lost,) = read_lost_backups({"store1": [entry]}, [], EventLog(None))
    assert lost.may_be_rebuilt is may_be_rebuilt


@cases(
    "stored choice is_offered",
    {
        "no other backup": ([], NEWEST, True),
        "only a damaged backup": ([backup(1, verified=False)], NEWEST, True),
        "it is too late for the choice": ([], BackupChoice(before_time="1970-01-01T00:05:00Z"), False),
    },
)
def test_a_restore_without_a_usable_backup_offers_to_rebuild_a_manifest(stored, choice, is_offered):
    seen = site(recovery(), backups=stored, lost_backups=(LOST._replace(may_be_rebuilt=True),))
    (refusal,) = backup_should_decrypt(Goal("fail_over", "d1", choice=choice), Step("restore", "d1"), seen)
    assert refusal.code == "NO_BACKUP" and (LOST.lost_file in refusal.message) is is_offered
    assert (f"backup_verify_ids={NAME}" in refusal.remedy) is is_offered


def test_the_check_before_clients_offers_to_rebuild_a_newer_backups_manifest():
    seen = site(recovery(), backups=[OLDER], lost_backups=(LOST._replace(may_be_rebuilt=True),))
    assert f"backup_verify_ids={NAME}" in check_data_loss(Goal("open", "d1"), "d1", recovery(), seen).remedy
