# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A decision in the inventory is reported, and never decides which data clients get."""

from __future__ import annotations

import json
import time

import pytest
from guide_site import GuideSite

DAY = 86400
RESTORE = "kmsops.fortanix_dsm.dr_restore"
OPEN = "kmsops.fortanix_dsm.open_service"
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


def play_roles(site: GuideSite, calls: dict):
    (site.top / "own.yml").write_text(json.dumps([{"hosts": "dr1", "gather_facts": False, **calls}]))
    return site.play("own.yml", dsm_confirm="dr1", dsm_accepted_by="Ada")


def test_a_backup_that_was_chosen_for_one_role_does_not_count_for_the_next(
    prepared: GuideSite, old_backup: str
) -> None:
    prepared.variables["dsm_accept"] = ["TOO_FEW_SPARES", "NEWER_BACKUP"]
    prepared.lose_production()
    choice = {"dsm_backup_id": old_backup}
    # Ansible accepts only a role's options as its parameters.
    rejected = play_roles(prepared, {"roles": [{"role": RESTORE, **choice}, OPEN]})
    assert rejected.code != 0 and "dsm_backup_id. Supported parameters" in rejected.output and not rejected.calls

    calls = [
        {"roles": [{"role": RESTORE, "vars": choice}, OPEN]},
        *(
            {"tasks": [{action: {"name": RESTORE}, "vars": choice}, {action: {"name": OPEN}}]}
            for action in ("ansible.builtin.import_role", "ansible.builtin.include_role")
        ),
    ]
    restores = []
    for call in calls:
        stopped = play_roles(prepared, call)
        restores += stopped.ran("restore")
        assert stopped.codes == {"NEWER_BACKUP"} and not prepared.served_by(), stopped.output
        assert "The inventory sets dsm_accept" in stopped.output
        assert len(restores) == 1, "no other backup is restored"

    del prepared.variables["dsm_accept"]
    played = play_roles(prepared, {"vars": choice, "roles": [RESTORE, OPEN]})
    assert played.code == 0 and "new key" not in served_keys(prepared), played.output


def test_a_backup_id_in_the_inventory_stops_a_failover_but_not_shipping(prepared: GuideSite, old_backup: str) -> None:
    prepared.hostvars["dr1"] = {"dsm_backup_id": old_backup, "dsm_start_over": False}
    prepared.hostvars["store1"] = {"dsm_accept": ["LARGE_EXPIRY"]}
    prepared.variables.update(dsm_also_dead="{{ renamed }}", dsm_disaster_at="yesterday")
    checked = prepared.play("check_setup")
    errors = [error.code for error in checked.data.select("error")]
    assert checked.code != 0 and errors.count("CHOICE_IN_INVENTORY") == 4, checked.output
    readiness = prepared.play("report_readiness")
    assert "AT RISK" in readiness.field("Result") and "dsm_accept" in readiness.summary, readiness.output
    assert prepared.play("ship_backups").code == 0

    prepared.lose_production()
    stopped = prepared.play("fail_over", dsm_backup_id="", **OPENING)
    assert stopped.codes == {"CHOICE_IN_INVENTORY"} and not prepared.cluster_on("dr1"), stopped.output
    assert stopped.command_with(f"dsm_backup_id={old_backup}")
    played = prepared.paste(stopped.command_with("dsm_backup_id=latest"))
    assert played.code == 0 and "new key" in served_keys(prepared), played.output


@pytest.mark.plain
def test_a_playbook_can_repeat_a_value_of_the_inventory(site: GuideSite) -> None:
    """The values are equal, so only their origin can tell them apart."""
    decisions = {"dsm_open_service": True, "dsm_accept": ["CANARY_NOT_PROVED"]}
    site.variables.update(decisions)

    def expect(name: str, value: object) -> dict:
        return {"ansible.builtin.assert": {"that": f"'{name}' | kmsops.fortanix_dsm._setting == {value!r}"}}

    ignored = [expect("dsm_open_service", False), expect("dsm_accept", [])]
    counted = [expect(name, value) for name, value in decisions.items()]
    play = {"hosts": "dr1", "gather_facts": False}
    plays = [
        {**play, "tasks": [*ignored, {"block": counted, "vars": decisions}, *ignored]},
        {**play, "vars": decisions, "tasks": counted},
    ]
    (site.top / "own.yml").write_text(json.dumps(plays))
    played = site.play("own.yml")
    assert played.code == 0, played.output


def test_a_disaster_time_in_the_inventory_does_not_excuse_old_data(prepared: GuideSite) -> None:
    lost_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
    prepared.variables.update(dsm_disaster_at=lost_at, dsm_accept=["NEWER_BACKUP"])
    prepared.lose_production()
    prepared.wait(20 * DAY)
    stopped = prepared.play("fail_over", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"}, stopped.output
    assert "dsm_accept=NEWER_BACKUP:age:" in stopped.command_with("dsm_accept="), "it omits the ignored override"
    assert stopped.summary.count("inventory sets dsm_disaster_at") == 1, stopped.output

    played = prepared.play("fail_over", dsm_disaster_at=lost_at, **OPENING)
    assert played.code == 0 and prepared.served_by(), played.output


def test_an_approver_in_the_inventory_admits_no_clients(recovered: GuideSite) -> None:
    recovered.variables["dsm_accepted_by"] = "Ada"
    stopped = recovered.play("fail_over", dsm_confirm="dr1", dsm_open_service=True)
    assert stopped.data.codes("error") == ["CHOICE_IN_INVENTORY"], stopped.output
    assert recovered.world.hosts["dr1"].isolated and not recovered.served_by()
    assert stopped.command_with("dsm_accepted_by=")


def test_a_role_option_in_the_inventory_does_not_turn_a_failover_into_a_rehearsal(recovered: GuideSite) -> None:
    recovered.variables["dr_restore_drill"] = True
    played = recovered.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and "inventory sets dr_restore_drill" in played.summary, played.output
