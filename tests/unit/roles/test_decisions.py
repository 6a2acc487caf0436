# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of decisions in the variables of roles, evaluated by Ansible: reasons, warnings, takeovers, commands."""

from __future__ import annotations

import pathlib

import pytest
from job_tasks import PlainTask

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks.preflight import check_preconditions
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.discovery import site_commands

ROLES = pathlib.Path(__file__).resolve().parents[3] / "roles"

GOOD = {
    "preflight_ansible_version": "2.19.4",
    "preflight_ansible_minimum": "2.16",
    "preflight_python": "/usr/bin/python3",
    "preflight_python_minimum": "3.8",
    "preflight_dsm_minimum": "3.15",
    "preflight_dsm_version": "5.4.2031-standin",
    "preflight_confirm": "dr1",
    "preflight_confirm_required": True,
    "preflight_host_name": "dr1",
    "preflight_allowed_hosts": ["localhost"],
    "preflight_config_path": "/etc/dsm/config.yaml",
    "preflight_config_remedy": "copy it there",
    "preflight_templates": [{"name": "dsm_backup_now_argv", "value": ["/bin/true"], "article": "an-article"}],
    "preflight_articles": "https://support.example/",
    "preflight_checks": [],
    "preflight_reasons": [],
    "preflight_notes": [],
    "preflight_standby": 3,
    "preflight_production_nodes": [{"name": n, "datacenter": n[:3]} for n in ("dc1-n1", "dc2-n1", "dc3-n1")],
    "preflight_datacenter": "oor",
    "preflight_store_datacenter": "oor",
    "python": {"rc": 0, "stdout": "3.8\r\n"},
    "config": {"stat": {"exists": True, "roth": False, "woth": False}},
}


def check(given):
    options = {name: value for name, value in given.items() if name.startswith("preflight_")}
    return check_preconditions(options, "localhost", given["python"], given["config"])


def test_preflight_lets_the_good_case_pass_without_a_word():
    answer = check(GOOD)
    assert answer == {"reasons": [], "warnings": []}


def test_preflight_tells_every_reason_at_once_with_a_remedy():
    bad = {
        "preflight_dsm_version": "3.10.16",
        "preflight_confirm": "dr2",
        "preflight_allowed_hosts": ["dr1"],
        "preflight_templates": [{"name": "dsm_backup_now_argv", "value": [], "article": "an-article"}],
        "python": {"rc": 0, "stdout": "Welcome to dr1\r\n3.7\r\n"},
        "config": {"stat": {"exists": True, "roth": True, "woth": False}},
    }
    reasons = check({**GOOD, **bad})["reasons"]
    assert [reason["code"] for reason in reasons] == [
        "PYTHON_TOO_OLD",
        "CONFIRM_OTHER_HOST",
        "HOST_NOT_DECLARED",
        "DSM_TOO_OLD",
        "CONFIG_WORLD_READABLE",
        "TEMPLATE_MISSING",
    ]
    assert all(reason["message"] and reason["remedy"] for reason in reasons)
    assert "https://support.example/an-article" in reasons[-1]["remedy"]


def test_preflight_knows_which_python_the_controller_needs_on_the_nodes():
    newer = {**GOOD, "preflight_ansible_version": "2.20.1"}
    (reason,) = check(newer)["reasons"]
    assert reason["code"] == "PYTHON_TOO_OLD" and "3.8 is older than 3.9" in reason["message"]
    assert check({**newer, "python": {"rc": 0, "stdout": "3.9"}})["reasons"] == []


def test_preflight_refuses_a_python_on_which_the_modules_would_crash():
    codes = {
        ("2.18.20", "3.15"): [],
        ("2.19.15", "3.14"): [],
        ("2.19.15", "3.15"): ["PYTHON_TOO_NEW"],
        ("2.21.7", "3.15"): ["PYTHON_TOO_NEW"],
        ("2.22.0", "3.15"): [],
    }
    cases = [
        {**GOOD, "preflight_ansible_version": ansible, "python": {"rc": 0, "stdout": python}}
        for ansible, python in codes
    ]
    decided = map(check, cases)
    assert [[reason["code"] for reason in one["reasons"]] for one in decided] == list(codes.values())


