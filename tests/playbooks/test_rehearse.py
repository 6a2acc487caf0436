# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``rehearse`` tests the recovery while production works, and leaves nothing behind."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest
from playbook_site import RELEASE, ROOT, STORE, Site

CHANGES = ("isolate", "cluster_reset", "cluster_create", "restore", "unisolate")


@pytest.mark.core
def test_a_rehearsal_restores_in_isolation_and_leaves_the_node_as_it_was(prepared: Site) -> None:
    # The controller uses a port forward, which the store cannot use.
    prepared.hostvars.setdefault("dr1", {})["ansible_port"] = 9022
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code == 0, played.output
    (push,) = [call.args["push"] for call in played.calls if call.args.get("push")]
    assert (push["host"], push["port"]) == (prepared.world.hosts["dr1"].address, "22")
    modules = [module for module, _host in played.ran(*CHANGES)]
    assert modules == ["isolate", "cluster_create", "restore", "cluster_reset", "unisolate"]
    (record,) = prepared.file("store1", STORE).glob("*/drills/*.json")
    recorded = json.loads(record.read_text())
    assert recorded["isolation"] == {"by": "firewall", "doubts": []} and recorded["wipe"] == {"kept": None}
    (restore,) = [call for call in played.calls if call.module == "restore"]
    assert recorded["backup"]["sha256"] == restore.args["candidates"][0]["sha256"]
    assert "only the canary keys" in recorded["not_proved"][0] and recorded["collection_version"]
    assert prepared.cluster_on("dr1") == "" and not prepared.world.hosts["dr1"].isolated
    assert not list(prepared.file("dr1", "/var/lib/kmsops-staging").iterdir())
    assert prepared.events("restored", "proved", "trial_reset") == [
        ("restored", "dr1"),
        ("proved", "dr1"),
        ("trial_reset", "dr1"),
    ]


def test_a_drill_that_was_cut_off_before_its_proof_is_not_continued(prepared: Site) -> None:
    """The next record would have the time of the last steps as the recovery time."""
    prepared.kill_before("restore", "dr1")
    prepared.play("rehearse", dsm_rehearsal_host="dr1")
    planned = prepared.play("rehearse", "--check", dsm_rehearsal_host="dr1")
    assert (
        "1. wipe dr1 2. copy the backup to dr1 3. isolate dr1 4. create a cluster on dr1 for a rehearsal"
        in planned.summary
    ), planned.output


def test_after_a_drill_that_was_cut_off_the_next_one_is_whole(cut_off: Site) -> None:
    drill = cut_off.cluster_on("dr1")
    played = cut_off.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code == 0, played.output
    modules = [module for module, _host in played.ran(*CHANGES)]
    assert [module for module in modules if "isolate" not in module] == [
        "cluster_reset",
        "cluster_create",
        "restore",
        "cluster_reset",
    ]
    assert drill and cut_off.cluster_on("dr1") == "" and not cut_off.world.hosts["dr1"].isolated


def test_a_recovery_is_neither_cut_off_nor_wiped(prepared: Site) -> None:
    """The last step of the recovery failed, and clients were redirected to it by hand."""
    prepared.lose_production()
    prepared.fail("canary", "localhost", "OUT_OF_ORDER")
    assert prepared.play("fail_over", dsm_confirm="dr1").code != 0
    recovery = prepared.world.service = prepared.cluster_on("dr1")
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and played.ran(*CHANGES) == [], played.output
    assert {"PRODUCTION_SILENT", "NODE_HOLDS_RECOVERY"} <= played.codes
    assert recovery and prepared.cluster_on("dr1") == recovery


@pytest.mark.parametrize("module", ["cluster_create", "cluster_reset"])
def test_the_host_is_clean_after_a_step_that_failed(prepared: Site, module: str) -> None:
    prepared.fail(module, "dr1", "OUT_OF_ORDER")
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "OUT_OF_ORDER" in played.codes
    assert prepared.cluster_on("dr1") == "" and not prepared.world.hosts["dr1"].isolated, played.output


def test_what_would_prove_the_rehearsal_is_tried_before_it_begins(prepared: Site) -> None:
    prepared.variables["dsm_api_ca"] = ""
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and played.ran(*CHANGES) == [], played.output
    assert "API_CERTIFICATE" in played.codes


