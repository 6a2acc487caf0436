# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that ``check_setup`` finds in variables, commands and the answers of hosts."""

from __future__ import annotations

import base64
from datetime import UTC, datetime
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import canary_app
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import command_checks, setup_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks.setup_findings import HostFindings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import backup_size

NOW = datetime(2030, 1, 1, tzinfo=UTC)


def found(**variables: Any) -> list[tuple[str, str]]:
    """Codes and remedies for the variables of one host."""
    return [(one.code, one.remedy) for one in setup_check.check_variables({"a": variables}, {})]


@pytest.mark.parametrize(
    ("name", "near"), [("dsm_kep", "dsm_keep"), ("DSM_Keep", "dsm_keep"), ("dsm-service-name", "dsm_service_name")]
)
def test_a_mistyped_name_gets_the_nearest_one(name: str, near: str) -> None:
    assert found(**{name: 1}) == [("VARIABLE_UNKNOWN", f"Did you mean {near}?")]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("dsm_backup_now_argv", "/opt/site/backup --now"),
        ("dsm_backup_now_argv", {"argv": ["a"]}),
        ("dsm_restore_steps", ["/opt/restore"]),
        ("dsm_backup", "hourly"),
        ("dsm_accept", '["AUDIT_LOG_LOST"]'),
        ("dsm_max_age", "1M"),
        ("dsm_keep", True),
        ("dsm_source_hashes", "maybe"),
        ("dsm_store_path", ["/srv"]),
        ("dsm_store_path", "/srv/dsm-store  # the new disk"),
        ("dsm_datacenter", 1.1),
        ("dsm_probe_password", 42798),
        ("dsm_backup", {"scp": {"password": 42798}}),
        ("dsm_awx_credentials", {"vault": {"password": 1}}),
        ("dsm_recovery_sources", [{"path": "/srv/drop/*", "user": 12}]),
    ],
)
def test_a_value_of_another_type_is_told(name: str, value: Any) -> None:
    assert [code for code, _remedy in found(**{name: value})] == ["VARIABLE_TYPE"]


def test_two_variables_never_name_the_same_file() -> None:
    (told,) = found(dsm_store_metrics="/srv/dsm.prom", dsm_watch_metrics="/srv/dsm.prom")
    assert told[0] == "FILE_SHARED"
    assert found(dsm_store_metrics="/srv/dsm-store.prom", dsm_watch_metrics="/srv/dsm-watch.prom") == []


def test_what_inventories_in_ini_form_give_is_right() -> None:
    assert found(dsm_keep="7", dsm_source_hashes="True", dsm_accept="CODE", dsm_serial=101, own_variable=[1]) == []
    assert found(dsm_backup_now_argv="/opt/backup", dsm_backup_password="x", dsm_prefix=None) == []


def test_what_the_node_exporter_and_the_watcher_cannot_use_is_told() -> None:
    assert [code for code, _remedy in found(dsm_store_metrics="/srv/dsm.txt")] == ["BAD_METRICS"]
    assert found(dsm_watch_metrics="/srv/dsm.prom", dsm_watch_references="192.0.2.1:22") == []
    assert [code for code, _remedy in found(dsm_watch_references=["192.0.2.1", "::1"])] == ["BAD_REFERENCE"] * 2


def test_kinds_of_reports_that_do_not_exist_are_told_with_those_that_do() -> None:
    assert found(dsm_watch_notify_on="lost, regained") == found(dsm_watch_notify_on=["heartbeat"]) == []
    told = ("BAD_NOTIFY_ON", "use one or more of lost, regained, changed, heartbeat, test")
    assert found(dsm_watch_notify_on="down") == [told]
    assert found(dsm_watch_notify_on=["loss", "lost", "up"]) == [told] * 2


def test_keys_and_schedule_of_a_backup_are_checked() -> None:
    assert found(dsm_backup={"cron_shedule": "x"}) == [("VARIABLE_UNKNOWN", "Did you mean cron_schedule?")]
    assert [code for code, _remedy in found(dsm_backup={"cron_schedule": "every day"})] == ["CRON_INVALID"]
    assert [code for code, _remedy in found(dsm_backup={"cron_schedule": "TZ=UTC @daily"})] == ["CRON_TIME_ZONE"]


