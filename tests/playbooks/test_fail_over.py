# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``fail_over`` restores the newest backup of a lost production on a DR node."""

from __future__ import annotations

import json
from typing import Any

import pytest
from guide_site import GuideSite
from playbook_site import API_CA, NODES, OUT_OF_REGION, STORE, Played, Site

CHANGES = ("isolate", "cluster_reset", "cluster_create", "restore")
OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}


def modules(played: Played) -> list[str]:
    """Return the modules that changed the DR node."""
    return [module for module, _host in played.ran(*CHANGES)]


@pytest.mark.core
def test_the_newest_backup_is_restored_in_isolation_and_proved(recovery: tuple[Site, Played]) -> None:
    site, played = recovery
    assert played.code == 0, played.output
    assert modules(played) == ["isolate", "cluster_create", "restore"]
    assert site.world.hosts["dr1"].isolated
    assert site.cluster_on("dr1") not in ("", site.production)
    assert site.events("restored", "proved") == [("restored", "dr1"), ("proved", "dr1")]
    (proved,) = (call.args["data"] for call in played.calls if call.args.get("kind") == "proved")
    assert proved["version"] == site.world.hosts["dr1"].release and proved["platform_id"]
    (record,) = (json.loads(path.read_text()) for path in site.file("store1", STORE).glob("*/drills/*.json"))
    assert (record["scenario"], record["result"]) == ("failover", "passed") and record["sentence"] in played.output


def test_clients_are_served_after_at_most_48_module_calls(prepared: Site) -> None:
    """With pipelining, each is one run of SSH. Only ``copy`` needs more."""
    prepared.lose_production()
    played = prepared.play("fail_over", **OPENING, dsm_report_directory=str(prepared.top / "reports"))
    assert played.code == 0, played.output
    served = [call.args.get("state") for call in played.calls].index("served")
    called = [call.module for call in played.calls[: served + 1]]
    assert len(called) <= 48 and not {"copy", "backup_info", "report_page"} & set(called), called
    assert len(list((prepared.top / "reports").glob("*.html"))) == 1
    (evidence,) = (call.args["data"] for call in played.calls if call.args.get("kind") == "fenced")
    assert evidence["probed_from"] == ["localhost", "store1"]
    (record,) = (json.loads(path.read_text()) for path in prepared.file("store1", STORE).glob("*/drills/*.json"))
    assert [step["name"] for step in record["steps"]] == ["copy", "create", "restore", "start", "prove"]


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_run_that_stops_before_clients_come_writes_its_page(prepared: Site) -> None:
    prepared.lose_production()
    prepared.fail("generation_label", "dr1", "BUSY")
    played = prepared.play("fail_over", **OPENING, dsm_report_directory=str(prepared.top / "reports"))
    assert played.code != 0 and "BUSY" in played.summary, played.output
    (page,) = (prepared.top / "reports").glob("recovery-*.html")
    assert f"Report: {page}" in played.summary


@pytest.mark.core
@pytest.mark.plain
def test_an_interrupted_recovery_goes_on_with_its_record(prepared: Site) -> None:
    prepared.lose_production()
    prepared.kill_before("restore", "dr1")
    assert prepared.play("fail_over", dsm_confirm="dr1").code != 0
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert (played.code, modules(played)) == (0, ["restore"]), played.output
    (record,) = (json.loads(path.read_text()) for path in prepared.file("store1", STORE).glob("*/drills/*.json"))
    assert record["result"] == "passed" and "create" in [one["name"] for one in record["steps"]]
    assert f"Step 2 of 3: restore backup {record['backup']['id']} on dr1" in played.output


def recorded(site: Site) -> dict[str, Any]:
    (record,) = (json.loads(path.read_text()) for path in site.file("store1", STORE).glob("*/drills/*.json"))
    return dict(record)


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_the_record_reaches_over_all_runs_to_served_clients(recovered: Site) -> None:
    recovered.fail("lead", "localhost", "DNS_REFUSES")
    assert recovered.play("fail_over", **OPENING).code != 0
    assert "served" not in recorded(recovered)
    played = recovered.play("fail_over", **OPENING)
    record = recorded(recovered)
    assert (played.code, record["result"], len(record["runs"])) == (0, "passed", 3), played.output
    assert record["served"]["complete"] and record["served"]["sentence"] in played.output
    assert "clients reach the recovery" in record["proved"]