def drills(site: Site) -> list[dict[str, Any]]:
    """Return the records of all drills in the store."""
    return [json.loads(path.read_text()) for path in sorted(site.file("store1", STORE).glob("*/drills/*.json"))]


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_drill_is_recorded_with_its_times_and_what_it_proved(prepared: Site) -> None:
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", awx_job_id=4711, awx_user_name="ada")
    assert played.code == 0, played.output
    (drill,) = drills(prepared)
    assert (drill["result"], drill["operator"], drill["job"], drill["node"]) == ("passed", "ada", "4711", "dr1")
    assert [one["name"] for one in drill["steps"]] == ["copy", "create", "restore", "start", "prove", "clean up"]
    assert {one["result"] for one in drill["steps"]} == {"ok"} and drill["objects"] == drill["objects_before"] == 3
    assert drill["versions"] == {"production": RELEASE, "node": RELEASE}
    assert drill["nodes_before"] == drill["nodes_after"] and drill["nodes_before"][0]["config"]
    prepared.fail("restore", "dr1", "OUT_OF_ORDER")
    failed = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert failed.code != 0 and "OUT_OF_ORDER" in failed.codes, failed.output
    drill = drills(prepared)[-1]
    assert (drill["result"], drill["sentence"]) == (
        "failed",
        "Failed on dr1: the restore failed, or could not be checked.",
    )
    assert [one["name"] for one in drill["steps"] if "OUT_OF_ORDER" in one["message"]] == ["restore"]
    assert drill["ended"] and prepared.cluster_on("dr1") == ""


@pytest.mark.slow(reason="a rehearsal for each scenario")
def test_the_scenarios_of_the_examples(prepared: Site) -> None:
    for path in sorted((ROOT / "examples" / "scenarios").iterdir()):
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(prepared.world.now()))
        more = {"dsm_backup_id": f"before:{now}"} if path.stem == "corrupted" else {}
        played = prepared.play("rehearse", f"--extra-vars=@{path}", dsm_rehearsal_host="dr1", **more)
        assert played.code == 0, played.output
        records = sorted(prepared.file("store1", STORE).glob("*/drills/*.json"), key=lambda one: one.stat().st_mtime)
        assert json.loads(records[-1].read_text("utf-8"))["scenario"] == path.stem


def test_a_drill_that_dies_and_one_that_is_refused_are_recorded_too(cut_off: Site) -> None:
    (drill,) = drills(cut_off)
    assert (drill["result"], drill["ended"], drill["steps"][-1]["name"]) == ("aborted", None, "clean up")
    cut_off.upgrade("5.6.2919", "dr1")
    refused = cut_off.play("rehearse", dsm_rehearsal_host="dr1", dsm_version_argv=["dsm-release"])
    assert refused.code != 0 and "5.6.2919" in refused.output, refused.output
    drill = drills(cut_off)[-1]
    assert drill["result"] == "failed" and "VERSION" in drill["not_proved"][0], drill


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_drill_that_may_not_begin_is_recorded_with_all_reasons(prepared: Site) -> None:
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", dsm_rehearsal_allowed=False)
    assert played.code != 0 and drills(prepared) == [], "it was none"
    prepared.lose_production()
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", dsm_isolation=None)
    assert played.code != 0 and played.ran(*CHANGES) == [], played.output
    (drill,) = drills(prepared)
    assert (drill["result"], drill["steps"]) == ("failed", []) and drill["ended"]
    assert all(code in drill["not_proved"][0] for code in ("TEMPLATE_MISSING", "PRODUCTION_SILENT")), drill
    prepared.world.hosts["store1"].alive = False
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "PRODUCTION_SILENT" in played.codes, played.output


def test_a_rehearsal_that_is_refused_because_of_its_options_is_recorded(prepared: Site) -> None:
    options = {"dsm_rehearsal_expand": True, "dsm_scenario": "flood", "dsm_rehearsal_checks": [{"name": "empty"}]}
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", **options)
    assert played.code != 0 and played.ran(*CHANGES) == [], played.output
    (drill,) = drills(prepared)
    assert (drill["result"], drill["steps"]) == ("failed", []) and drill["ended"]
    assert all(code in drill["not_proved"][0] for code in ("CONFIRM_MISSING", "SCENARIO_UNKNOWN")), drill


@pytest.mark.slow(reason="it guards no data: it checks what a run reports")
def test_a_rehearsal_that_cannot_be_recorded_says_so_and_fails(prepared: Site) -> None:
    prepared.fail("drill", "store1", "DISK_FULL")
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "NOT_RECORDED" in played.summary and "DISK_FULL" in played.summary, played.output
    assert prepared.events("proved") and prepared.cluster_on("dr1") == ""


@pytest.mark.parametrize("module", ["cluster_create", "restore", "cluster_reset"])
def test_a_rehearsal_cleans_up_if_the_store_is_lost_meanwhile(prepared: Site, module: str) -> None:
    prepared.world.lost_at[module] = "store1"
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and "NOT_RECORDED" in played.summary, played.output
    assert prepared.cluster_on("dr1") == "" and not prepared.world.hosts["dr1"].isolated, played.output


def test_a_clean_up_that_is_refused_says_that_the_node_stays_isolated(prepared: Site) -> None:
    prepared.world.hosts["dr1"].operations.clear()
    prepared.world.fragile = ["dr1"]
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1")
    assert played.code != 0 and prepared.world.hosts["dr1"].isolated, played.output
    assert "ISOLATION_STAYS" in played.field("Error")
    assert "let the rehearsal" not in played.summary.lower()


def test_a_rehearsal_that_nobody_confirmed_needs_no_clean_up(prepared: Site) -> None:
    played = prepared.play("rehearse")
    assert "CONFIRM_MISSING" in played.summary and "ISOLATION_STAYS" not in played.output
