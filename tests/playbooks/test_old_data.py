# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients get no old data unasked: what a run says at the gate, and where its printed commands lead."""

from __future__ import annotations

import json
import shutil
import time

import pytest
from guide_site import GuideSite
from playbook_site import NODES, STORE, Host

HOUR, DAY = 3600, 86400
OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}


def ship(site: GuideSite, key: str, after: int = HOUR) -> str:
    """Create a key after a while, ship the backup that has it, and return its ID."""
    site.wait(after)
    site.deliver_scheduled(key)
    assert site.play("ship_backups").code == 0
    return site.events("shipped")[-1][1]


def damage(site: GuideSite, backup: str) -> None:
    (path,) = site.file("store1", STORE).glob(f"*/backups/{backup}/data/*")
    path.chmod(0o600)
    path.write_bytes(bytes(path.stat().st_size))


def served_keys(site: GuideSite) -> list[str]:
    return site.world.clusters[site.served_by()].keys


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_after_an_upgrade_the_last_backup_of_the_old_release_is_promised_and_served(prepared: GuideSite) -> None:
    before = ship(prepared, "before the upgrade", after=60 * DAY)
    prepared.upgrade("5.6.100", *NODES)
    ship(prepared, "after the upgrade", after=HOUR // 2)
    readiness = prepared.play("report_readiness")
    assert "dr1 cannot decrypt backups taken since" in readiness.summary, readiness.output
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_target_data_loss="3h", **OPENING)
    assert played.code == 0, played.output
    assert f"after backup {before}" in played.field("Data loss")


def test_a_damaged_backup_is_passed_over_and_the_loss_is_put_to_a_person(prepared: GuideSite) -> None:
    damage(prepared, ship(prepared, "newest", after=60 * DAY))
    prepared.lose_production()
    prepared.hostvars["store1"] = {"dsm_target_data_loss": 2 * HOUR}
    prepared.variables["dsm_target_data_loss"] = None
    prepared.world.hosts["store2"] = Host("store2", "203.0.113.51", False, has_dsm=False, alive=False)
    prepared.groups["dsm_second_store"] = ["store2"]
    stopped = prepared.play("fail_over", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert "days old" in stopped.summary and "read the store store2 or the delivery host landing" in stopped.summary
    assert "it is damaged. This loses 60" in stopped.summary and "(target: 2 h)" in stopped.summary
    assert prepared.world.works(prepared.cluster_on("dr1")) and prepared.world.hosts["dr1"].isolated
    assert not prepared.served_by()
    assert prepared.paste(stopped.command_with("dsm_accept=")).code == 0 and prepared.served_by()


def test_a_backup_that_was_restored_for_a_look_does_not_get_the_clients(prepared: GuideSite) -> None:
    golden = prepared.events("shipped")[0][1]
    ship(prepared, "known then", after=30 * DAY)
    looked = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=golden, awx_user_name="bob")
    assert f"dsm_backup_id={golden}" in looked.command_with("dsm_open_service"), looked.output
    ship(prepared, "made since")
    prepared.lose_production()
    stopped = prepared.paste(prepared.play("cluster_status").command_with("dsm_open_service"))
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert f"{golden} was chosen by bob at " in stopped.field("Error")
    assert stopped.summary.index("dsm_start_over") < stopped.summary.index("dsm_accept=")
    played = prepared.paste(stopped.command_with("dsm_start_over"))
    assert played.code == 0 and "made since" in served_keys(prepared), played.output