def test_a_failover_to_the_last_member_of_a_restored_cluster_has_its_own_record(replaced: Site) -> None:
    assert replaced.play("expand_cluster").code == 0
    first = recorded(replaced)
    for name in ("spare1", "spare2"):
        replaced.world.hosts[name].alive = False
    refused = replaced.play("fail_over", dsm_confirm="dr1", dsm_attested_by="Bob")
    played = replaced.paste(refused.command_with("STRANDED_MEMBER"))
    assert "restore" in modules(played), played.output
    paths = sorted(replaced.file("store1", STORE).glob("*/drills/*.json"))
    earlier, later = (json.loads(path.read_text()) for path in paths)
    assert earlier == first
    assert later["result"] == "passed" and "approved" not in later


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_run_that_finds_clients_served_ends_the_record(recovered: Site) -> None:
    recovered.kill_before("drill", "store1")
    assert recovered.play("fail_over", **OPENING).code != 0
    played = recovered.play("fail_over", **OPENING)
    assert (played.code, recorded(recovered)["served"]["complete"]) == (0, False), played.output


def test_clients_are_served_although_no_page_can_be_written(prepared: Site) -> None:
    prepared.lose_production()
    for _each_page in range(2):
        prepared.fail("report_page", "localhost", "DISK_FULL")
    played = prepared.play("fail_over", dsm_report_directory=str(prepared.top / "reports"), **OPENING)
    assert played.code == 0 and prepared.served_by() == prepared.cluster_on("dr1"), played.output
    assert len(recorded(prepared)["runs"]) == 1
    assert "The report could not be written" in played.summary


def test_secrets_that_a_restore_step_needs_are_looked_for_before_anything_changes(prepared: Site) -> None:
    prepared.variables["dsm_restore_steps"] = [{"name": "restore", "argv": ["restore", "{archive}", "{secrets}"]}]
    prepared.lose_production()
    refused = prepared.play("fail_over", "--check", dsm_confirm="dr1")
    assert refused.code != 0 and "SECRETS_MISSING" in refused.codes, refused.output
    secrets = prepared.file("dr1", "/etc/dsm/secrets.yaml")
    secrets.write_bytes(b"\x94\x9d\x17\x62")
    secrets.chmod(0o644)
    refused = prepared.play("fail_over", dsm_confirm="dr1")
    assert refused.code != 0 and {"SECRETS_EXPOSED", "SECRETS_INVALID"} <= set(refused.codes), refused.output
    assert modules(refused) == []
    secrets.write_text("kind: Secret")
    secrets.chmod(0o600)
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output


def test_clients_are_led_to_the_recovery_once_and_backups_begin_again(recovered: Site) -> None:
    here = recovered.cluster_on("dr1")
    played = recovered.play("fail_over", **OPENING)
    assert (played.code, modules(played)) == (0, []), played.output
    assert recovered.world.service == here and not recovered.world.hosts["dr1"].isolated
    assert recovered.events("fenced", "accepted") == [
        ("fenced", recovered.production[:16]),
        ("accepted", here[:16]),
    ]
    assert played.ran("backup_run") == [("backup_run", "dr1")] and played.ran("backup_verify")

    again = recovered.play("fail_over", **OPENING)
    assert (again.code, again.ran(*CHANGES, "lead", "backup_run")) == (0, []), again.output


def test_backups_begin_again_although_the_lost_production_delivered_one_more(recovered: GuideSite) -> None:
    """The delivery host had it, and the inventory already calls the recovery production."""
    recovered.let_delivery_host_survive()
    recovered.deliver_scheduled("last hour")
    recovered.groups["dsm_nodes"], recovered.groups["dsm_dr_nodes"] = ["dr1"], ["dr2"]
    assert recovered.play("ship_backups").code == 0 and len(recovered.events("shipped")) == 2
    recovered.groups["dsm_nodes"], recovered.groups["dsm_dr_nodes"] = list(NODES), ["dr1"]
    refused = recovered.play("fail_over", **OPENING)
    assert refused.codes == {"NEWER_BACKUP"}, refused.output
    played = recovered.paste(refused.command_with("dsm_accept=NEWER_BACKUP"))
    assert played.code == 0 and played.ran("backup_run") == [("backup_run", "dr1")], played.output
    assert "apply-config" in recovered.world.hosts["dr1"].operations


