# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``check_setup`` reports all problems at once that would cause failures later."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from playbook_site import API_CA, API_KEY, BACKUP, NODES, Site
from site_appliance import CONFIG_PATH, SETTINGS

READING = {
    "command",
    "id",
    "sh",
    "ssh-keyscan",
    "host_survey",
    "cluster_info",
    "backup_info",
    "ledger",
    "canary",
    "delivery_trial",
}


def prepare(site: Site) -> None:
    """Set up a site without problems."""
    site.variables["dsm_max_copies"] = 30
    for name in (*NODES, "dr1", "spare1", "spare2"):
        site.file(name, API_CA).write_text("a certificate")
    production = site.world.clusters[site.production]
    production.labels = production.datacenters = {name: name.partition("-")[0] for name in NODES}
    site.hostvars = {"dr1": {"dsm_datacenter": "oor"}}


@pytest.mark.core
def test_a_good_setup_is_good_and_nothing_is_changed(site: Site) -> None:
    prepare(site)
    site.hostvars["dr1"].update(ansible_ssh_port=9022)
    before = {name: file.content for name, file in site.save().files.items()}
    played = site.play("check_setup")
    assert {name: file.content for name, file in site.save().files.items()} == before
    assert "join" not in played.summary
    assert played.code == 0 and "Nothing is wrong" in played.output, played.output
    assert {call.module for call in played.calls if not call.check} <= {*READING, "health_info", sys.executable}


@pytest.mark.slow(reason="checks only that a harmless setup is not reported")
def test_a_destination_that_configure_backup_has_yet_to_write_blocks_nothing(site: Site) -> None:
    for name in NODES:
        config = site.file(name, "/etc/dsm/config.yaml")
        config.write_text("cluster:\n  name: acme\n")
        config.chmod(0o600)
    site.variables["dsm_backup"] = {**BACKUP, "scp": {**BACKUP["scp"], "password": "of-dsmbackup"}}
    played = site.play("check_setup")
    assert played.code == 0, played.output


@pytest.mark.slow(reason="unit tests judge the routes")
def test_a_dr_node_that_the_store_cannot_reach_blocks_the_setup(site: Site) -> None:
    prepare(site)
    site.hostvars["dr1"]["dr_restore_push_port"] = 2222
    played = site.play("check_setup")
    assert played.code != 0 and played.codes == {"SSH_UNREACHABLE"}, played.output


def test_an_unknown_login_of_nodetool_blocks_the_setup(site: Site) -> None:
    site.contradict()
    settings = {key: value for key, value in SETTINGS.items() if key != "nodetool_login"}
    site.variables.update(dsm_config_path=CONFIG_PATH, dsm_appliance=settings)
    site.file("dr1", SETTINGS["recovery_config_path"]).write_text("cluster:\n  name: acme\n")
    played = site.play("check_setup")
    assert played.code != 0 and "NODETOOL_FAILS: prepare_dr_node" in played.summary, played.output
    assert "Nothing blocks" not in played.output


def test_the_refusals_of_all_next_playbooks_are_told_at_once(site: Site) -> None:
    site.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    site.variables.update(dsm_isolation=None)
    site.world.hosts["dc3-n1"].database = False
    site.file("landing", "/etc/ssh/ssh_host_ed25519_key.pub").unlink()
    config = site.file("dc2-n1", "/etc/dsm/config.yaml")
    config.write_text(config.read_text().replace("acme", "acme-2019"))
    site.file("dc1-n1", "/etc/dsm/config.yaml").chmod(0o644)
    played = site.play("check_setup")
    assert played.code != 0
    for expected in (
        "CONFIG_DIFFERS: configure_backup",
        "PASSWORD_EXPOSED: configure_backup",
        "TEMPLATE_MISSING: test_dr_node",
        "prepare_dr_node would stop on store1",
        "OTHER_NODE_DOWN: prepare_dr_node would stop on dr1, dr2",
    ):
        assert expected in played.summary


def test_a_check_that_has_not_ended_has_not_passed(site: Site) -> None:
    played = site.play("check_setup", dsm_drop_user=7)
    assert played.code != 0 and "NOT_READ: store1" in played.summary and "Nothing blocks" not in played.output


def test_the_cluster_of_an_interrupted_rehearsal_is_only_read(cut_off: Site) -> None:
    played = cut_off.play("check_setup")
    assert played.ran("canary", "cluster_reset", "unisolate") == [] and "NOT_READ" not in played.codes, played.output


def test_thin_spots_are_told_before_a_disaster_finds_them(site: Site) -> None:
    prepare(site)
    production = site.world.clusters[site.production]
    production.labels, production.datacenters = dict.fromkeys(NODES, "paris"), {}
    site.hostvars = {name: {"dsm_datacenter": "paris"} for name in ("dr1", "store1")}
    played = site.play("check_setup")
    assert played.code == 0 and "Nothing blocks the setup" in played.output, played.output
    assert played.codes == {"FEWER_THAN_THREE_DATACENTERS", "LABELLED_LATE", "SAME_DATACENTER"}


