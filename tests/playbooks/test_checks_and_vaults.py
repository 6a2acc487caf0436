# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A check passes only what will work, and a closed vault is called by its name. On the site that the guide builds."""

from __future__ import annotations

import json
import os
import time
from pathlib import Path
from typing import Any

import pytest
import yaml
from guide_site import DELIVERED, LANDING, RECOVERED, RECOVERY_PASSWORD, SIMULATION, GuideSite, UndiscoveredSite
from playbook_site import API_KEY, Played, Site
from site_appliance import CONFIG_PATH, SETTINGS

OPEN = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
ABOUT_THE_DESTINATION = {"DIRECTORY_REUSED", "SAME_DATACENTER", "SOURCE_MISSING", "SCP_INCOMPLETE"}


@pytest.fixture(scope="module")
def ready(tmp_path_factory: pytest.TempPathFactory) -> GuideSite:
    site = GuideSite(tmp_path_factory.mktemp("guide"))
    # As echo and the Enter key leave them
    site.vault = {name: f"{secret}\n" for name, secret in site.vault.items()}
    played = site.play("prepare_dr_node", dsm_confirm="dr1")
    assert played.code == 0, played.output
    return site


@pytest.fixture
def guide(ready: GuideSite, tmp_path: Path) -> GuideSite:
    """dr1 is prepared."""
    return ready.copy(tmp_path)


def changed_scp(site: GuideSite, **scp: Any) -> dict[str, Any]:
    backup = site.setting("dsm_recovery_backup")
    return {**backup, "scp": {key: value for key, value in {**backup["scp"], **scp}.items() if value}}


def risks(site: GuideSite) -> set[str]:
    """Return the codes of the facts that stand in the way of READY."""
    played = site.play("report_readiness", dsm_readiness_output="/srv/readiness.json", dsm_fail_when="not_ready")
    assert played.code == 0, played.output
    facts = json.loads(site.file("store1", "/srv/readiness.json").read_text())["facts"]
    return {fact["code"] for fact in facts if fact["state"] != "good"}


def commands(played: Played) -> list[str]:
    return [line.strip() for line in played.summary_lines if line.strip().startswith("ansible-playbook ")]


def test_the_site_of_the_guide_has_a_destination_for_its_recovery(guide: GuideSite) -> None:
    checked = guide.play("check_setup")
    assert checked.code == 0 and not checked.codes, checked.output
    assert not risks(guide) & ABOUT_THE_DESTINATION


def test_a_recovery_that_delivers_past_its_source_is_at_risk(guide: GuideSite) -> None:
    guide.variables["dsm_recovery_backup"] = changed_scp(guide, server_ip="198.51.100.7")
    guide.file("store1", RECOVERED).rmdir()
    assert {"SOURCE_MISSING", "SOURCE_UNREADABLE"} <= risks(guide)
    checked = guide.play("check_setup")
    assert checked.code == 0 and {"SOURCE_MISSING", "SOURCE_UNREADABLE"} <= checked.codes, checked.output


def test_a_failed_first_backup_does_not_hide_that_clients_are_served(guide: GuideSite) -> None:
    opening = {"dsm_confirm": "dr1", "dsm_open_service": True, "dsm_accepted_by": "Ada"}
    guide.file("store1", RECOVERED).rmdir()
    guide.world.hosts["dr1"].openssh = "8.2p1"
    guide.lose_production()
    failed = guide.play("fail_over", **opening)
    assert failed.code != 0 and "CLIENTS ARE SERVED WITHOUT A BACKUP" in failed.summary, failed.output
    assert '"An older scp"' in " ".join(failed.summary.split())

    guide.file("store1", RECOVERED).mkdir()
    played = guide.play("fail_over", **opening)
    assert played.code == 0 and "WITHOUT A BACKUP" not in played.summary, played.output
    assert "older scp" not in played.summary
    assert len(guide.events("shipped")) == 2


def test_without_a_destination_the_default_is_at_risk_and_lacks_its_password(guide: GuideSite) -> None:
    guide.variables["dsm_recovery_backup"] = None
    assert {"DIRECTORY_REUSED", "SCP_INCOMPLETE"} <= risks(guide)


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_clients_are_served_without_backups_if_a_person_says_so_and_backups_follow(guide: GuideSite) -> None:
    guide.variables["dsm_recovery_backup"] = changed_scp(guide, password=None)
    guide.lose_production()
    refused = guide.play("fail_over", **OPEN)
    assert refused.codes == {"SCP_INCOMPLETE"} and not guide.cluster_on("dr1"), refused.output

    served = guide.paste(commands(refused)[-1])
    assert served.code == 0 and guide.served_by() == guide.cluster_on("dr1"), served.output
    assert "NO BACKUPS ARE MADE" in served.summary
    assert "password in dsm_recovery_backup" in served.summary
    assert "configure_backup" not in served.summary

    del guide.variables["dsm_recovery_backup"]
    enabled = guide.play("fail_over", **OPEN)
    assert enabled.code == 0, enabled.output
    assert enabled.field("Backups") == "Enabled.", enabled.summary
    assert yaml.safe_load(guide.file("dr1", "/etc/dsm/config.yaml").read_text())["backup"]["scp"]["password"] == (
        RECOVERY_PASSWORD
    )
    assert RECOVERY_PASSWORD not in enabled.output

    assert guide.play("discover").code == 0
    assert "has no backup destination of its own" in guide.play("report_readiness").summary


