# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whichever file in the store is damaged, a failover serves clients, or names the file and a way forward that works."""

from __future__ import annotations

import itertools
import pickle
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
from guide_site import GuideSite
from many_backups import fill_store
from module_run import run
from playbook_site import STORE

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import read_ways
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_file
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.packed_catalogue import unpack_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import host_access
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_result import build_plan_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.remedies import REPAIR_EVENT_LOG

OPENING = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
DAMAGE = {
    "truncated": lambda path: path.write_bytes(path.read_bytes()[: path.stat().st_size // 2]),
    "empty": lambda path: path.write_bytes(b""),
    "garbage": lambda path: path.write_bytes(b"\xff\x00{garbage\n" * 9),
    "deleted": Path.unlink,
}


def succeed(module: str, store: Path, **options: Any) -> None:
    answer = run(module, {"store": str(store), **options})
    assert not answer.failed, answer.text


def run_other_jobs(site: GuideSite, store: Path) -> None:
    """Run the jobs that add files of their own to a store."""
    newest = site.events("shipped")[-1][1]
    (site.top / "bundle").write_text("-----BEGIN CMS-----\nMIIB\n-----END CMS-----\n")
    second = site.top / "second"
    second.mkdir()
    for part in ("config", "secrets"):
        succeed("backup_part", store, part=part, src=str(site.top / "bundle"))
    succeed("backup_pin", store, id=newest, state="pinned", who="Ada", why="audit")
    succeed("backup_replicate", second, other={"path": str(store)})
    succeed("backup_replicate", store, other={"path": str(second)})
    succeed("backup_prune", store, keep=2, need=0)
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(ledger_file, "CHECKPOINT_DISTANCE", 0)
        succeed("backup_verify", store, report_only=True)


def list_one_file_per_kind(store: Path) -> list[Path]:
    """Of files that differ only in an ID, a time or the name of a delivery, return the newest."""
    files = sorted(path for path in store.rglob("*") if path.is_file())
    return list({re.sub(r"/data/.*|\d+", "", str(path)): path for path in files}.values())


def plan_again(store: Path, params: dict[str, Any], seen: Any) -> dict[str, Any]:
    """Read the store as a failover does, and plan with everything else that a real run has observed."""
    log = run("ledger", {"store": str(store), "events": False, "brief": True, "catalogue": True}).result
    reports = {**seen.reports, "ledger": {}, "backup_info": {}}
    if problem := host_access.diagnose_unread_store(log):
        reports["missing_store"] = {"store1": problem.as_dict()}
    else:
        reports["ledger"] = {"store1": log}
    if "catalogue" in log:
        reports["backup_info"] = {"store1": unpack_backups(log["catalogue"])}
    # Only in check mode does the first plan include the refusals that follow the restore.
    return build_plan_result(params, seen._replace(reports=reports, given=seen.given._replace(check_mode=True)))


def list_steps(planned: dict[str, Any]) -> list[str]:
    return [step["name"] for step in planned["steps"]]


def check_older_data_is_reported(store: Path, path: Path, planned: dict[str, Any]) -> None:
    """Check that a plan skips the newest backup only if it says so, and asks first if the data may be intact."""
    newest = max(store.glob("*/backups/*"))
    selects_newest = any(note.startswith(f"Selected backup {newest.name}") for note in planned["news"])
    if selects_newest or "restore" not in list_steps(planned):
        return
    if path.parent.name == "data":
        assert any(newest.name in note and "DAMAGED" in note for note in planned["news"]), planned["news"]
    else:
        assert any(f"{newest.name}/{path.name}" in refusal["message"] for refusal in planned["refusals"]), path


def check_way_forward(store: Path, path: Path, params: dict[str, Any], seen: Any) -> None:
    """Follow the advice of any refusal, and check that the failover then redirects clients."""
    if path.parent.name == "data":
        # A failover finds this damage when it copies the backup.
        succeed("backup_verify", store, report_only=True)
    planned = plan_again(store, params, seen)
    refusals = planned["refusals"]
    assert all(path.name in refusal["message"] for refusal in refusals), refusals
    check_older_data_is_reported(store, path, planned)
    if REPAIR_EVENT_LOG[0] in (way for refusal in refusals for way in read_ways(refusal)):
        succeed("ledger", store, state="repaired")
    else:
        overrides = [refusal["token"].removesuffix(f":{seen.today}") for refusal in refusals]
        params = {**params, "accept": [*params["accept"], *overrides]}
    planned = plan_again(store, params, seen)
    if list_steps(planned)[0] == "verify":
        newest = max(backup.name for backup in store.glob("*/backups/*"))
        succeed("backup_verify", store, ids=[newest], report_only=True)
        planned = plan_again(store, params, seen)
    assert planned["refusals"] == []
    assert "redirect" in list_steps(planned) and "verify" not in list_steps(planned)


def test_no_damaged_file_is_a_dead_end(prepared: GuideSite) -> None:
    store = prepared.file("store1", STORE)
    prepared.deliver_scheduled("newest")
    assert prepared.play("ship_backups").code == 0
    run_other_jobs(prepared, store)
    prepared.lose_production()
    intact = shutil.copytree(store, prepared.top / "intact")
    files = list_one_file_per_kind(store)
    assert {"store.json", "ledger.jsonl", "ledger.checkpoint", "manifest.json"} <= {path.name for path in files}

    # One real run meets all the damage that should not even change the choice of backup.
    for path in files:
        is_essential = path.name in ("ledger.jsonl", "manifest.json") or path.parent.name == "data"
        if not is_essential:
            DAMAGE["truncated"](path)
    (prepared.top / "planner_input").touch()
    played = prepared.play("fail_over", **OPENING)
    assert played.code == 0, played.output
    assert "newest" in prepared.world.clusters[prepared.served_by()].keys
    assert len(list(store.glob("*/store.json.damaged-*"))) == 1

    (reports,) = store.glob("*/drills")
    shutil.copytree(reports, intact / reports.relative_to(store))
    files += list_one_file_per_kind(reports)

    params, seen = pickle.loads((prepared.top / "planner_input").read_bytes())
    for path, damage in itertools.product(files, DAMAGE):
        print(damage, path)
        shutil.rmtree(store)
        shutil.copytree(intact, store)
        DAMAGE[damage](path)
        check_way_forward(store, path, params, seen)

    shutil.rmtree(store)
    shutil.copytree(intact, store)
    newest = max(store.glob("*/backups/*"))
    shutil.rmtree(newest)
    (refusal,) = plan_again(store, params, seen)["refusals"]
    assert f"{newest.name} on store1 is missing" in refusal["message"]


@pytest.mark.slow(reason="test_no_damaged_file_is_a_dead_end has the refusal; this follows its advice")
@pytest.mark.parametrize("way", ["put back", "ship again", "override"])
def test_a_backup_without_its_manifest_is_not_skipped_in_silence(prepared: GuideSite, way: str) -> None:
    prepared.wait(600)
    prepared.deliver_scheduled("newest")
    assert prepared.play("ship_backups").code == 0
    manifest = max(prepared.file("store1", STORE).glob("*/backups/*/manifest.json"))
    intact = manifest.read_bytes()
    manifest.unlink()
    manifest.write_bytes(b"")
    assert prepared.play("verify_backups").code != 0
    assert f"{manifest.parent.name}/manifest.json" in prepared.play("report_readiness").summary
    prepared.lose_production()
    prepared.world.hosts["landing"].alive = way == "ship again"
    stopped = prepared.play("fail_over", **OPENING)
    assert stopped.codes == {"NEWER_BACKUP"} and not prepared.served_by(), stopped.output
    assert f"{manifest.parent.name}/manifest.json" in stopped.summary

    if way == "override":
        assert prepared.paste(stopped.command_with("dsm_accept=")).code == 0 and prepared.served_by()
        return
    if way == "put back":
        manifest.write_bytes(intact)
    assert prepared.paste(stopped.command_with("verify_backups" if way == "put back" else "ship_backups")).code == 0
    played = prepared.play("fail_over", **OPENING)
    if way == "put back":
        played = prepared.paste(played.command_with("dsm_start_over"))
    assert played.code == 0, played.output
    assert "newest" in prepared.world.clusters[prepared.served_by()].keys


@pytest.mark.slow(reason="test_no_damaged_file_is_a_dead_end plans the same stories")
@pytest.mark.parametrize("damage", ["truncated", "garbage", "deleted"])
def test_a_failover_serves_clients_without_an_intact_event_log(prepared: GuideSite, damage: str) -> None:
    prepared.deliver_scheduled("newest")
    assert prepared.play("ship_backups").code == 0
    (log,) = prepared.file("store1", STORE).glob("*/ledger.jsonl")
    DAMAGE[damage](log)
    prepared.lose_production()
    played = prepared.play("fail_over", **OPENING)
    assert prepared.served_by() or "ledger.jsonl" in played.summary, played.summary
    if damage == "garbage":
        succeed("ledger", prepared.file("store1", STORE), state="repaired")
        played = prepared.play("fail_over", **OPENING)
    if damage == "deleted":
        for code in ("OTHER_STORE", "ISOLATION_UNDECLARED"):
            assert code in played.codes, played.summary
            override = [line for line in played.summary_lines if code in line and "dsm_accept=" in line][-1]
            played = prepared.paste(override.strip())
    assert prepared.served_by(), played.summary
    assert "newest" in prepared.world.clusters[prepared.served_by()].keys


@pytest.mark.slow(reason="test_identity_rebuild.py has the refusal; this adds its way into the summary")
def test_a_store_with_two_clusters_needs_the_cluster_id(prepared: GuideSite) -> None:
    store = prepared.file("store1", STORE)
    (store / fill_store(store, 1) / "store.json").write_text("")
    prepared.lose_production()
    stopped = prepared.play("fail_over", "--check", **OPENING)
    assert "several clusters" in stopped.summary and "dsm_cluster_id" in stopped.summary, stopped.output
    assert "is not responding" not in stopped.field("Error") and "has no backups" not in stopped.summary
    prepared.variables["dsm_cluster_id"] = prepared.production[:16]
    assert prepared.play("fail_over", "--check", **OPENING).code == 0
