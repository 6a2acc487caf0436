# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``report_readiness`` says whether production could be recovered right now."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from playbook_site import STORE, Played, Site


def report(site: Site, **variables: Any) -> tuple[Played, dict[str, Any]]:
    """Run the playbook. Returns its result, and the report that it wrote."""
    path = site.file("store1", STORE).parent / "readiness.json"
    path.unlink(missing_ok=True)
    played = site.play("report_readiness", dsm_readiness_output=str(path), **variables)
    return played, json.loads(path.read_text()) if path.exists() else {}


def states(found: dict[str, Any]) -> dict[str, str]:
    """Return the state of all facts that are not good, by code."""
    return {one["code"]: one["state"] for one in found["facts"] if one["state"] != "good"}


@pytest.mark.core
def test_a_node_that_was_prepared_can_take_over_until_production_is_upgraded(just_prepared: Site) -> None:
    played, found = report(just_prepared)
    assert played.code != 0 and found["verdict"] == "at_risk", played.output
    assert found["recovery"]["node"] == "dr1" and set(states(found)) == {"RECOVERY_TIME", "NODE_RELEASE"}
    assert "AT RISK" in played.output.partition("\nSUMMARY ")[2].split("\n")[1]

    just_prepared.upgrade("5.6.2919", *just_prepared.groups["dsm_nodes"])
    # The first backup may have been made before the upgrade.
    for backup in ("monday", "tuesday"):
        just_prepared.deliver_scheduled(backup)
        assert just_prepared.play("ship_backups").code == 0
    played, found = report(just_prepared)
    assert played.code != 0 and found["verdict"] == "not_ready", played.output
    assert states(found)["STALE"] == "bad" and "5.6.2919" in played.output


def test_without_production_and_without_the_node_the_event_log_tells(prepared: Site) -> None:
    prepared.lose_production()
    prepared.world.hosts["dr1"].alive = False
    disaster_at = time.strftime("%FT%TZ", time.gmtime(prepared.world.now() - 60))
    played, found = report(prepared, dsm_disaster_at=disaster_at)
    assert played.code != 0 and found["verdict"] == "not_ready", played.output
    assert found["disaster_at"] == disaster_at and "up to the disaster" in played.field("Data loss")
    assert (states(found)["PRODUCTION"], states(found)["NODE_SILENT"]) == ("at_risk", "bad")
    assert found["recovery"]["node"] == "dr1" and found["nodes"][0]["alive"] is None


def test_a_watcher_with_undelivered_reports_is_a_risk(prepared: Site) -> None:
    memory = prepared.top / "memory.json"
    memory.write_text(json.dumps({"undelivered": [{"kind": "heartbeat"}]}))
    config = prepared.file("store1", "/opt/kmsops/quorum-watch/config.json")
    config.parent.mkdir(parents=True, exist_ok=True)
    config.write_text(json.dumps({"endpoints": [{"name": "n1"}], "memory": str(memory), "notify_argv": ["canary-key"]}))
    played, found = report(prepared)
    assert states(found)["WATCHER_FAILED"] == "at_risk", played.output
    assert "journalctl -u kmsops-quorum-watch" in played.summary and "canary-key" not in played.output


def test_a_second_store_counts_once_it_has_a_recent_backup(just_prepared: Site) -> None:
    site = just_prepared
    site.hostvars = {name: {"dsm_datacenter": "frankfurt"} for name in (*site.groups["dsm_nodes"], "store1")}
    site.hostvars["dr2"] = {"dsm_datacenter": "madrid"}
    site.groups["dsm_second_store"] = ["dr2"]
    site.world.hosts["dr2"].has_dsm = False
    played, found = report(site)
    assert {"SAME_DATACENTER", "BEHIND"} <= set(states(found)), played.output
    assert played.summary.count(".replicate_backups") == 1, played.summary

    for path in (STORE, "/etc/kmsops"):
        site.file("dr2", path).mkdir(parents=True, mode=0o700)
    replicated = site.play("replicate_backups")
    assert replicated.code == 0, replicated.output
    played, found = report(site)
    assert {"SAME_DATACENTER", "BEHIND"}.isdisjoint(states(found)), played.output


