# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever ``check_setup`` refuses without querying a host also lowers the readiness verdict."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible.errors import AnsibleError

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.inventory_problems import (
    list_inventory_refusals,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.site_inventory import SiteInventory
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.setup_report import (
    SetupFindings,
    build_setup_report,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    READY,
    SPARES,
    judge_readiness,
    list_remedies,
    refusal,
    refused,
)

GROUPS = {"dsm_nodes": ["n1"], "dsm_dr_nodes": ["dr1"], "dsm_backup_sources": ["landing"], "dsm_store": ["store1"]}
HOSTS = [host for hosts in GROUPS.values() for host in hosts]
SCP = {"server_ip": "192.0.2.50", "authmode": "password", "username": "dsmbackup", "path": "/home/dsmbackup/backup"}
SOUND = {
    "dsm_backup": {"cron_schedule": "10 * * * *", "scp": SCP},
    "dsm_apply_config_argv": ["apply"],
    "dsm_backup_now_argv": ["back-up"],
    "dsm_restore_steps": [{"name": "restore", "argv": ["restore", "{archive}"]}],
    "dsm_isolation": "firewall",
    "dsm_open_service_steps": [{"tasks": "by_hand"}],
}
BUCKET = {"bucket": {"type": "s3", "name": "dsm-backups"}, "path": "/backups/*"}


class Unreadable:
    """A value that Ansible fails to evaluate."""

    def __init__(self, error: str) -> None:
        self._error = error

    def __str__(self) -> str:
        raise AnsibleError(self._error)


LOCKED = Unreadable("Attempting to decrypt but no vault secrets found")


def build_hostvars(**changes: Any) -> dict[str, dict[str, Any]]:
    return {host: {**SOUND, "dsm_address": f"192.0.2.{number}", **changes} for number, host in enumerate(HOSTS, 1)}


def list_refusals(**changes: Any) -> list[Problem]:
    return list_inventory_refusals(SiteInventory(build_hostvars(**changes), {**GROUPS, "all": HOSTS}, {}), ())


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"dsm_open_service_steps": [{"name": "switch", "argv": ["lead", "{address}"]}]}, "PLACEHOLDER_UNKNOWN"),
        ({"dsm_home_service_steps": [{"tasks": "/nowhere/home.yml"}]}, "STEPS_INVALID"),
        ({"dsm_backup_now_argv": None}, "TEMPLATE_MISSING"),
        ({"dsm_audit_backup": SOUND["dsm_backup"]}, "AUDIT_LOG_IN_BACKUPS"),
        ({"dsm_recovery_sources": [BUCKET]}, "BUCKET_CREDENTIALS"),
        ({"dsm_verify_metrics": "/srv/a.prom", "dsm_readiness_metrics": "/srv/a.prom"}, "FILE_SHARED"),
        ({"dsm_mail_to": Unreadable("'team' is undefined")}, "VARIABLE_UNREADABLE"),
    ],
)
def test_what_check_setup_refuses_is_a_risk(changes: dict[str, Any], code: str) -> None:
    of_setup = build_setup_report(build_hostvars(**changes), {**GROUPS, "all": HOSTS}, {}, SetupFindings()).reasons
    assert code in [reason.code for reason in of_setup]
    report = judge_readiness(replace(READY, setup_refusals=list_refusals(**changes)))
    assert report["verdict"] == "at_risk" and list(list_remedies(report)) == [code]


def test_readiness_misses_no_refusal_of_a_setup_whose_hosts_were_not_queried() -> None:
    wrong = dict.fromkeys(SOUND) | {"dsm_address": "192.0.2.1", "dsm_kep": 3, "dsm_max_age": "soon"}
    of_setup = build_setup_report(build_hostvars(**wrong), {**GROUPS, "all": HOSTS}, {}, SetupFindings()).reasons
    expected = {reason.code for reason in of_setup} - {"HOST_UNREACHABLE"}
    assert len(expected) > 3 and {problem.code for problem in list_refusals(**wrong)} == expected


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"dsm_our_own_note": "anything"},
        {"dsm_heartbeat_url": LOCKED},
        {"dsm_recovery_sources": [BUCKET], "dsm_bucket_credentials": LOCKED},
    ],
)
def test_warnings_and_a_locked_vault_are_no_refusals(changes: dict[str, Any]) -> None:
    assert list_refusals(**changes) == []


def test_what_a_play_supplies_to_the_role_is_not_missing() -> None:
    hostvars = build_hostvars()
    for known in hostvars.values():
        del known["dsm_restore_steps"]
    groups = {**GROUPS, "all": HOSTS}
    assert list_inventory_refusals(SiteInventory(hostvars, groups, {}), ())
    assert not list_inventory_refusals(SiteInventory(hostvars, groups, {}, of_play=["dsm_restore_steps"]), ())
    assert not list_inventory_refusals(SiteInventory(hostvars, {"all": HOSTS}, {}), ())


def test_a_mistake_that_another_check_reports_is_not_repeated() -> None:
    mistakes = [Problem("STEPS_INVALID", "it is so", "change it")]
    report = judge_readiness(
        replace(READY, standby=(refused(refusal("STEPS_INVALID")), *SPARES), setup_refusals=mistakes)
    )
    assert [fact["code"] for fact in report["facts"]].count("STEPS_INVALID") == 1

    no_group = [Problem("GROUP_EMPTY", "the inventory has no host in dsm_dr_nodes", "add one")]
    assert "GROUP_EMPTY" not in list_remedies(judge_readiness(replace(READY, standby=SPARES, setup_refusals=no_group)))
