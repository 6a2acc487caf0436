# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the command chooses a backup, and its restore point must be able to exclude one."""

from __future__ import annotations

from plan_sites import backup, cases, list_reruns, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.inventory_choices import (
    InventoryChoice,
    warn_of_inventory_choices,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice, Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.choice_rules import (
    check_choices,
    command_chooses_the_backup,
)

OLD = "00000001-20260101T000000Z"


@cases(
    "kind time codes",
    {
        "the clocks differ": ("open", "00:05:00", []),
        "local time": ("open", "02:00:00", ["BACKUP_TIME_INVALID"]),
        "a restore": ("fail_over", "02:00:00", ["BACKUP_TIME_INVALID"]),
        "a rehearsal": ("rehearse", "02:00:00", ["BACKUP_TIME_INVALID"]),
        "the status still works": ("status", "02:00:00", []),
    },
)
def test_a_restore_point_in_the_future(kind, time, codes):
    goal = Goal(kind, "d1", choice=BackupChoice(before_time=f"1970-01-01T{time}Z"))
    assert [refusal.code for refusal in check_choices(goal, site(empty="d1", now=0))] == codes


@cases(
    "ignored offered",
    {
        "an ID": (OLD, ["latest", OLD]),
        "a time without a zone": ("before:2026-01-01 10:00", ["latest"]),
        "an unreadable value": ("", ["latest"]),
    },
)
def test_a_backup_in_the_inventory_stops_the_run_before_its_first_step(ignored, offered):
    goal = Goal("open", "d1", ignored_backup=ignored, accept=frozenset({"CHOICE_IN_INVENTORY"}))
    planned = build_plan(goal, site(backups=[backup()], empty="d1"))
    (refusal,) = planned.refusals
    assert [added["dsm_backup_id"] for added in list_reruns(refusal)] == offered
    assert planned.steps == ()


def test_a_failover_that_serves_clients_is_finished_without_a_choice():
    serving = site(recovery(was_opened=True), service="d1")
    goal = Goal("open", "d1", ignored_backup=OLD)
    assert check_choices(goal, serving) == []
    assert check_choices(goal._replace(start_over=True), serving)


def test_an_approver_in_the_inventory_stops_only_a_run_that_would_approve_a_cluster():
    goal = Goal("open", "d1", accepted_by_person=False, approver_is_ignored=True)
    for unapproved in (site(backups=[backup()], empty="d1"), site(recovery())):
        (refusal,) = check_choices(goal, unapproved)
        assert refusal.code == "CHOICE_IN_INVENTORY" and list_reruns(refusal) == [{"dsm_accepted_by": "YOUR-NAME"}]
        assert check_choices(goal._replace(kind="fail_over"), unapproved) == []


def test_a_line_that_stops_the_run_is_not_called_ignored() -> None:
    choices = [InventoryChoice("dsm_backup_id", OLD), InventoryChoice("dsm_start_over", "true")]
    refusals = command_chooses_the_backup(Goal("open", "d1", ignored_backup=OLD), site(empty="d1"))
    stopping, ignored = warn_of_inventory_choices(choices, refusals)
    assert stopping.startswith("Remove dsm_backup_id from the inventory") and "ignores" not in stopping
    assert "dsm_start_over, which this run ignores" in ignored
    assert "-e" not in (stopping + ignored).split(), "AWX has no such option"
