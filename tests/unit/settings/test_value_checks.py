# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values as YAML reads them and as people type them."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import module, names, reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import build_override_command
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import setup_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import controller_files, value_checks

ROOT = Path(__file__).resolve().parents[3]


@pytest.mark.parametrize(
    ("name", "value", "typed"),
    [
        ("dsm_datacenter", True, '"ON"'),
        ("dsm_datacenter", False, '"NO"'),
        ("dsm_node_name", False, '"NO"'),
        ("dsm_also_dead", ["dsm1", True], '"ON"'),
        ("dsm_layout", {False: 3, "SE": 3}, '"NO"'),
    ],
)
def test_names_that_yaml_reads_as_true_or_false(name: str, value: Any, typed: str) -> None:
    assert [(one.code, one.remedy) for one in value_checks.check_variable_value(name, value)] == [
        ("VARIABLE_TYPE", f"put the name in quotes: {typed}")
    ]


@pytest.mark.parametrize(
    ("name", "value"), [("dsm_datacenter", 1), ("dsm_serial", 12345), ("dsm_labelled", False), ("dsm_keep", 0)]
)
def test_a_number_is_a_name_as_well(name: str, value: Any) -> None:
    assert value_checks.check_variable_value(name, value) == []


def test_a_serial_number_without_quotes() -> None:
    """YAML reads 0012345 as the octal number 5349."""
    found = module.check_reported_identity({"name": "dr1", "serial": "0012345"}, serial=5349)
    assert [one.code for one in found] == ["SERIAL_MISMATCH"] and "Quote the value of dsm_serial" in found[0].remedy
    assert module.check_reported_identity({"name": "dr1", "serial": "5349"}, serial=5349) == []


@pytest.mark.parametrize(
    "typed", ["STALE, LATE", "stale late", "STALE\nLATE\n", ["STALE, LATE"], ["STALE", " late"], '["STALE", "LATE"]']
)
def test_codes_to_accept_as_people_type_them(typed: Any) -> None:
    assert reasons.parse_accepted_codes(typed) == ["STALE", "LATE"]


def test_the_option_that_a_refusal_suggests_repeats_what_was_accepted() -> None:
    soft, other, hard = (
        Problem("LATE", "m", risk=UNCHECKED),
        Problem("STALE", "m", risk=UNCHECKED),
        Problem("DEAD", "m"),
    )
    assert build_override_command([soft, hard], "OLD").variables == {"dsm_accept": "OLD,LATE"}
    assert build_override_command([soft, other], None).variables == {"dsm_accept": "LATE,STALE"}


def test_lists_as_people_type_them() -> None:
    assert names.parse_item_list("keys/first one.pem, keys/second.pem\n") == ["keys/first one.pem", "keys/second.pem"]
    assert names.parse_item_list("192.0.2.1:22 192.0.2.2:22", " ,\n") == ["192.0.2.1:22", "192.0.2.2:22"]
    assert names.parse_item_list("ssh-ed25519 AAAA a,b", "\n") == ["ssh-ed25519 AAAA a,b"]
    assert names.parse_item_list(None) == [] and names.parse_item_list([{"address": "a"}]) == [{"address": "a"}]


def test_every_optional_variable_may_be_left_empty() -> None:
    """``default(...)`` alone keeps null, the value of an empty survey answer and of a variable without a value."""
    plain = re.compile(r"(?<!options\.)\bdsm_[a-z0-9_]+ \| default\((?:[^()]|\([^()]*\))*\)")
    files = [path for folder in ("playbooks", "roles") for path in (ROOT / folder).rglob("*.yml")]
    found = [one for path in files for one in plain.findall(path.read_text("utf-8"))]
    assert plain.findall("{{ dsm_serial | default('') }}") == ["dsm_serial | default('')"]
    assert [one for one in found if not one.endswith("true)")] == []


def test_a_relative_path_starts_beside_the_inventory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    inventory, here = tmp_path / "inventory", tmp_path / "here"
    for place in (inventory, here):
        (place / "keys").mkdir(parents=True)
        (place / "keys" / "both.pem").touch()
    (here / "keys" / "one.pem").touch()
    (inventory / "hosts.yml").touch()
    monkeypatch.chdir(here)
    for source in (inventory, inventory / "hosts.yml"):
        found = controller_files.find_controller_files(
            ["keys/both.pem", "keys/one.pem", "/etc/a.pem", ""], [str(source), "a,b,"]
        )
        assert found == [str(inventory / "keys/both.pem"), str(here / "keys/one.pem"), "/etc/a.pem", ""]
    missing = controller_files.find_controller_file("none.pem", [str(inventory)])
    assert missing == f"none.pem (searched in {inventory} and {here})"
    assert controller_files.find_controller_file(missing, [str(inventory)]) == missing


def test_two_hosts_with_one_address() -> None:
    found = setup_check.check_duplicate_hosts(
        {"dsm1": ["192.0.2.1", "A1"], "dsm2": ["192.0.2.1/24"], "dsm3": ["192.0.2.3"]}
    )
    assert [(one.code, one.message) for one in found] == [("HOSTS_ALIKE", "dsm1 and dsm2 are both known as 192.0.2.1")]


def test_one_data_centre_in_two_spellings() -> None:
    found = setup_check.check_datacenter_names(["paris", "", "Oslo", "oslo"])
    assert [one.code for one in found] == ["NAME_SPELLING"]
    found = setup_check.check_datacenter_names(["Paris", "paris"])
    assert [one.code for one in found] == ["NAME_SPELLING"]


@pytest.mark.parametrize("url", ["https://monitor.example.com/pl4nted?a=b&c=\n", " HTTP://[::1]:3001/pl4nted"])
def test_a_heartbeat_url_may_be_surrounded_by_white_space(url: str) -> None:
    assert value_checks.check_variable_value("dsm_heartbeat_url", url) == []


@pytest.mark.parametrize(
    "value",
    ["example.com/pl4nted", "file:///pl4nted", "https:///pl4nted", "https://a/pl4nted # note", ["https://pl4nted"], 7],
)
def test_a_malformed_heartbeat_url_is_not_quoted(value: Any) -> None:
    (reason,) = value_checks.check_variable_value("dsm_heartbeat_url", value)
    assert reason.code == "VARIABLE_TYPE"
    assert "pl4nted" not in str(reason)


def test_a_path_must_be_a_single_value() -> None:
    (reason,) = value_checks.check_variable_value("dsm_probe_state_file", ["a.json", "b.json"])
    assert reason.code == "VARIABLE_TYPE"
    assert value_checks.check_variable_value("dsm_probe_state_file", "~/a.json") == []
