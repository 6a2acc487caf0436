# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A choice for one failover that was left in the inventory is reported, and only dsm_backup_id serves old data."""

from __future__ import annotations

import json
import time

import pytest
from guide_site import GuideSite

DAY = 86400
ROLES = ("dr_restore", "open_service")
OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}


@pytest.fixture
def old_backup(prepared: GuideSite) -> str:
    """The ID of a backup that lacks the key of the newest backup."""
    old = prepared.events("shipped")[-1][1]
    prepared.wait(20 * DAY)
    prepared.deliver_scheduled("new key")
    assert prepared.play("ship_backups").code == 0
    return old


def served_keys(site: GuideSite) -> list[str]:
    return site.world.clusters[site.served_by()].keys


def play_both_roles(site: GuideSite, *first_tasks: dict):
    roles = [{"ansible.builtin.include_role": {"name": f"kmsops.fortanix_dsm.{name}"}} for name in ROLES]
    play = {"hosts": "dr1", "gather_facts": False, "tasks": [*first_tasks, *roles]}
    (site.top / "own.yml").write_text(json.dumps([play]))
    return site.play("own.yml", dsm_confirm="dr1", dsm_accepted_by="Ada")


def test_a_role_option_in_the_inventory_does_not_choose_what_clients_get(prepared: GuideSite, old_backup: str) -> None:
    prepared.variables["dr_restore_backup"] = old_backup
    prepared.lose_production()
    restore = prepared.play("fail_over", "--check", dsm_confirm="dr1", dsm_backup_id="latest")
    assert restore.code == 0 and f"restore backup {old_backup}" not in restore.output, restore.output

    played = prepared.play("fail_over", **OPENING)
    assert played.code == 0, played.output
    assert "new key" in served_keys(prepared)
    assert "dr_restore_backup" in played.summary


def test_only_a_choice_of_the_playbook_opens_the_gate(prepared: GuideSite, old_backup: str) -> None:
    prepared.variables["dr_restore_backup"] = old_backup
    prepared.variables["dsm_accept"] = ["TOO_FEW_SPARES", "NEWER_BACKUP"]
    prepared.lose_production()
    stopped = play_both_roles(prepared)
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert not prepared.served_by()
    assert "the inventory has NEWER_BACKUP in dsm_accept" in stopped.output
    assert f"dsm_backup_id={old_backup}" not in stopped.output, "no operator has chosen that backup"

    del prepared.variables["dr_restore_backup"], prepared.variables["dsm_accept"]
    played = play_both_roles(prepared, {"ansible.builtin.set_fact": {"dr_restore_backup": old_backup}})
    assert played.code == 0, played.output
    assert "new key" not in served_keys(prepared)


def test_a_backup_id_in_the_inventory_is_served_and_reported(prepared: GuideSite, old_backup: str) -> None:
    prepared.hostvars["dr1"] = {"dsm_backup_id": old_backup, "dsm_open_service": True, "dsm_start_over": False}
    checked = prepared.play("check_setup")
    assert checked.code == 0 and checked.summary.count("CHOICE_IN_INVENTORY") == 2, checked.output
    readiness = prepared.play("report_readiness")
    assert "AT RISK" in readiness.summary.upper(), readiness.output
    assert f"would restore backup {old_backup}" in " ".join(readiness.summary.split())

    prepared.lose_production()
    played = prepared.play("fail_over", **OPENING)
    assert played.code == 0 and "chosen by the inventory" in played.summary, played.output
    assert "new key" not in served_keys(prepared)


def test_a_pruned_backup_in_the_inventory_is_named_and_does_not_stop_the_status(prepared: GuideSite) -> None:
    prepared.variables["dsm_backup_id"] = "00000099-20200101T000000Z"
    status = prepared.play("cluster_status")
    assert status.code == 0 and "would find no backup to restore" in status.summary, status.output

    prepared.lose_production()
    refused = prepared.play("fail_over", **OPENING)
    assert refused.code != 0 and "BACKUP_UNKNOWN" in refused.output, refused.output
    assert "comes from dsm_backup_id" in refused.summary and "dsm_backup_id=latest" in refused.summary


def test_a_disaster_time_in_the_inventory_does_not_excuse_old_data(prepared: GuideSite) -> None:
    lost_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    prepared.variables.update(dr_restore_reference_time=lost_at, open_service_accept=["NEWER_BACKUP"])
    prepared.lose_production()
    prepared.wait(20 * DAY)
    stopped = prepared.play("fail_over", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert "dsm_accept=NEWER_BACKUP:age:" in stopped.command_with("dsm_accept="), "it omits the ignored override"
    assert stopped.summary.count("inventory sets dr_restore_reference_time") == 1, stopped.output

    played = prepared.play("fail_over", dsm_disaster_at=lost_at, **OPENING)
    assert played.code == 0 and prepared.served_by(), played.output
