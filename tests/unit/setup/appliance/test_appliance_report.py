# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts about recorded answers of appliances, and the page of guesses."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import appliance, appliance_guesses
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import discovery_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance import (
    appliance_answers,
    appliance_report,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance.appliance_answers import (
    DIFFERS,
    EXPECTED,
    ApplianceFinding,
)

ROOT = Path(__file__).resolve().parents[4]
RECORDED = ROOT / "tests/unit/fixtures/recorded/appliance"
SIMULATED = RECORDED / "simulated_contrary.json"


@pytest.fixture
def content() -> dict[str, Any]:
    return dict(json.loads(SIMULATED.read_text("utf-8")))


def finding(content: dict[str, Any], name: str) -> ApplianceFinding:
    return next(one for one in appliance_report.list_findings(content) if one.name == name)


def production_config(content: dict[str, Any]) -> dict[str, Any]:
    return next(one for one in content["hosts"]["dc1-n1"]["configs"] if one["backups"])


@pytest.mark.parametrize("path", sorted(RECORDED.glob("*.json")), ids=lambda path: path.stem)
def test_all_of_a_recording_is_understood(path: Path) -> None:
    recorded = json.loads(path.read_text("utf-8"))
    results = appliance_answers.check_tool_outputs(recorded["hosts"])
    assert results
    assert [result for result in results if result[2]] == []
    block = (
        yaml.safe_load(
            "\n".join(appliance_report.format_settings_yaml(recorded, appliance_report.list_findings(recorded)))
        )
        or {}
    )
    assert appliance.check_appliance_keys(block.get("dsm_appliance")) == []


def test_each_guess_gets_a_verdict_even_without_answers(content: dict[str, Any]) -> None:
    assert [one.name for one in appliance_report.list_findings({**content, "hosts": {}})] == list(
        appliance_guesses.BY_NAME
    )


def test_the_replay_fails_at_an_output_that_is_not_understood(content: dict[str, Any], tmp_path: Path) -> None:
    content["hosts"]["dc1-n1"]["nodetool"]["tablestats"]["stdout"] = (
        "Keyspace: dsm\n\t\tTable: keys\n----------------\n"
    )
    (tmp_path / "answers.json").write_text(json.dumps(content))
    argv = [sys.executable, ROOT / "tests/replay-appliance", tmp_path / "answers.json"]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 1, done.stderr
    assert "dc1-n1: nodetool status: understood" in done.stdout
    assert "table dsm.keys has no 'Space used (live)' line" in done.stdout


def test_a_value_that_only_a_person_knows_is_marked_as_unknown(content: dict[str, Any]) -> None:
    content["hosts"]["dr1"]["help"]["create"] = "usage: sdkms-cluster create --self IP --config FILE --site NAME\n"
    found = appliance_report.list_findings(content)
    assert "--site NAME" in finding(content, "create_args").seen
    assert "  # create_args: UNKNOWN, see docs/reference/appliance.md" in appliance_report.format_settings_yaml(
        content, found
    )


def test_a_login_that_was_not_found_leaves_the_container_known(content: dict[str, Any]) -> None:
    content["hosts"]["dc1-n1"]["attempts"].pop()
    assert finding(content, "database_container").value == "database"
    assert finding(content, "nodetool_login")[1::2] == (DIFFERS, None)


def test_a_path_from_a_host_stays_text(content: dict[str, Any]) -> None:
    content["hosts"]["dc1-n1"]["data"]["database"] = ["/data/{{ 7 * 7 }}"]
    lines = appliance_report.format_settings_yaml(content, appliance_report.list_findings(content))
    assert '  database_path: !unsafe "/data/{{ 7 * 7 }}"' in lines


def test_of_two_files_that_look_alike_none_is_chosen(content: dict[str, Any]) -> None:
    content["hosts"]["dc1-n1"]["configs"].append({**production_config(content), "path": "/root/config.yaml"})
    assert finding(content, "config_path").value is None
    assert "/root/config.yaml" in finding(content, "config_path").seen


def test_an_address_that_no_member_holds_is_not_virtual(content: dict[str, Any]) -> None:
    member = content["hosts"]["dc1-n1"]
    member["addresses"].remove("192.0.2.60")
    content["service_address"] = "192.0.2.60"
    assert finding(content, "recovery_address").verdict == DIFFERS
    content["hosts"].update({name: {**member, "host": name} for name in ("dc2-n1", "dc3-n1")})
    assert finding(content, "virtual_address").value is False
    assert finding(content, "recovery_address").verdict == EXPECTED


@pytest.mark.parametrize(
    ("settings", "verdict", "seen"),
    [
        ({}, DIFFERS, "would assign 192.0.2.60"),
        ({"recovery_address": "203.0.113.60/24"}, EXPECTED, "203.0.113.60 replaces 192.0.2.60"),
        ({"recovery_address": "192.0.2.60"}, DIFFERS, "is in use"),
        ({"recovery_address": "203.0.113.60", "recovery_config_path": "/own.yaml"}, DIFFERS, "no effect"),
        ({"recovery_config_path": "/own.yaml"}, EXPECTED, "/own.yaml is used instead"),
    ],
)
def test_a_virtual_address_needs_a_free_one_at_the_dr_site(content, settings, verdict, seen) -> None:
    found = finding({**content, "appliance": settings}, "recovery_address")
    assert found.verdict == verdict and seen in found.seen


def test_a_dr_node_without_the_file_of_the_recovery_is_named(content: dict[str, Any]) -> None:
    path = "/etc/dsm/recovery.yaml"
    empty = content["hosts"]["dr1"]
    own = {**production_config(content), "path": path, "addresses": []}
    content["hosts"].update(dr1={**empty, "configs": [own]}, dr2={**empty, "host": "dr2"})
    content["appliance"]["recovery_config_path"] = path
    assert finding({**content, "dr_nodes": ["dr1"]}, "recovery_config_path").verdict == EXPECTED
    assert "is missing on dr2" in finding({**content, "dr_nodes": ["dr1", "dr2"]}, "recovery_config_path").seen


def test_audit_backups_in_the_same_directory_are_found(content: dict[str, Any]) -> None:
    backups = production_config(content)["backups"]
    backups["auditBackup"] = backups["backup"]
    assert finding(content, "audit_backups").verdict == DIFFERS
    assert finding({**content, "backup_exclude": ["audit*"]}, "audit_backups").verdict == EXPECTED


@pytest.mark.parametrize(("times", "verdict"), [((0, 3600, 7200), EXPECTED), ((0, 5, 9, 3600, 3604, 3611), DIFFERS)])
def test_parts_that_arrive_together_are_noticed(content: dict[str, Any], times: tuple[int, ...], verdict: str) -> None:
    entries = [{"name": f"backup-{time}", "bytes": 1, "time": time, "parts": None} for time in times]
    content["hosts"]["store1"]["deliveries"] = {"/srv/dsm-drop": entries}
    assert finding(content, "delivery_layout").verdict == verdict


@pytest.mark.parametrize(("kind", "verdict"), [("ext4", EXPECTED), ("cifs", DIFFERS)])
def test_the_file_system_of_the_store_is_that_of_its_mount(content: dict[str, Any], kind: str, verdict: str) -> None:
    content["hosts"]["store1"]["file_systems"] = {"/": "ext4", "/srv": kind, "/srv/dsm": "cifs"}
    assert finding(content, "store_file_system").verdict == verdict


def test_a_service_on_another_port_than_its_nodes_gets_its_key(content: dict[str, Any]) -> None:
    content["hosts"]["dc1-n1"]["service"] = {"name": "dsm.example.test", "addresses": [], "port": 443}
    assert finding(content, "service_port").value == 443


@pytest.mark.parametrize(
    "given",
    [
        {"environment": {"DB_PASSWD": "canary-9c", "JMX_PW": "canary-9c", "SITE": "canary-9c"}},
        {"environment": {"JAVA_TOOL_OPTIONS": "-Djavax.net.ssl.keyStorePassword=canary-9c"}},
        {"environment": {"https_proxy": "ada:canary-9c@proxy:3128", "http_proxy": "http://ada:a/canary-9c@proxy"}},
        {"create_args": ["--licence=canary-9c", "-k", "canary-9c"]},
        {"nodetool": ["env", "PW=canary-9c", "nodetool"]},
    ],
)
def test_a_setting_that_may_be_secret_works_and_is_neither_sent_nor_printed(
    content: dict[str, Any], given: dict[str, Any]
) -> None:
    assert appliance.parse_appliance(given).changes() == given
    sent = appliance_answers.build_answers_file(content["hosts"], {}, {"dsm_appliance": given})
    found = appliance_report.list_findings(sent)
    assert "canary-9c" not in str([sent, found, appliance_report.format_settings_to_paste(sent, found)])
    assert "(hidden)" not in str(yaml.safe_load("\n".join(appliance_report.format_settings_yaml(sent, found))))
    assert "(hidden)" not in str(appliance_report.select_read_only_settings(sent, found, given))


def test_modules_that_read_get_the_site_s_own_way_to_nodetool() -> None:
    given = {"nodetool": ["sh", "-c", 'exec nodetool -pw "$JMX_PASSWORD" "$@"', "sh"]}
    sent = appliance_answers.build_answers_file({}, {}, {"dsm_appliance": given})
    assert appliance_report.select_read_only_settings(sent, [], given) == given


def test_a_file_of_a_user_is_named_and_not_chosen(content: dict[str, Any]) -> None:
    content["hosts"]["dc1-n1"].update(configs=[], configs_of_users=["/home/eve/config.yaml"])
    assert finding(content, "config_path").value is None
    assert "/home/eve/config.yaml, which was not read" in finding(content, "config_path").seen


def test_each_wrong_or_unverified_assumption_has_one_line_and_a_correct_one_has_none(content: dict[str, Any]) -> None:
    found = appliance_report.list_findings(content)
    _verdict, *lines = appliance_report.format_findings_summary(content, found)
    lines += appliance_report.format_unverified_findings(content, found)
    assert len(set(lines)) == len(lines) == sum(one.verdict != EXPECTED for one in found) < len(found)
    assert [line for line in lines if "is correct" in line] == []


def test_discover_warns_only_about_the_assumptions_that_its_file_does_not_correct(content: dict[str, Any]) -> None:
    check = appliance_report.build_discovery_check(content, appliance_report.list_findings(content))
    written = "\n".join(f"{line}  # a comment" for line in check.to_paste[1:])
    fields = discovery_summary.describe_appliance_check(check, written)
    assert "recovery_address" in str(fields.warning) and "api_port" not in str(fields.warning) and not fields.table
    assert "api_port" in str(fields.note) and "dsm_backup_now_argv" not in str(fields.note)
    unfilled = discovery_summary.describe_appliance_check(check, f"{written}\n# dsm_backup_now_argv: UNKNOWN")
    assert "dsm_backup_now_argv" in str(unfilled.note)
    for edited in ("", written.replace("  api_port", "  # api_port"), written.replace("8443", "84430")):
        fields = discovery_summary.describe_appliance_check(check, edited)
        assert "api_port" in str(fields.warning) and "  api_port: 8443" in fields.table and not fields.note