def test_a_recovery_without_audit_backups_goes_through_once_that_is_accepted(guide: GuideSite) -> None:
    guide.variables["dsm_recovery_backup"] = {**guide.setting("dsm_recovery_backup"), "exclude_auditlog": True}
    guide.lose_production()
    refused = guide.play("fail_over", **OPEN)
    assert refused.codes == {"AUDIT_LOG_LOST"} and not guide.cluster_on("dr1"), refused.output
    served = guide.paste(commands(refused)[-1])
    assert served.code == 0, served.output
    assert served.field("Backups") == "Enabled.", served.summary


def test_a_password_that_the_vault_lacks_is_named_before_a_disaster(guide: GuideSite) -> None:
    del guide.vault["vault_dsm_recovery_scp_password"]
    told = guide.play("report_readiness").summary
    assert "refers to vault_dsm_recovery_scp_password, which is not defined" in told, told


@pytest.mark.parametrize(
    ("playbook", "given"),
    [
        ("fail_over", {"dsm_confirm": "dr1"}),
        ("cluster_status", {}),
        ("prepare_dr_node", {"dsm_confirm": "dr2"}),
        ("rehearse", {"dsm_rehearsal_host": "dr1"}),
        ("report_readiness", {}),
        ("check_setup", {}),
    ],
)
def test_a_closed_vault_is_named_with_the_command_that_opens_it(
    guide: GuideSite, playbook: str, given: dict[str, str]
) -> None:
    guide.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    guide.hostvars["dr2"] = {"dsm_address": guide.world.hosts["dr2"].address}
    guide.vault_is_open = False
    played = guide.play(playbook, **given)
    print(played.summary)
    assert played.code != 0 and "VARIABLE_UNREADABLE" in played.summary, played.output
    (again,) = (command for command in commands(played) if f".{playbook}" in command)
    assert again.endswith(" --ask-vault-pass") and all(f"{name}={value}" in again for name, value in given.items())
    assert "CANARY_NOT_PROVED" not in played.summary
    assert "set dsm_api_key" not in played.summary.lower()
    assert played.ran("cluster_join", "cluster_create") == []


def test_any_command_in_a_closed_vault_is_no_missing_command(guide: GuideSite) -> None:
    guide.vault["vault_token"] = "sesame"
    steps = [{"name": "switch DNS", "argv": ["lead", "{{ dsm_address }}", "{{ vault_token }}"]}]
    guide.variables.update(dsm_api_key=API_KEY, dsm_open_service_steps=steps)
    guide.vault_is_open = False
    guide.lose_production()
    played = guide.play("fail_over", **OPEN)
    assert played.codes == {"VARIABLE_UNREADABLE"} and "dsm_accept=" not in played.summary, played.output
    assert "dsm_open_service_steps is in a vault" in played.summary
    assert "dsm_recovery_backup is in a vault" in played.summary


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_the_config_of_the_recovery_is_looked_for_and_no_other(site: Site) -> None:
    site.contradict()
    site.variables.update(dsm_config_path=CONFIG_PATH, dsm_appliance=SETTINGS)
    checked = site.play("check_setup")
    assert checked.code != 0
    assert f"dr1: {SETTINGS['recovery_config_path']} does not exist" in checked.field("Error")
    site.file("dr1", SETTINGS["recovery_config_path"]).write_text(site.file("dc1-n1", CONFIG_PATH).read_text())
    assert "CONFIG_HAS_SERVICE_ADDRESS" in site.play("check_setup").codes
    site.file("dr1", SETTINGS["recovery_config_path"]).write_text("cluster:\n  name: acme\n")
    assert not {"CONFIG_MISSING", "CONFIG_HAS_SERVICE_ADDRESS"} & site.play("check_setup").codes


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_path_that_makes_one_backup_of_all_is_refused_at_a_delivery_host(guide: GuideSite) -> None:
    for value in ("monday", "tuesday"):
        guide.deliver_scheduled(value)
    for hours, file in enumerate(sorted(guide.file(LANDING, DELIVERED).iterdir()), 1):
        os.utime(file, (time.time() - hours * 3600,) * 2)
    address = guide.world.hosts[LANDING].address
    guide.variables["dsm_backup_source"] = {"name": LANDING, "address": address, "user": "dsmbackup", "path": DELIVERED}
    assert "BAD_SOURCE" in guide.play("check_setup").codes
    shipped = guide.play("ship_backups")
    assert shipped.code != 0, shipped.output
    assert "STRAY_FILE" in shipped.summary
    assert "would be stored as one backup" in shipped.summary


@pytest.mark.slow(reason="it guards no data, and CI plays the first day")
def test_the_discover_of_the_guide_follows_that_of_the_readme(tmp_path: Path) -> None:
    site = UndiscoveredSite(tmp_path)
    whole = site.inventory
    variables = site.top / "inventory/group_vars/all/dsm.yml"
    for site.inventory in ("dc1-n1,", whole):
        played = site.play("discover", **SIMULATION)
        assert played.code == 0, played.output
    assert "store1" in (site.top / "inventory/hosts.yml").read_text()
    assert yaml.safe_load(variables.read_text())["dsm_recovery_backup"]["scp"]["server_ip"] == "203.0.113.50"
