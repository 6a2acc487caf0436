# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is read from an appliance: its help, the addresses in config.yaml, and the logins of nodetool."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config import config_addresses
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards import virtual_address
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey import appliance_survey, vendor_help


@pytest.mark.parametrize(
    ("text", "given", "lacking"),
    [
        ("usage: sdkms-cluster remove [-h] --node NAME [--force]", [], []),
        ("usage: sdkms-cluster remove --node NAME\n    --reason TEXT\n\noptions:\n  --other", [], ["--reason TEXT"]),
        ("Usage:\n  sdkms-cluster remove --node=<name> --reason=<text>", ["--reason=dr"], []),
        ("usage: sdkms-cluster remove --node NAME (--drain | --kill) [--wait [--for S]]", [], []),
        ("usage: sdkms-cluster remove --node NAME [-y]\n\n  -y, --yes  do not ask", [], ["--yes"]),
        ("usage: sdkms-cluster remove --node NAME [-y]\n\n  -y, --yes  do not ask", ["-y"], []),
        ("usage: sdkms-cluster --site NAME {create,join} ...", [], []),
        ("unknown option --help", [], []),
    ],
)
def test_only_what_a_usage_requires_is_lacking(text: str, given: list[str], lacking: list[str]) -> None:
    assert [str(option) for option in vendor_help.list_missing_options("remove", text, given)] == lacking


def test_addresses_are_found_in_any_key_and_in_no_comment() -> None:
    text = 'a: 192.0.2.60/24  # was 192.0.2.61\nb: ["2001:DB8::60"]\nrelease: 5.4.20.31.1\nat: "10:30:00"\n'
    assert config_addresses.list_distinct_addresses(text) == ["192.0.2.60", "2001:db8::60"]


def test_a_service_name_that_leads_to_a_node_has_no_virtual_address() -> None:
    assert virtual_address.check_service_address("config.yaml", ["192.0.2.11"], ["192.0.2.11"], ["192.0.2.11"]) == []
    (reason,) = virtual_address.check_service_address("config.yaml", ["192.0.2.60"], ["192.0.2.60"], ["192.0.2.11"])
    assert "dsm_appliance.recovery_config_path" in reason.remedy


@pytest.mark.parametrize(
    ("logins", "users"),
    [
        ("# a comment\n\nmonitor x\nadmin hunter2\nthird x\nfourth x\n", "monitor admin third"),
        ("admin hunter2", "admin"),
        ("hunter2\n", ""),
    ],
)
def test_the_search_in_a_container_prints_no_password(tmp_path: Path, logins: str, users: str) -> None:
    (tmp_path / "jmxremote.password").write_text(logins)
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/nodetool").touch(0o700)
    variables = {"CASSANDRA_HOME": str(tmp_path), "CASSANDRA_CONF": str(tmp_path)}
    done = subprocess.run(
        ["/bin/sh", "-c", appliance_survey.SEARCH], env=variables, capture_output=True, text=True, check=True
    )
    login = [f"login {tmp_path}/jmxremote.password {user}" for user in users.split()]
    assert [line for line in done.stdout.splitlines() if str(tmp_path) in line] == [
        f"program {tmp_path}/bin/nodetool",
        *login,
    ]
    assert "hunter2" not in done.stdout + done.stderr
