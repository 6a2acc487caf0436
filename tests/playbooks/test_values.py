# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values of variables as people type them, as YAML reads them, and as a survey returns them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from playbook_site import STORE, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables


def left_empty(site: Site, value: Any) -> dict[str, Any]:
    """Return all variables that this site does not need, with an empty value."""
    given = {*site._variables(), *site.variables, "dsm_address"}
    return {one.name: value for one in variables.VARIABLES if one.name not in given and "Set by" not in one.meaning}


@pytest.mark.parametrize("value", [None, pytest.param("", marks=pytest.mark.slow(reason="CI plays one variant"))])
def test_a_variable_without_a_value_is_not_set(site: Site, value: Any) -> None:
    empty = left_empty(site, value)
    assert len(empty) > 80
    played = site.play("prepare_dr_node", **{**empty, "dsm_confirm": "dr1"})
    assert played.code == 0, played.output
    site.lose_production()
    played = site.play("fail_over", **{**empty, "dsm_confirm": "dr1"})
    assert played.code == 0 and played.ran("restore"), played.output


def test_what_was_typed_is_checked_before_any_host_is_asked(site: Site) -> None:
    typed = {"dsm_confirm": "dr-1", "dsm_backup_id": "lastest", "dsm_disaster_at": "yesterday"}
    played = site.play("fail_over", **typed)
    assert played.code != 0 and played.calls == []
    assert {"HOST_UNKNOWN", "BACKUP_ID_INVALID", "TIME_INVALID"} <= played.codes
    assert "you meant dr1" in played.field("Next")


def test_a_malformed_disaster_time_does_not_stop_cluster_status(site: Site) -> None:
    played = site.play("cluster_status", dsm_disaster_at="yesterday")
    assert played.code == 0, played.output
    assert played.calls
    assert "TIME_INVALID" in played.summary


@pytest.mark.parametrize("name", ["dsm_broken_node", "dsm_new_node"])
def test_no_similar_host_is_proposed_for_a_replacement(site: Site, name: str) -> None:
    played = site.play("replace_node", **{"dsm_broken_node": "dc3-n1", "dsm_new_node": "spare1", name: "sparel"})
    assert played.code != 0 and played.calls == [] and "or add the host" in played.output, played.output


def test_a_name_that_yaml_changed_is_refused_before_the_first_change(site: Site) -> None:
    site.hostvars["dc1-n1"] = {"dsm_datacenter": True}
    played = site.play("label_datacenters")
    assert played.code != 0 and played.calls == [], played.output
    assert "dsm_datacenter is true, because YAML reads an unquoted ON as true (dc1-n1)" in played.output


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_variables_of_the_store_count_for_playbooks_on_other_hosts(site: Site) -> None:
    path = site.file("store1", f"{STORE}-2")
    site.hostvars["store1"] = {"dsm_store_path": str(path)}
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0 and path.is_dir(), played.output
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and played.ran("restore"), played.output


def test_the_time_of_the_disaster_needs_no_quotes(prepared: Site) -> None:
    prepared.lose_production()
    (prepared.top / "inventory/group_vars/all/today.yml").write_text(
        "dsm_disaster_at: 2026-03-04T10:07:00Z\ndsm_run_id: 42\n"
    )
    played = prepared.play("fail_over", dsm_confirm="dr1")
    assert played.code == 0 and played.ran("restore"), played.output


@pytest.mark.parametrize(("word", "code"), [("Corrupted ", "BACKUP_TIME_MISSING"), ("corupted", "SCENARIO_UNKNOWN")])
def test_a_scenario_is_understood_or_refused(prepared: Site, word: str, code: str) -> None:
    played = prepared.play("rehearse", dsm_rehearsal_host="dr1", dsm_scenario=word)
    assert played.code != 0 and played.codes == {code} and not played.ran("isolate"), played.output


@pytest.mark.parametrize(
    "typed",
    [
        'dsm_accepted_by="YOUR-NAME"',
        "dsm_accepted_by=YOUR NAME",
        '{"dsm_fence_attested": {"by": "your name"}}',
    ],
)
def test_a_placeholder_is_no_person(recovered: Site, typed: str) -> None:
    played = recovered.play("fail_over", "-e", typed, dsm_confirm="dr1", dsm_open_service=True)
    assert played.code != 0 and "NAME_IS_PLACEHOLDER" in played.summary and not played.ran("lead"), played.output


def test_the_time_of_a_rotation_needs_a_zone(prepared: Site) -> None:
    played = prepared.play("prepare_dr_node", dsm_confirm="dr1", dsm_master_key_rotated_at="2030-01-01")
    assert played.code != 0 and "ROTATION_TIME_INVALID" in played.summary, played.output


