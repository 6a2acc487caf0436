# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first day on appliances for which every guess is wrong."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest
import yaml
from guide_site import BACKUP, SIMULATION
from playbook_site import NODES, Played, Site
from site_appliance import CONFIG_PATH, SECRET, SETTINGS

#: Modules that change a cluster. With a host of production, or as the join, they change production.
CHANGING = ("cluster_remove", "cluster_reset", "cluster_create", "backup_run")
#: What reading shows. People choose the address of the DR site.
FOUND = {key: value for key, value in SETTINGS.items() if key != "recovery_config_path"}


def contrary(site: Site, *left_out: str) -> Site:
    """Return a site with contrary appliances, and with all settings for them but some."""
    site.contradict()
    site.file("dr1", SETTINGS["recovery_config_path"]).write_text("keepalived:\n  virtual_ip: 203.0.113.60\n")
    site.variables["dsm_config_path"] = CONFIG_PATH
    site.variables["dsm_appliance"] = {key: value for key, value in SETTINGS.items() if key not in left_out}
    return site


def pasted(played: Played) -> dict[str, Any]:
    """Return the variables that a summary prints."""
    text = "\n".join(played.summary_lines).partition("Paste this")[2].partition("\n")[2]
    return dict(yaml.safe_load(text.partition("\nReport:")[0]))


def files_of(site: Site) -> dict[str, bytes]:
    return {str(path): path.read_bytes() for path in (site.top / "hosts").rglob("*") if path.is_file()}


def is_untouched(site: Site) -> bool:
    """Whether production has its members, has never had another one, and has run no command of the vendor."""
    production = site.world.clusters[site.production]
    has_run = any(site.world.hosts[name].operations for name in NODES)
    return list(production.nodes) == production.sealed_for == list(NODES) and not has_run


def test_reading_prints_every_setting_and_changes_nothing(undiscovered: Site) -> None:
    site = undiscovered
    site.contradict()
    site.inventory, before = "dc1-n1,dr1,store1,", files_of(site)
    played = site.play("check_appliance", **SIMULATION)
    assert played.code == 0, played.output
    assert pasted(played) == {"dsm_config_path": CONFIG_PATH, "dsm_appliance": FOUND}
    assert "# recovery_address: UNKNOWN" in played.summary
    assert "about other_subnet could not be verified" in played.output and "is correct:" not in played.output
    assert files_of(site) == before
    written = (site.top / "appliance-answers.json").read_text()
    assert set(json.loads(written)["hosts"]) == {"dc1-n1", "dr1", "store1"}
    assert [secret for secret in (SECRET, "hunter2") if secret in written + played.output] == []


def test_nothing_differs_once_the_settings_are_pasted(site: Site) -> None:
    played = contrary(site).play("check_appliance")
    assert played.code == 0, played.output
    assert played.field("Result").startswith("All assumptions")
    assert "Paste this" not in played.summary


def test_reading_fails_if_no_appliance_answers(site: Site) -> None:
    site.inventory = "dc1-n1,store1,"
    site.lose_production()
    played = site.play("check_appliance")
    assert played.code != 0
    assert "NO_APPLIANCE" in played.codes
    assert "dc1-n1: SSH timed out" in played.summary


def test_discover_writes_the_settings_the_path_and_the_audit_backups(undiscovered: Site) -> None:
    site = undiscovered
    site.contradict()
    config = site.file("dc1-n1", CONFIG_PATH)
    config.write_text(config.read_text() + "auditBackup:" + config.read_text().partition("\nbackup:")[2])
    site.inventory = "dc1-n1,dr1,"
    played = site.play("discover", **SIMULATION)
    assert played.code == 0, played.output
    text = (site.top / "inventory/group_vars/all/dsm.yml").read_text()
    written = yaml.safe_load(text)
    assert written["dsm_appliance"] == FOUND
    assert "Set recovery_address in dsm_appliance" in played.summary
    assert written["dsm_config_path"] == CONFIG_PATH
    assert written["dsm_audit_backup"] == written["dsm_backup"]
    assert "dsm_backup_exclude" in text
    assert "hunter2" not in text
    assert "The inventory corrects this" in played.field("Note") and "Paste this" not in played.summary
    assert "about audit_backups is wrong" in " ".join(played.entries("Warning"))
    assert played.field("Backups").startswith("Already configured")
    assert set(json.loads((site.top / "appliance-answers.json").read_text())["hosts"]) == {"dc1-n1", "dr1"}


