# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mistakes of the first day. ``test_documented_commands`` follows its page."""

from __future__ import annotations

import shutil

import pytest
from guide_site import BACKUP
from playbook_site import NODES, STORE, Played, Site

CONFIG = "/etc/dsm/config.yaml"


def test_a_store_that_was_never_set_up_is_no_error(preparation: tuple[Site, Played]) -> None:
    _site, played = preparation
    assert played.code == 0, played.output
    assert played.entries("Error") == []
    assert "event log" not in played.summary
    assert "STORE_UNREADABLE" not in played.output


def test_a_failover_is_refused_with_a_store_that_was_never_set_up(site: Site) -> None:
    site.lose_production()
    played = site.play("fail_over", dsm_confirm="dr1")
    assert "STORE_UNREADABLE" in played.codes, played.output
    assert "mount its disk" in played.field("Next").lower()
    assert not played.ran("cluster_create")


def test_a_store_that_has_disappeared_is_an_error(prepared: Site) -> None:
    shutil.rmtree(prepared.file("store1", STORE))
    played = prepared.play("ship_backups")
    assert played.code != 0, played.output
    assert "OTHER_STORE" in played.codes
    assert f"{STORE} cannot be listed" in played.output
    assert "mount its disk or correct dsm_store_path" in played.field("Next")
    # dr1 is prepared. Only the store's record of that is missing.
    assert "prepare_dr_node" not in played.summary
    assert not any(prepared.file("store1", STORE).iterdir())


def test_without_config_yaml_there_is_nothing_to_configure(site: Site) -> None:
    for name in NODES:
        site.file(name, CONFIG).unlink()
    played = site.play("configure_backup")
    assert played.code != 0 and "CONFIG_MISSING" in played.codes and "dsm_config_path" in played.output, played.output


def test_the_cluster_takes_up_one_config_yaml_and_no_old_one(site: Site) -> None:
    site.variables["dsm_backup"] = {**BACKUP, "cron_schedule": "40 * * * *"}
    current = site.file("dc3-n1", CONFIG).read_text()
    site.file("dc3-n1", CONFIG).write_text(current.replace("name: acme", "name: acme-2019"))
    refused = site.play("configure_backup")
    assert refused.code != 0 and "CONFIG_DIFFERS" in refused.codes, refused.output
    assert "one on dc1-n1, dc2-n1; another on dc3-n1 (differing sections: cluster)" in refused.field("Error")
    assert refused.ran("backup_config") == []

    site.file("dc3-n1", CONFIG).write_text(current)
    played = site.play("configure_backup")
    assert played.code == 0, played.output
    assert [name for name in NODES if "apply-config" in site.world.hosts[name].operations] == ["dc1-n1"]
    assert all("40 * * * *" in site.file(name, CONFIG).read_text() for name in NODES)


def test_a_soft_reason_is_accepted_as_the_message_says(site: Site) -> None:
    site.variables["dsm_backup"] = {**BACKUP, "exclude_auditlog": True}
    refused = site.play("configure_backup")
    assert refused.code != 0 and "-e dsm_accept=AUDIT_LOG_LOST" in refused.output
    assert site.play("configure_backup", dsm_accept="AUDIT_LOG_LOST").code == 0


@pytest.mark.slow(reason="the first day does not need this playbook")
def test_a_command_that_only_a_later_step_needs_fails_no_check(site: Site) -> None:
    site.variables["dsm_open_service_steps"] = None
    played = site.play("check_templates")
    assert played.code == 0 and played.summary.count("dsm_open_service_steps is not set") == 1, played.output


def test_a_group_of_another_name_is_named(site: Site) -> None:
    site.groups["dsm_backups"] = site.groups.pop("dsm_backup_sources")
    played = site.play("ship_backups")
    assert played.code != 0 and played.codes == {"GROUP_EMPTY"} and "dsm_backup_sources" in played.output, played.output