def test_durations_have_units_or_are_refused_before_the_first_change(prepared: Site) -> None:
    prepared.lose_production()
    unclear = {"dsm_start_timeout": "1M", "dr_restore_prove_timeout": "1h30"}
    refused = prepared.play("fail_over", dsm_confirm="dr1", **unclear)
    assert refused.code != 0 and not refused.ran("isolate"), refused.output
    assert all(f"{name} is {text}" in refused.summary for name, text in unclear.items()), refused.output
    refused = prepared.play("fail_over", dsm_confirm="dr1", dsm_prefix="/24")
    assert "dsm_prefix must be a number" in refused.summary and not refused.ran("isolate"), refused.output
    # A failover does not need retention, and this one wipes nothing.
    given = {**dict.fromkeys(variables.DURATIONS, "90m"), "dsm_backup_quiet": "0s", "dsm_max_age": "1M"}
    given["dsm_keep_wiped_days"] = "30d"
    played = prepared.play("fail_over", dsm_confirm="dr1", dr_restore_prove_timeout="7m", **given)
    assert played.code == 0 and played.ran("restore") and "(at most 7 min)" in played.output, played.output


def test_an_unclear_retention_deletes_nothing_and_hides_no_backup(prepared: Site) -> None:
    pruned = prepared.play("prune_backups", dsm_max_age="1M")
    assert pruned.code != 0 and "backup_prune" not in [call.module for call in pruned.calls], pruned.output
    assert "VARIABLE_TYPE: dsm_max_age is 1M" in pruned.summary and "filter" not in pruned.summary, pruned.output
    listed = prepared.play("list_backups", dsm_max_age="1M")
    assert listed.code == 0 and "dsm_max_age is 1M" in listed.summary and "(golden)" in listed.summary, listed.output


@pytest.mark.slow(reason="It plays eight playbooks")
def test_every_role_takes_durations_with_units(site: Site) -> None:
    given: dict[str, Any] = {**dict.fromkeys(variables.DURATIONS, "2d"), "dsm_backup_quiet": "0s", "dsm_max_lag": "0h"}
    for path in (Path(__file__).resolve().parents[2] / "roles").glob("*/meta/argument_specs.yml"):
        for name, option in yaml.safe_load(path.read_text("utf-8"))["argument_specs"]["main"]["options"].items():
            if option["type"] == "raw" and isinstance(option.get("default"), int):
                given[name] = f"{option['default']}s"
    assert {"join_node_approval_interval", "peer_query_connect_timeout"} <= set(given)
    given.update(dsm_confirm="dr1", dsm_fail_when="never", dsm_keep_history={"daily": 7})
    upkeep = ("verify_backups", "prune_backups", "clean_sources", "report_readiness", "recover_nodes", "cluster_status")
    for playbook in ("prepare_dr_node", *upkeep):
        played = site.play(playbook, **given)
        assert played.code == 0, played.output
    checked = site.play("check_setup", **{**given, "dsm_start_timeout": "1M", "dsm_keep_history": {"dayly": 7}})
    assert "dsm_start_timeout is 1M" in checked.output and "key dayly" in checked.output, checked.output


def test_slips_that_would_delete_too_much_are_refused_together(prepared: Site) -> None:
    prepared.variables.update(dsm_keep_histroy={"daily": 7}, dsm_keep_within="6m")
    pruned = prepared.play("prune_backups", "-e", "dsm_max_age=30 days")
    assert pruned.code != 0 and "backup_prune" not in [call.module for call in pruned.calls], pruned.output
    for said in ("split an -e option at a space", "Did you mean dsm_keep_history?", "6min or 186d"):
        assert said in pruned.summary, pruned.summary


def test_an_age_needs_a_unit_and_a_large_expiry_needs_an_override(prepared: Site) -> None:
    prepared.variables["dsm_keep_history"] = None
    for day in range(12):
        prepared.wait(86400)
        prepared.deliver_scheduled(f"key of day {day}")
    assert prepared.play("ship_backups").code == 0
    for playbook in ("check_setup", "prune_backups"):
        played = prepared.play(playbook, dsm_max_age=30)
        assert played.code != 0 and "RETENTION_UNCLEAR: dsm_max_age is 30" in played.summary, played.output
    played = prepared.play("prune_backups", dsm_max_age="30s")
    assert "Checked 13 backups and deleted none" in played.summary, played.summary
    (command,) = [line.strip() for line in played.summary_lines if "dsm_accept=LARGE_EXPIRY" in line]
    assert "Deleted 9 of 13" in prepared.paste(command).summary