def test_a_variable_that_cannot_be_read_is_told_once_for_all_hosts() -> None:
    broken = {"dsm_backup": "'vault_password' is undefined"}
    reasons = setup_check.check_variables({"a": {}, "b": {}}, {"a": broken, "b": broken})
    assert len(reasons) == 1 and "vault_password" in reasons[0].message


def test_commands_are_looked_for_where_they_run() -> None:
    given = {
        "dsm_backup_now_argv": "/opt/backup",
        "dsm_restore_steps": [{"name": "a", "argv": ["/opt/restore", "{archive}", "{typo}"]}],
        "dsm_isolate_argv": ["/opt/isolate"],
    }
    assert command_checks.list_needed_programs(given, "production") == ["/opt/backup"]
    assert command_checks.list_needed_programs(given, "dr") == ["/opt/restore"]
    reasons = command_checks.check_site_commands(given, [{"program": "/opt/backup", "host": "a", "rc": 1}])
    told = [(one.code, one.message.split(" ")[0].rstrip(":")) for one in reasons]
    assert ("BINARY_MISSING", "dsm_backup_now_argv") in told and ("PLACEHOLDER_UNKNOWN", "dsm_restore_steps") in told
    missing = [one for one in reasons if one.code == "TEMPLATE_MISSING"]
    assert len(missing) == 3 and "https://support.fortanix.com/docs/" in missing[0].remedy
    assert missing[1].remedy == "set it to your command for removing the network isolation"


@pytest.mark.parametrize(
    ("steps", "codes"),
    [
        ([{"name": "a", "argv": ["restore", "{archive}"]}], []),
        ([{"name": "a", "argv": ["restore", "{archive}", "--secrets={secrets}"]}], []),
        ([{"name": "a", "argv": ["stop"]}, {"name": "b", "argv": ["restore", "--in={directory}"]}], []),
        ([{"name": "a", "argv": ["restore", "/backup/latest.tar.gz"]}], ["TEMPLATE_PLACEHOLDER"]),
        ([{"name": "a", "argv": ["restore", "{backup_id}"]}], ["TEMPLATE_PLACEHOLDER"]),
        ([{"name": "a", "argv": ["stop"]}, {"name": "a", "argv": ["restore", "{archive}"]}], ["STEPS_INVALID"]),
        ([{"argv": ["restore", "{archive}"]}], ["STEPS_INVALID"]),
        ([{"name": "a", "argv": ["restore", "{archive}"], "key_error": "(sealed"}], ["STEPS_INVALID"]),
        ([{"name": "a", "argv": ["restore", "\u2013-in={archive}"]}], ["ARGV_NOT_ASCII"]),
    ],
)
def test_steps_that_would_fail_on_the_day_of_the_disaster_are_told_on_the_first(
    steps: list[dict[str, Any]], codes: list[str]
) -> None:
    reasons = command_checks.check_site_commands({"dsm_restore_steps": steps}, [])
    assert [one.code for one in reasons if one.message.startswith("dsm_restore_steps: ")] == codes


def test_a_site_without_sgx_keeps_its_secrets_and_puts_them_back() -> None:
    def codes(modes: list[str], words: list[str], state: str) -> list[str]:
        steps = [{"name": "a", "argv": words}] if words else []
        backup = {"reasons": [] if state == "ok" else [{"code": "INCOMPLETE"}]}
        return [one.code for one in setup_check.check_kubernetes_secrets(modes, steps, [backup])]

    assert codes(["Sgx", "None"], ["restore", "{archive}"], "missing") == []
    assert codes(["Software"], ["restore", "{archive}"], "missing") == ["SECRETS_NOT_KEPT", "SECRETS_NOT_RESTORED"]
    assert codes(["None", "Software"], ["restore", "{archive}", "{secrets}"], "ok") == []
    assert codes(["Software"], [], "failed") == ["SECRETS_NOT_KEPT"]