def test_the_vendor_s_commands_run_on_the_dr_node_alone(site: Site) -> None:
    played = contrary(site).play("test_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert played.field("Result").startswith("Passed on dr1")
    assert "is not trusted" in played.summary
    assert played.ran(*CHANGING, "isolate", "unisolate") == [
        ("isolate", "dr1"),
        ("cluster_create", "dr1"),
        ("cluster_reset", "dr1"),
        ("unisolate", "dr1"),
    ]
    assert is_untouched(site)
    assert SECRET not in (site.top / "appliance-test.json").read_text() + played.output


@pytest.mark.parametrize(("options", "confirmed"), [((), ""), (("--check",), "dr1")])
def test_a_test_changes_nothing_without_confirmation_or_in_check_mode(site: Site, options: Any, confirmed: str) -> None:
    played = site.play("test_dr_node", *options, dsm_confirm=confirmed)
    assert played.codes == (set() if confirmed else {"CONFIRM_MISSING"}), played.output
    assert (played.code == 0) is bool(confirmed)
    assert played.ran(*CHANGING, "isolate") == []


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_an_interrupted_test_is_cleaned_up_and_repeated(site: Site) -> None:
    site.kill_before("cluster_reset", "dr1")
    site.play("test_dr_node", dsm_confirm="dr1")
    assert site.cluster_on("dr1")
    played = site.play("test_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert [name for name, _host in played.ran(*CHANGING)] == ["cluster_reset", "cluster_create", "cluster_reset"]


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_with_the_settings_the_way_leads_to_a_rehearsal_and_a_failover(site: Site) -> None:
    contrary(site)
    for playbook in ("prepare_dr_node", "rehearse"):
        played = site.play(playbook, dsm_confirm="dr1", dsm_rehearsal_host="dr1")
        assert played.code == 0, played.output
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1", dsm_open_service=True, dsm_accepted_by="Ada")
    assert played.code == 0, played.output
    assert site.served_by() == site.cluster_on("dr1") != ""
    assert "203.0.113.60" in site.file("dr1", CONFIG_PATH).read_text()


@pytest.mark.parametrize(
    "key",
    [key for key in SETTINGS if key != "remove_dead_args"],
)
@pytest.mark.slow(reason="a first day for each setting")
def test_without_a_setting_the_first_day_stops_before_production_changes(site: Site, key: str) -> None:
    contrary(site, key)
    played = site.play("test_dr_node", dsm_confirm="dr1")
    if played.code == 0:
        played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0
    assert re.search(rf"dsm_appliance\.{key}\b", played.summary), played.summary
    assert is_untouched(site)
    assert not site.cluster_on("dr1")
    assert not site.world.hosts["dr1"].isolated


@pytest.mark.parametrize("key", ["nodetool_login", "api_port", "reset_args"])
def test_what_the_removal_needs_is_tried_before_the_join(site: Site, key: str) -> None:
    played = contrary(site, key).play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0
    assert f"dsm_appliance.{key}" in played.summary
    assert is_untouched(site)


def test_a_virtual_address_behind_a_proxy_does_not_reach_the_dr_node(site: Site) -> None:
    contrary(site, "recovery_config_path").world.balancer = True
    played = site.play("test_dr_node", dsm_confirm="dr1")
    assert "CONFIG_HAS_SERVICE_ADDRESS" in played.codes, played.output
    assert not site.world.hosts["dr1"].operations


def test_a_node_that_was_left_isolated_checks_its_join_once_that_is_lifted(site: Site) -> None:
    site.isolate_by_commands()
    site.world.hosts["dr1"].isolated = True
    site.file("dr1", "/var/lib/kmsops").mkdir(parents=True, mode=0o700)
    site.file("dr1", "/var/lib/kmsops/isolated").touch()
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    assert not site.world.hosts["dr1"].isolated


def test_a_removal_of_a_dead_node_names_its_setting(site: Site) -> None:
    site.create_store_directories()
    contrary(site, "remove_dead_args").world.hosts["dc3-n1"].alive = False
    site.groups["dsm_nodes"].append(site.groups["dsm_spare_nodes"].pop(0))
    played = site.play(
        "replace_node", dsm_broken_node="dc3-n1", dsm_new_node="spare1", dsm_version_argv=["dsm-release"]
    )
    assert played.code != 0
    assert "dsm_appliance.remove_dead_args" in played.summary
    assert list(site.world.clusters[site.production].nodes) == list(NODES)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_back_end_that_needs_data_has_a_setting(site: Site) -> None:
    site.world.appliance.backend_needs_data = True
    refused = site.play("test_dr_node", dsm_confirm="dr1")
    assert "dsm_appliance.backend_starts_empty" in refused.summary
    assert not site.cluster_on("dr1")
    played = site.play("test_dr_node", dsm_confirm="dr1", dsm_appliance={"backend_starts_empty": False})
    assert played.code == 0, played.output


def test_a_join_that_fails_at_once_is_reported_at_once_with_its_words(site: Site) -> None:
    site.world.appliance.join_error = "error: attestation service not reachable"
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code != 0
    assert "attestation service not reachable" in played.summary
    assert "dsm_appliance.join_args" in played.summary
    waited = [float(call.args["timeout"]) for call in played.calls if call.args.get("condition") == "node_object"]
    assert waited == [5]
    assert site.world.clusters[site.production].tokens.tokens == []


def test_audit_backups_get_no_place_among_the_backups(site: Site) -> None:
    site.variables["dsm_audit_backup"] = {**BACKUP, "cron_schedule": "0 * * * *"}
    refused = site.play("configure_backup")
    assert refused.code != 0
    assert "AUDIT_AMONG_BACKUPS" in refused.codes
    played = site.play("configure_backup", dsm_backup_exclude=["audit*"])
    assert played.code == 0, played.output


def test_a_mistyped_key_is_refused_before_any_host_is_asked(site: Site) -> None:
    played = site.play("test_dr_node", dsm_confirm="dr1", dsm_appliance={"api_prot": 8443})
    assert "Did you mean api_port?" in played.summary
    assert played.calls == []