def test_preflight_suggests_an_older_ansible_only_where_that_helps():
    remedies = {
        ("2.20.1", "3.8", "3.8"): "Python 3.9 or newer, or use an ansible-core version older than 2.20",
        ("2.20.1", "3.8", "3.7"): "Python 3.9 or newer",
        ("2.20.1", "3.9", "3.8"): "Python 3.9 or newer",
        ("2.19.0", "3.11", "3.10"): "Python 3.11 or newer",
    }
    cases = [
        {
            **GOOD,
            "preflight_ansible_version": ansible,
            "preflight_python_minimum": minimum,
            "python": {"rc": 0, "stdout": found},
        }
        for ansible, minimum, found in remedies
    ]
    for case, decided in zip(remedies, map(check, cases), strict=False):
        (reason,) = decided["reasons"]
        assert reason["remedy"].rstrip(".").endswith(remedies[case]), case


def test_preflight_misses_a_confirmation_an_interpreter_and_a_configuration():
    bad = {
        "preflight_confirm": "",
        "python": {"rc": 127, "stdout": ""},
        "config": {"stat": {"exists": False}},
    }
    reasons = check({**GOOD, **bad})["reasons"]
    assert [reason["code"] for reason in reasons] == ["PYTHON_MISSING", "CONFIRM_MISSING", "CONFIG_MISSING"]


def test_preflight_tells_what_its_caller_found_among_its_own_reasons():
    found = {"code": "SOURCE_MISSING", "message": "nothing is there", "remedy": "put it there"}
    more = {
        "preflight_confirm": "",
        "preflight_checks": [
            {**found, "refuse": True},
            {**found, "code": "QUIET", "refuse": False},
            {"code": "MODULE_SAID", "message": "It is gone.", "remedy": "Bring it back.", "refuse": True},
        ],
    }
    reasons = check({**GOOD, **more})["reasons"]
    assert [reason["code"] for reason in reasons] == ["CONFIRM_MISSING", "SOURCE_MISSING", "MODULE_SAID"]
    assert reasons[0]["ways"][0]["command"]["variables"] == {"dsm_confirm": "dr1"}
    assert [reason["remedy"] for reason in reasons[1:]] == ["put it there", "Bring it back."]


def test_preflight_warns_where_one_disaster_takes_everything():
    thin = {
        "preflight_production_nodes": [{"name": "a", "datacenter": "oor"}, {"name": "b", "datacenter": None}],
    }
    warnings = check({**GOOD, **thin})["warnings"]
    assert len(warnings) == 4
    assert "localhost is in oor" in warnings[0]
    assert "store is in oor" in warnings[1]


@pytest.mark.usefixtures("own_records")
def test_templates_that_cannot_run_are_all_named():
    inputs = {
        "dsm_restore_steps": [{"name": "a", "argv": ["/bin/a", "{archive}", "{typo}"]}],
        "dsm_apply_config_argv": [],
        "dsm_backup_now_argv": ["/bin/b"],
        "dsm_isolate_argv": ["/bin/c"],
        "dsm_unisolate_argv": ["/bin/c"],
        "dsm_open_service_steps": [{"name": "d", "argv": ["/bin/d"]}],
    }
    task = PlainTask("discover", inputs, lambda _module, options: {"rc": 127 * (options["argv"][-1] == "/bin/b")})
    site_commands.search_control_programs(task)
    checked = site_commands.check_commands(task, site_commands.CommandOptions(["store"], "https://support.example/"))
    reasons = [*(one.as_dict() for one in checked.messages[0].fields.warning), *checked.values["blocking"]]
    assert [(one["code"], one["message"].split()[0].rstrip(":")) for one in reasons] == [
        ("TEMPLATE_MISSING", "dsm_apply_config_argv"),
        ("BINARY_MISSING", "dsm_backup_now_argv"),
        ("PLACEHOLDER_UNKNOWN", "dsm_restore_steps"),
    ]