def test_a_dr_node_that_could_not_join_a_labelled_production_is_told(site: Site) -> None:
    prepare(site)
    site.hostvars = {"store1": {"ansible_pipelining": None}}
    site.variables.update(dsm_keep_history=None)
    played = site.play("check_setup")
    # The summary of a failed run omits notes, so they are only printed above it.
    for setting in ("dsm_keep_history: {", "store1: ansible_pipelining: true"):
        assert setting in played.output, played.output
    assert played.code != 0 and played.codes == {"DATACENTER_MISSING"}, played.output


def test_a_site_without_sgx_needs_its_secrets(site: Site) -> None:
    prepare(site)
    site.world.clusters[site.production].server_mode = "Software"
    played = site.play("check_setup")
    assert played.code == 0 and played.codes == {"SECRETS_NOT_KEPT", "SECRETS_NOT_RESTORED"}, played.output


def test_everything_is_told_at_once(site: Site) -> None:
    prepare(site)
    site.world.clusters[site.production].labels = {"dc1-n1": "dc1"}
    for name in NODES:
        site.world.hosts[name].release = "3.14.1"
    site.groups["dsm_spare_nodes"] = []
    site.groups["dsm_dr_nodes"] = ["dr1", "dr2"]
    site.world.permissions = ["ENCRYPT", "DECRYPT", "SIGN", "VERIFY", "MANAGE"]
    site.variables.update(
        dsm_kep=5,
        dsm_rehearsal_allowed=None,
        dsm_isolate_argv=["/opt/site/isolate", "dr1"],
        dsm_unisolate_argv=None,
        dsm_apply_config_argv="/opt/site/apply {config}",
        dsm_backup_now_argv=["/opt/missing/backup-now"],
        dsm_max_copies=100_000,
        dsm_restore_steps=[{"name": "restore", "argv": ["restore", "/backup/latest.tar.gz"]}],
        dsm_secrets_bundle="{{ vault_directory }}/bundle",
    )
    played = site.play("check_setup")
    assert played.code != 0
    assert {
        "APP_PERMISSIONS", "BINARY_MISSING", "COMMAND_NAMES_OTHER_HOST",
        "REHEARSAL_NOT_ALLOWED", "DSM_TOO_OLD", "STORE_TOO_SMALL", "TEMPLATE_PLACEHOLDER",
        "TOO_FEW_SPARES", "VARIABLE_TYPE", "VARIABLE_UNKNOWN", "VARIABLE_UNREADABLE",
    } <= played.codes, played.output  # fmt: skip
    assert "UNLABELLED: " in played.output and "label_datacenters" in played.output
    assert "dsm_unisolate_argv is not set" in played.output.partition("\nSUMMARY ")[2]


def test_a_prepared_node_must_keep_its_config_yaml(prepared: Site) -> None:
    prepared.file("dr1", "/etc/dsm/config.yaml").unlink()
    assert "CONFIG_MISSING" in prepared.play("check_setup").codes


def test_an_inventory_in_ini_form_with_a_vault(tmp_path: Path) -> None:
    """This inventory is not that of ``discover``."""
    site = Site(tmp_path)
    prepare(site)
    site.groups["dsm_backup_sources"] = ["store1"]
    site.variables.update(dsm_kep=5, dsm_api_key=None, dsm_recovery_sources=[{"path": "/srv/recovered/*"}])
    whole = site._inventory()["all"]
    lines = ["[all:vars]", *(f"{name}={value}" for name, value in whole["vars"].items())]
    for group, members in whole["children"].items():
        lines += [
            f"[{group}]",
            *(f"{name} ansible_host={one.get('ansible_host', name)}" for name, one in members["hosts"].items()),
        ]
    (site.top / "hosts.ini").write_text("\n".join(lines) + "\n")
    vault = VaultLib([("default", VaultSecret(b"open sesame"))])
    sealed = vault.encrypt(API_KEY, VaultSecret(b"open sesame")).decode().replace("\n", "\n  ")
    (site.top / "group_vars").mkdir()
    (site.top / "group_vars" / "all.yml").write_text(f"dsm_api_key: !vault |\n  {sealed}\n")
    (site.top / "password").write_text("open sesame\n")
    site.inventory = "hosts.ini"

    opened = site.play("check_setup", "--vault-password-file=password")
    assert opened.code != 0 and "Did you mean dsm_keep?" in opened.output, opened.output
    assert "VARIABLE_UNREADABLE" not in opened.codes and API_KEY not in opened.output
    assert opened.ran("canary") == [] and "canary" in {call.module for call in opened.calls}

    closed = site.play("check_setup")
    assert "VARIABLE_UNREADABLE" in closed.codes and "--ask-vault-pass" in closed.output, closed.output
