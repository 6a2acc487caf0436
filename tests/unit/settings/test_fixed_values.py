# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fixed value in another letter case is refused, wherever it is in a variable."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import OneOf
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import VARIABLES
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import backup_config_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import look_up_setting_in
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.value_checks import check_variable_value

CHOICES = [(one.name, check.choices[0]) for one in VARIABLES for check in one.checks if isinstance(check, OneOf)]


@pytest.mark.parametrize(
    ("name", "value", "word"),
    [
        ("dsm_backup", {"scp": {"authmode": "Password"}}, "password"),
        ("dsm_recovery_backup", {"scp": {"authmode": "PASSWORD"}}, "password"),
        ("dsm_audit_backup", {"backup_mode": "Snapshot"}, "snapshot"),
        ("dsm_recovery_audit_backup", {"state": "Absent"}, "absent"),
        ("dsm_backup_source", {"path": "/a/*", "layout": "Per_Node"}, "per_node"),
        ("dsm_recovery_sources", [{"path": "a/*", "bucket": {"type": "S3"}}], "s3"),
        ("dsm_store_timers", [{"job": "Ship", "calendar": "hourly"}], "ship"),
        ("dsm_awx_notification", {"type": "Email"}, "email"),
        ("dsm_required_parts", "secrets, Config", "config"),
        ("dsm_attested", [{"code": "scp_protocol", "subject": "5.1", "by": "Ada", "at": "today"}], "SCP_PROTOCOL"),
        *((name, word.title(), word) for name, word in CHOICES),
    ],
)
def test_another_letter_case_is_refused_with_the_right_word(name: str, value: Any, word: str) -> None:
    (problem,) = check_variable_value(name, value)
    assert (problem.code, problem.remedy, problem.is_hard) == ("VARIABLE_TYPE", f"change it to {word}", True)


def test_the_other_values_of_the_vendor_are_passed_on() -> None:
    section = {"backup_mode": "Other", "scp": {"authmode": "Private Key"}, "settings": {"state": "Absent"}}
    assert check_variable_value("dsm_backup", section) == []


def test_an_unknown_word_is_not_quoted() -> None:
    (problem,) = check_variable_value("dsm_backup", {"state": "hunter2"})
    assert "hunter2" not in str(problem)


@pytest.mark.parametrize(("name", "value"), [("dsm_drop_state", "Present"), ("dsm_store_timers", [{"job": "Ship"}])])
def test_a_task_cannot_read_a_value_that_it_would_misread(name: str, value: Any) -> None:
    with pytest.raises(Refused):
        look_up_setting_in({name: value}, name)


def test_a_password_login_in_config_yaml_is_recognised_in_any_letter_case() -> None:
    scp = {"server_ip": "192.0.2.1", "username": "dsm", "path": "/a", "authmode": "Password"}
    assert backup_config_rules.list_missing_scp_keys({"scp": scp}) == ["password"]
