# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable dsm_appliance, and the surroundings of detached commands."""

from __future__ import annotations

import stat
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import ModuleContext
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import (
    DetachedOperations,
    ProcessSettings,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import (
    appliance,
    appliance_guesses,
    appliance_redaction,
)


def test_the_defaults_are_valid_and_no_change() -> None:
    defaults = {key: guess.default for key, guess in appliance_guesses.KEYS.items()}
    assert appliance.check_appliance_keys(defaults) == []
    assert appliance.parse_appliance(defaults).changes() == {}


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("umask", 18),
        ("umask", "0999"),
        ("api_port", 0),
        ("api_port", True),
        ("api_port", 70000),
        ("state_paths", []),
        ("state_paths", ["data"]),
        ("database_path", ""),
        ("database_pods", "db-("),
        ("backend_label", "sdkms"),
        ("namespace", "--all"),
        ("join_args", "--yes"),
        ("join_args", ["\u2013-yes"]),
        ("join_args", ["--self={ip}"]),
        ("nodetool_login", ["-u", "admin", "-pw", "hunter2"]),
        ("environment", {"HSM_PASSWORD": "hunter2"}),
        ("environment", {"https_proxy": "http://ada:hunter2@proxy"}),
        ("virtual_address", "no"),
        ("recovery_address", "dr.example.com"),
        ("recovery_address", "203.0.113.60:443"),
        ("recovery_address", "203.0.113.600"),
        ("recovery_address", "203.0.113.0/24"),
        ("recovery_address", "203.0.113.60/33"),
        ("recovery_address", "127.0.0.1"),
        ("recovery_address", "fe80::60"),
        ("recovery_address", ["203.0.113.60"]),
    ],
)
def test_a_wrong_value_is_named_by_its_key_and_never_used(key: str, value: Any) -> None:
    (reason,) = appliance.check_appliance_keys({key: value})
    assert reason.message.startswith(f"dsm_appliance.{key} ")
    assert "hunter2" not in reason.message
    assert appliance.parse_appliance({key: value}) == appliance.ASSUMED


def test_an_option_of_a_module_wins_unless_it_has_its_default() -> None:
    given = {"api_port": 8443, "database_path": "/data/db"}
    usual = ModuleContext({"appliance": given, "api_port": 443, "state_paths": appliance.ASSUMED.cluster_paths}).params
    assert (usual["api_port"], usual["state_paths"][-1]) == (8443, "/data/db")
    own = ModuleContext({"appliance": given, "api_port": 9443, "state_paths": ["/srv"]}).params
    assert (own["api_port"], own["state_paths"]) == (9443, ["/srv"])


def test_a_command_gets_its_surroundings_and_its_record_stays_private(tmp_path: Path) -> None:
    (tmp_path / "script").write_text('#!/bin/sh\necho "$SITE $(umask) $(pwd)"\n')
    (tmp_path / "script").chmod(0o700)
    surroundings = ProcessSettings({"SITE": "oor"}, 0o022, str(tmp_path))
    operations = DetachedOperations(str(tmp_path / "operations"), surroundings=surroundings, poll=0.01)
    assert operations.start_or_attach("join", ["./script"], timeout=60).output_tail == f"oor 0022 {tmp_path}\n"
    assert {stat.S_IMODE(path.stat().st_mode) for path in (tmp_path / "operations/join").iterdir()} == {0o600}


def test_a_missing_directory_names_its_key(tmp_path: Path) -> None:
    operations = DetachedOperations(str(tmp_path), surroundings=ProcessSettings(directory=str(tmp_path / "missing")))
    with pytest.raises(CommandFailed) as raised:
        operations.start_or_attach("join", ["true"], timeout=60)
    assert "dsm_appliance.directory" in raised.value.remedy


@pytest.mark.parametrize("key", ["config_path", "dsm_config_path"])
def test_a_variable_that_was_pasted_into_the_block_is_not_taken_for_a_similar_key(key: str) -> None:
    (reason,) = appliance.check_appliance_keys({key: "/home/administrator/config.yaml"})
    assert reason.remedy.startswith("dsm_config_path is a separate variable")


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"nodetool": ["sh", "-c", 'exec nodetool -u admin -pw S3CR "$@"', "sh"]}, "contains a password"),
        ({"create_args": ["--admin-password", "S3CR"]}, "contains a password"),
        ({"join_args": ["--token=S3CR"]}, "contains a password"),
        ({"join_args": ["--self {address}/{prefix}"]}, "two arguments in one entry"),
        ({"create_args": ["--accept-eula --yes"]}, "two arguments in one entry"),
    ],
)
def test_arguments_as_people_mistype_them_are_refused(given: dict, said: str) -> None:
    (reason,) = appliance.check_appliance_keys(given)
    assert said in reason.message
    assert "S3CR" not in str(reason)


def test_a_password_from_a_variable_or_a_file_and_a_value_with_a_blank_are_fine() -> None:
    given = {
        "nodetool": ["sh", "-c", 'exec nodetool -u "$JMX_USER" -pw "$JMX_PASSWORD" "$@"', "sh"],
        "nodetool_login": ["-pwf", "/etc/jmx.password"],
        "create_args": ["--no-password", "--password-file=/etc/p", "--name=my cluster"],
    }
    assert appliance.check_appliance_keys(given) == []


def test_variables_that_are_not_known_are_to_be_hidden_in_output() -> None:
    given = {"KUBECONFIG": "/etc/admin.conf", "https_proxy": "http://proxy:3128", "DEBUG": "1", "JMX_PW": "hunter2"}
    assert appliance_redaction.list_environment_secrets(given) == ["hunter2"]