def test_the_member_with_the_best_view_tells_where_production_is_thin() -> None:
    spot = {"code": "UNLABELLED", "message": "no data centre label, so no read-only mode: a."}
    whole = {"nodes": [{}], "ring_known": True, "version": "3.14.1", "thin_spots": [spot]}
    blind = {"nodes": [{}], "ring_known": False, "thin_spots": [{"code": "RING_UNKNOWN", "message": "?"}]}
    reasons = setup_check.check_production_cluster([{}, blind, whole])
    assert [(one.code, one.is_hard) for one in reasons] == [("UNLABELLED", False), ("DSM_TOO_OLD", True)]
    assert "label_datacenters" in reasons[0].remedy and "3.15" in reasons[1].message
    assert [one.code for one in setup_check.check_production_cluster([blind])] == ["RING_NOT_SHOWN"]
    assert setup_check.check_production_cluster([{}]) == []


def test_a_host_without_rights_says_nothing_else() -> None:
    seen = HostFindings(user_id=1000, config_path="/c", files={"/c": {"exists": False, "is_open": False}})
    reasons = setup_check.check_host_findings("a", seen, True)
    assert [one.code for one in reasons] == ["NOT_PERMITTED"] and "ansible_become" in reasons[0].remedy
    silent = HostFindings(failure={"msg": "timed out"})
    assert setup_check.check_host_findings("a", silent, True)[0].code == "HOST_UNREACHABLE"


def test_permissions_are_those_of_the_default_group() -> None:
    groups = {
        "g1": ["ENCRYPT", "DECRYPT", "SIGN", "VERIFY", "CREATE_SOBJECTS", "UPDATE_SOBJECTS_PROFILE"],
        "g2": ["MANAGE"],
    }
    assert canary_app.list_missing_permissions({"default_group": "g1", "groups": groups}) == [
        "MACGENERATE",
        "MACVERIFY",
    ]
    assert (
        canary_app.list_missing_permissions({"default_group": "g1", "groups": ["g1"]})
        == canary_app.list_missing_permissions(None)
        == []
    )
    assert (
        canary_app.parse_app_id(base64.b64encode(b"5f0c-2a:secret").decode()) == "5f0c-2a"
        and canary_app.parse_app_id("no key") == ""
    )


def test_a_backup_is_as_large_as_the_guideline_says_until_one_was_seen() -> None:
    assert backup_size.estimate_backup_size(backup_size.GUIDELINE) == 800_000_000
    assert backup_size.estimate_backup_size({"security_objects": 500_000}) == 4_000_000_000
    assert backup_size.estimate_backup_size({}, [5, 9, 7]) == 9
    assert backup_size.estimate_backup_size({"security_objects": 200_000}, [100], {"security_objects": 100_000}) == 200
    with pytest.raises(ValueError, match="keys"):
        backup_size.estimate_backup_size({"keys": 1})


@pytest.mark.parametrize(
    ("known", "copies"),
    [
        ({"dsm_max_age": 86400, "schedule": "0 * * * *"}, 24),
        ({"dsm_max_age": 86400, "schedule": "@every 6h"}, 4),
        ({"dsm_max_copies": 5, "dsm_keep": 7}, 7),
        ({"dsm_keep": 7}, None),
    ],
)
def test_retention_decides_how_many_are_kept(known: dict[str, Any], copies: int | None) -> None:
    assert backup_size.count_retained_backups(known, NOW) == copies


def test_a_store_without_room_gets_a_number_that_fits() -> None:
    lines, reasons = backup_size.forecast_store_space(1000, 10, 5000, 1000, "s")
    assert lines == [] and "dsm_max_copies: 5" in reasons[0].remedy
    assert backup_size.forecast_store_space(1000, 5, 5000, 1000, "s")[1] == []


def test_localhost_ends_with_the_job_in_an_execution_environment() -> None:
    site = {"dsm_isolate_argv": ["isolate", "{node}"], "dsm_open_service_steps": [{}], "dsm_open_service_host": "lb1"}
    (found,) = setup_check.check_execution_environment({**site, "dsm_report_directory": "reports"})
    assert found.message.endswith(": dsm_isolate_host, dsm_control_host")
    assert not found.is_hard
    assert setup_check.check_execution_environment({**site, "dsm_control_host": "store1"}) == []
    assert (
        setup_check.check_execution_environment({"dsm_open_service_steps": [{}], "dsm_open_service_host": "lb1"}) == []
    )