def test_the_first_backup_is_that_of_the_opened_recovery(recovered: Site) -> None:
    """The recovery on dr1 was given up, and is still there. It was never opened to clients, so it does not matter."""
    recovered.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    played = recovered.play("fail_over", **{**OPENING, "dsm_confirm": "dr2"}, dsm_accept=["NO_BACKUP"])
    assert played.code == 0 and recovered.world.service == recovered.cluster_on("dr2"), played.output
    assert played.ran("backup_run") == [("backup_run", "dr2")]


def fencing_error(played: Played) -> str:
    """Return the cause that the NOT_FENCED error reports."""
    (error,) = (error for error in played.entries("Error") if error.startswith("NOT_FENCED"))
    return error


def test_production_that_only_the_controller_cannot_reach_is_alive(recovered: Site) -> None:
    recovered.bring_production_back()
    recovered.world.cut_off = True
    played = recovered.play("fail_over", **OPENING)
    assert played.code != 0, played.output
    assert "dc1-n1" in fencing_error(played)
    assert "PRODUCTION IS ALIVE" in played.output
    assert played.ran("lead", "unisolate") == [] == recovered.events("fenced", "accepted")


@pytest.mark.core
def test_production_is_found_although_its_service_name_leads_nowhere(recovered: Site) -> None:
    """Only its API responds, and only to the store."""
    recovered.bring_production_back()
    recovered.world.cut_off = True
    recovered.variables["dsm_service_address"] = "192.0.2.99"
    played = recovered.play("fail_over", **OPENING)
    assert played.code != 0, played.output
    assert any(node in fencing_error(played) for node in NODES)
    assert played.ran("lead", "unisolate") == [] == recovered.events("accepted")


def test_a_redirection_fails_while_clients_cannot_reach_the_recovery(recovered: Site) -> None:
    """Only the controller can pass the isolation."""
    recovered.isolate_by_commands()
    recovered.variables["dsm_unisolate_argv"] = None
    refused = recovered.play("fail_over", **OPENING)
    assert refused.code != 0 and "ISOLATION_STAYS" in refused.codes and refused.ran("lead") == [], refused.output
    refused = recovered.play("fail_over", dsm_accept=["ISOLATION_STAYS"], **OPENING)
    assert refused.code != 0 and "SERVICE_UNREACHABLE" in refused.codes, refused.output
    assert refused.ran("backup_run") == []

    recovered.world.hosts["dr1"].isolated = False
    played = recovered.play("fail_over", **OPENING)
    assert played.code == 0 and recovered.served_by() == recovered.cluster_on("dr1"), played.output


def test_clients_are_not_led_to_a_cluster_that_cannot_be_checked(recovered: Site) -> None:
    played = recovered.play("fail_over", **OPENING, dsm_api_ca="", dsm_node_api_ca=API_CA)
    assert played.code != 0 and "API_CERTIFICATE" in played.codes and played.ran("lead") == []


def test_a_drill_that_was_cut_off_gives_way_to_the_newest_backup(cut_off: Site) -> None:
    drill = cut_off.cluster_on("dr1")
    assert cut_off.play("ship_backups", dsm_backup_now=True).code == 0
    cut_off.lose_production()
    played = cut_off.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert [module for module in modules(played) if module != "isolate"] == [
        "cluster_reset",
        "cluster_create",
        "restore",
    ]
    assert drill and cut_off.cluster_on("dr1") not in ("", drill)
    restored = [call.args["candidates"][0]["id"] for call in played.calls if call.module == "restore"]
    assert restored == [cut_off.events("shipped")[-1][1]]