def test_the_secrets_of_a_site_without_sgx_must_be_kept(prepared: Site) -> None:
    prepared.world.clusters[prepared.production].server_mode = "Software"
    played, found = report(prepared)
    assert found["verdict"] == "not_ready" and states(found)["SECRETS_NOT_KEPT"] == "bad", played.output
    assert played.command_with("escrow_parts")

    prepared.hostvars["dr1"] = {"dsm_secrets_content": "kind: Secret hunter2"}
    played, found = report(prepared)
    assert "SECRETS_NOT_KEPT" not in states(found) and "hunter2" not in played.output + json.dumps(found)


def test_what_would_refuse_a_failover_is_reported(prepared: Site) -> None:
    prepared.hostvars["dr1"] = {"dsm_serial": "SN-other"}
    prepared.world.hosts["spare1"].alive = prepared.world.hosts["spare2"].alive = False
    played, found = report(prepared)
    assert played.code != 0 and found["recovery"]["node"] is None, played.output
    assert states(found)["SERIAL_MISMATCH"] == "bad" and states(found)["TOO_FEW_SPARES"] == "at_risk"


def test_an_api_key_that_production_rejects_is_reported(prepared: Site) -> None:
    prepared.variables["dsm_api_key"] = "YXBwOndyb25n"
    played, found = report(prepared)
    assert any("status 401" in one["message"] for one in found["facts"] if one["state"] != "good"), played.output
    assert played.ran("canary") == []


def test_a_store_that_does_not_respond_is_never_a_green_job(prepared: Site) -> None:
    prepared.world.hosts["store1"].alive = False
    played, _found = report(prepared)
    assert played.code != 0, played.output
    assert played.field("Result").startswith("NOT READY"), played.summary
    assert "Cannot query store1" in played.field("Backups"), played.summary


def test_after_a_failover_the_new_production_needs_a_dr_node_of_its_own(replaced: Site) -> None:
    """The inventory still has the old production."""
    played, found = report(replaced)
    assert played.code != 0 and states(found)["NO_DR_NODE"] == "bad", played.output
    roles = {one["name"]: one["role"] for one in found["nodes"]}
    assert (roles["dr1"], roles["dc1-n1"], roles["spare1"]) == ("production", "former", "spare")


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_the_pages_are_written_where_people_read_them(prepared: Site) -> None:
    pages = prepared.top / "pages"
    assert prepared.play("rehearse", dsm_rehearsal_host="dr1", dsm_report_directory=str(pages)).code == 0
    prepared.play("report_readiness", dsm_report_directory=str(pages), dsm_fail_when="never")
    drill, readiness = sorted(pages.glob("*.html"))
    assert "Passed" in drill.read_text("utf-8") and readiness.name == "readiness.html"
    assert "dr1" in readiness.read_text("utf-8")


@pytest.mark.slow(reason="unit tests cover the digest and the verdict")
def test_a_rehearsal_proves_only_the_settings_with_which_it_ran(prepared) -> None:
    assert prepared.play("rehearse", dsm_rehearsal_host="dr1").code == 0
    unchanged = prepared.play("report_readiness", dsm_fail_when="at_risk")
    assert unchanged.code == 0, unchanged.output
    prepared.variables["dsm_isolation_allow"] = ["192.0.2.99:443"]
    changed = prepared.play("report_readiness", dsm_fail_when="at_risk")
    assert changed.code != 0 and "current value of dsm_isolation_allow" in changed.summary, changed.output


def test_an_operators_own_option_is_no_mistake_in_the_inventory(just_prepared: Site) -> None:
    """The name resembles ``dsm_probe_password``, but not closely enough to stop a run."""
    played, found = report(just_prepared, dsm_scp_password="of the operator's own templates")
    assert set(states(found)) == {"RECOVERY_TIME", "NODE_RELEASE"}, played.output

    just_prepared.variables["dsm_max_agee"] = "30d"
    played, found = report(just_prepared, dsm_scp_password="of the operator's own templates")
    assert states(found)["VARIABLE_UNKNOWN"] == "at_risk" and "dsm_max_agee" in played.summary, played.output
    assert "dsm_scp_password" not in played.summary