@pytest.mark.slow(reason="test_client_gate.py has the rule; this adds the note on the node")
def test_a_delivery_stays_known_when_its_host_is_lost_after_the_restore(prepared: GuideSite) -> None:
    prepared.wait(20 * DAY)
    prepared.deliver_scheduled("never shipped")
    assert prepared.play("fail_over", dsm_confirm="dr1").code == 0
    prepared.lose_production()
    stopped = prepared.play("fail_over", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert "was seen earlier" in stopped.field("Error")


def test_a_damaged_event_log_hides_no_delivery(prepared: GuideSite) -> None:
    prepared.let_delivery_host_survive()
    prepared.wait(5 * HOUR)
    prepared.deliver_scheduled("not shipped")
    (log,) = prepared.file("store1", STORE).glob("*/ledger.jsonl")
    log.write_bytes(b"?" + log.read_bytes())
    prepared.lose_production()
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    checked = prepared.play("fail_over", "--check", dsm_disaster_at=now, dsm_target_data_loss=0, **OPENING)
    assert "waiting on the delivery host" in checked.field("Error"), checked.output
    assert checked.command_with("ship_backups")
    assert "old at the disaster (target: 0 s)" in checked.field("Error")
    assert "cannot read" not in checked.summary


def test_only_a_cancelled_recovery_that_clients_could_reach_is_asked_about(prepared: GuideSite) -> None:
    """The isolation lets the store through, so that the recovery gets a last backup in both cases."""
    prepared.isolate_by_commands()
    prepared.world.controllers.append("store1")
    assert prepared.play("fail_over", dsm_confirm="dr1").code == 0
    cancel = prepared.play("abort_recovery", dsm_confirm="dr1", dsm_attested_by="Ada").command_with("WAS_OPENED")
    restored = prepared.save()
    for is_isolated in (True, False):
        prepared.go_back(restored)
        prepared.world.hosts["dr1"].isolated = is_isolated
        assert "final backup" in prepared.paste(cancel).field("Note")
        prepared.lose_production()
        checked = prepared.play("fail_over", "--check", **OPENING)
        assert checked.codes == (set() if is_isolated else {"NEWER_BACKUP"}), checked.output


def test_a_rehearsal_that_falls_back_beyond_the_target_fails_and_cleans_up(prepared: GuideSite) -> None:
    prepared.world.clusters[prepared.production].sealed_for.remove("dr1")
    ship(prepared, "after a rotation", after=20 * DAY)
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "This loses 20" in played.summary, played.output
    assert "Failed on dr1: only an older backup could be restored" in played.summary
    assert not prepared.cluster_on("dr1") and not prepared.world.hosts["dr1"].isolated


def test_a_run_with_the_second_store_asks_the_first_one_too(prepared: GuideSite) -> None:
    prepared.world.hosts["store2"] = Host("store2", "203.0.113.51", False, has_dsm=False)
    prepared.groups["dsm_second_store"] = ["store2"]
    shutil.copytree(prepared.file("store1", STORE), prepared.file("store2", STORE))
    newest = ship(prepared, "not replicated")
    prepared.lose_production()
    checked = prepared.play("fail_over", "--check", dsm_store_group="dsm_second_store", **OPENING)
    assert f"The other store has {newest}" in checked.summary, checked.output
    switched = prepared.paste(checked.command_with("dsm_store_group=dsm_store"))
    assert f"restore backup {newest}" in switched.field("Plan"), switched.output


def test_the_store_remembers_the_last_good_time_if_the_node_is_lost(prepared: GuideSite) -> None:
    prepared.wait(HOUR)
    last_good = time.strftime("before:%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    assert prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=last_good).code == 0
    prepared.lose_production()
    prepared.exchange("dr1")
    prepared.world.hosts["dr1"].exchanged = 0
    assert not prepared.file("dr1", "/var/lib/kmsops/requested").exists()
    refused = prepared.play("fail_over", **OPENING)
    assert "BACKUP_WAS_CHOSEN" in refused.codes and refused.command_with(last_good), refused.output


def test_a_new_backup_of_an_unused_recovery_does_not_hide_the_old_site(replaced: GuideSite) -> None:
    replaced.bring_production_back()
    replaced.world.service = replaced.production
    used = ship(replaced, "made at the old site", after=5 * DAY)
    replaced.lose_production()
    again = {"dsm_start_over": True, "dsm_attested_by": "Ada", "dsm_confirm": "dr1"}
    asked = replaced.play("fail_over", **again)
    assert {"NEWER_BACKUP", "WAS_OPENED"} <= asked.codes and asked.command_with(f"dsm_backup_id={used}"), asked.output
    kept = replaced.paste(asked.command_with("WAS_OPENED"))
    assert kept.code == 0 and "dsm_accept=" not in kept.command_with("dsm_open_service"), kept.output
    stopped = replaced.play("fail_over", **OPENING)
    assert "NEWER_BACKUP" in stopped.codes and f"dsm_backup_id={used}" in stopped.summary, stopped.output


def test_leaving_an_option_out_answers_no_question(prepared: GuideSite) -> None:
    prepared.wait(HOUR)
    prepared.lose_production()
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    unconfirmed = {**OPENING, "dsm_accepted_by": "", "dsm_confirm": ""}
    assert "old (target: 2 h)" in prepared.play("fail_over", "--check", **OPENING).summary
    assert prepared.play("fail_over", dsm_disaster_at=now, dsm_target_data_loss="10min", **unconfirmed).code != 0
    asked = prepared.play("fail_over", "--check", **OPENING)
    assert asked.codes == {"NEWER_BACKUP"}, asked.output
    assert f"specified dsm_disaster_at={now}" in asked.field("Error")
    assert prepared.play("fail_over", "--check", dsm_target_data_loss="2h", **OPENING).code == 0


def test_the_default_target_follows_the_schedule_and_no_outage_is_assumed(prepared: GuideSite) -> None:
    prepared.variables["dsm_target_data_loss"] = None
    lost_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now() + HOUR))
    prepared.lose_production()
    prepared.wait(5 * HOUR)
    stopped = prepared.play("fail_over", dsm_disaster_at=" ", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"} and not prepared.served_by(), stopped.output
    assert "(target: 2 h)" in stopped.field("Error") and "dsm_disaster_at" in stopped.field("Next")

    played = prepared.play("fail_over", dsm_disaster_at=lost_at, **OPENING)
    assert played.code == 0 and prepared.served_by(), played.output
    (path,) = prepared.file("store1", STORE).glob("*/drills/recovery-*.json")
    record = json.loads(path.read_text())
    assert record["disaster_at"] == lost_at and record["data_loss"]["met"]


def test_a_setting_that_cannot_be_read_stops_what_it_guards(prepared: GuideSite) -> None:
    guards = ("dsm_target_data_loss", "dsm_keep_wiped_days", "dsm_keep", "dsm_fail_when")
    prepared.variables.update(dict.fromkeys(guards, "{{ renamed }}"), dsm_recovery_kit_days="31d")
    assert "VARIABLE_UNREADABLE: dsm_keep refers to renamed" in prepared.play("prune_backups").summary
    reported = prepared.play("report_readiness")
    assert reported.code != 0, reported.output
    readiness = reported.summary
    assert "AT RISK" in readiness and "dsm_keep_wiped_days refers" in readiness and "kit_days must be" in readiness
    prepared.lose_production()
    asked = prepared.play("fail_over", "--check", **OPENING)
    assert asked.codes == {"NEWER_BACKUP"} and "dsm_target_data_loss refers to renamed" in asked.summary, asked.output