def test_a_recovery_is_started_over_on_the_word_of_a_person(recovered: Site) -> None:
    before = recovered.cluster_on("dr1")
    refused = recovered.play("fail_over", dsm_confirm="dr1", dsm_start_over=True)
    assert refused.code != 0 and modules(refused) == [], refused.output
    assert "NOT_ATTESTED" in refused.codes and "dsm_attested_by" in refused.output

    played = recovered.play("fail_over", dsm_confirm="dr1", dsm_start_over=True, dsm_attested_by="Ada")
    assert played.code == 0 and "cluster_reset" in modules(played), played.output
    assert recovered.cluster_on("dr1") not in ("", before)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_recovery_of_three_nodes_is_started_over_as_a_whole(expanded: Site) -> None:
    over = {"dsm_confirm": "dr1", "dsm_start_over": True, "dsm_attested_by": "Ada"}
    expanded.variables.update(dsm_service_name="spare1", dsm_service_address=OUT_OF_REGION["spare1"])
    refused = expanded.play("fail_over", **over)
    assert refused.code != 0 and "SERVICE_LEADS_HERE" in refused.codes and modules(refused) == [], refused.output

    expanded.variables.clear()
    production, expanded.world.service = expanded.world.service, expanded.cluster_on("dr1")
    expanded.world.behind_balancer = True
    refused = expanded.play("fail_over", **over)
    assert refused.code != 0 and "SERVICE_LEADS_HERE" in refused.codes and modules(refused) == [], refused.output

    expanded.world.service = production
    played = expanded.play("fail_over", dsm_accept="ONLY_COPY", **over)
    assert played.code == 0, played.output
    assert [host for _module, host in played.ran("cluster_reset")] == ["spare1", "spare2", "dr1"]
    assert expanded.cluster_on("dr1") and not expanded.cluster_on("spare1")


def test_a_command_with_a_fixed_name_does_not_isolate_another_node(prepared: Site) -> None:
    prepared.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    prepared.variables["dsm_isolate_argv"] = ["isolate", "dr2"]
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code != 0 and "COMMAND_NAMES_OTHER_HOST" in played.codes and modules(played) == [], played.output


@pytest.mark.core
def test_accepted_is_what_a_new_value_proved_through_the_service_name(recovered: Site) -> None:
    """The old production has the same keys, and may still respond behind its load balancer."""
    recovered.bring_production_back()
    recovered.world.behind_balancer = True
    refused = recovered.play("fail_over", **OPENING)
    assert refused.code != 0 and "NOT_FENCED" in refused.codes, refused.output
    assert recovered.world.service == recovered.production

    recovered.lose_production()
    recovered.variables["dsm_open_service_steps"] = [{"name": "lead no client", "argv": ["date"]}]
    refused = recovered.play("fail_over", **OPENING)
    assert refused.code != 0 and refused.ran("backup_run") == [], refused.output

    del recovered.variables["dsm_open_service_steps"]
    played = recovered.play("fail_over", **OPENING)
    assert played.code == 0 and recovered.world.service == recovered.cluster_on("dr1"), played.output
    assert recovered.events("accepted")


@pytest.mark.parametrize(
    ("wish", "code", "shown"),
    [
        ("before:22.11.2026 12:00", "BACKUP_TIME_INVALID", "before:YYYY-MM-DDTHH:MM:SSZ"),
        ("before:2026-01-01T00:30:00+01:00", "NO_BACKUP", "2025-12-31T23:30:00Z"),
    ],
)
def test_the_time_of_a_backup_has_a_zone(prepared: Site, wish: str, code: str, shown: str) -> None:
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_backup_id=wish)
    assert played.code != 0 and modules(played) == [], played.output
    assert code in played.codes and shown in played.output


def test_a_backup_that_cannot_be_opened_is_stepped_back_from(prepared: Site) -> None:
    (golden,) = prepared.events("shipped")
    prepared.world.clusters[prepared.production].sealed_for.remove("dr1")
    assert prepared.play("ship_backups", dsm_backup_now=True).code == 0
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert modules(played).count("restore") == 2 and prepared.cluster_on("dr1")
    newest = prepared.events("shipped")[-1]
    assert newest != golden
    assert f"after backup {golden[1]}" in played.field("Data loss")
    assert f"(KEY_DID_NOT_OPEN): {newest[1]}" in played.summary


def test_an_unrelated_acceptance_makes_no_backup_openable(prepared: Site) -> None:
    prepared.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    prepared.lose_production()
    played = prepared.play("fail_over", dsm_confirm="dr2", dsm_accept=["MEMBERSHIP_CHANGING"])
    assert played.code != 0 and "NO_BACKUP" in played.codes and modules(played) == [], played.output


def test_without_an_api_key_a_person_vouches_for_the_recovery(prepared: Site) -> None:
    prepared.lose_production()
    prepared.variables["dsm_api_key"] = ""
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code != 0 and "CANARY_NOT_PROVED" in played.codes and modules(played) == [], played.output

    opened = prepared.play("fail_over", dsm_accept=["CANARY_NOT_PROVED"], **OPENING)
    assert (opened.code, modules(opened)) == (0, ["isolate", "cluster_create", "restore"]), opened.output
    assert prepared.events("restored", "proved") == [("restored", "dr1")]
    assert "Its keys were not checked." in opened.summary and "Failed on" not in opened.output
    assert prepared.world.service == prepared.cluster_on("dr1") and prepared.events("accepted")


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_node_that_was_removed_and_not_reset_is_used(site: Site) -> None:
    site.kill_before("cluster_reset", "dr1")
    assert site.play("prepare_dr_node", dsm_confirm="dr1").code != 0
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert [module for module in modules(played) if module != "isolate"] == [
        "cluster_reset",
        "cluster_create",
        "restore",
    ]


def test_the_dr_node_and_the_store_are_inventory_enough(prepared: Site) -> None:
    prepared.lose_production()
    prepared.groups = {"dsm_dr_nodes": ["dr1"], "dsm_store": ["store1"]}
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0, played.output
    probed = next(call.args["isolation"] for call in played.calls if call.module == "cluster_create")
    assert {one["address"] for one in probed["production_endpoints"]} == set(NODES.values())


def test_an_isolation_that_refuses_can_be_accepted(prepared: Site) -> None:
    prepared.isolate_by_commands()
    prepared.lose_production()
    prepared.world.rejecting = True
    refused = prepared.play("fail_over", dsm_confirm="dr1")
    assert refused.code != 0 and "ISOLATION_UNPROVED" in refused.codes, refused.output
    played = prepared.play("fail_over", dsm_confirm="dr1", dsm_accept=["ISOLATION_UNPROVED"])
    assert played.code == 0 and prepared.cluster_on("dr1"), played.output


def test_a_limit_without_the_confirmed_node_is_refused(prepared: Site) -> None:
    """test_expand_cluster.py has a test of a limit that contains the confirmed node."""
    prepared.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    prepared.lose_production()
    played = prepared.play("fail_over", "--limit", "dr1", dsm_confirm="dr2")
    assert played.code != 0 and "HOST_NOT_IN_LIMIT" in played.codes and played.calls == [], played.output


def test_the_plan_begins_with_what_is_still_alive(prepared: Site) -> None:
    played = prepared.play("fail_over", "--check", dsm_confirm="dr1")
    assert (played.code, modules(played)) == (0, []), played.output
    plan = played.output.split("Show the steps]")[1]
    assert plan.index("dc1-n1") < plan.index("restore")


@pytest.mark.core
def test_check_mode_tells_that_clients_would_be_led_to_the_recovery(prepared: Site) -> None:
    prepared.lose_production()
    played = prepared.play("fail_over", "--check", dsm_confirm="dr1", dsm_open_service=True)
    assert played.code == 0 and "redirect clients to dr1" in played.output, played.output


def test_a_host_that_falls_silent_between_two_steps_fails_the_run(cut_off: Site) -> None:
    """The next plan has no steps then, as if the goal were reached."""
    cut_off.lose_production()
    cut_off.world.hosts["dr1"].operations.clear()
    cut_off.world.fragile = ["dr1"]
    played = cut_off.play("fail_over", dsm_confirm="dr1")
    assert played.ran("cluster_reset", "restore") == [("cluster_reset", "dr1")]
    assert played.code != 0 and "NODE_UNREADABLE" in played.codes, played.output


@pytest.mark.core
def test_the_event_log_is_read_again_after_the_copy_which_may_take_long(recovery: tuple[Site, Played]) -> None:
    """Modules get no old one, and without it the new cluster would not note which production it replaces."""
    order = [call.module for call in recovery[1].calls]
    assert "ledger" in order[order.index("isolate") : order.index("cluster_create")]


def test_the_service_may_have_the_address_of_the_dr_node(recovered: Site) -> None:
    played = recovered.play("fail_over", dsm_service_address=recovered.world.hosts["dr1"].address, **OPENING)
    assert played.code == 0 and recovered.events("accepted"), played.output
