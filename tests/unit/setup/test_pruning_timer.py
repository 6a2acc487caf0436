# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A timer prunes only with settings that the playbook would take."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import (
    TYPE_ONLY,
    OneOf,
    UsedBy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import BY_NAME
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.pruning_timer import (
    _is_checked_in_advance,
    check_pruning_timer,
)

SHIP, PRUNE = {"job": "ship"}, {"job": "prune"}


@pytest.mark.parametrize(
    ("given", "names"),
    [
        ({}, ["dsm_keep_histroy"]),
        ({"dsm_keep_histroy": {}}, []),
        ({"dsm_max_age": "6m"}, []),
        ({"dsm_max_age": "1M"}, []),
        ({"dsm_max_age": 30}, []),
        ({"dsm_keep_within": "172800"}, []),
        ({"dsm_keep_history": {"yearly": 1}}, []),
    ],
)
def test_a_slip_stops_only_the_pruning_timer(given: dict[str, Any], names: list[str]) -> None:
    checked = check_pruning_timer([SHIP, PRUNE], given, names)
    assert checked["timers"] == [SHIP] and checked["is_stopped"]
    assert "stopped" in checked["warnings"][0] and [*given, *names][0] in str(checked["warnings"][1])
    assert check_pruning_timer([SHIP], given, names) == {"timers": [SHIP], "is_stopped": False, "warnings": []}


def test_clear_settings_stop_nothing() -> None:
    checked = check_pruning_timer([PRUNE], {"dsm_max_age": "30d", "dsm_keep": "3"}, [])
    assert checked == {"timers": [PRUNE], "is_stopped": False, "warnings": []}


@pytest.mark.parametrize(
    ("name", "given", "timers", "is_stopped", "warnings"),
    [
        ("dsm_required_parts", {}, [PRUNE], True, 2),
        ("dsm_keep", {"dsm_keep": 3}, [PRUNE], False, 0),
        ("dsm_keep", {}, [SHIP], False, 0),
        ("dsm_max_lag", {}, [PRUNE], False, 1),
        ("dsm_max_lag", {}, [], False, 0),
    ],
)
def test_a_setting_that_cannot_be_read(name, given, timers, is_stopped, warnings) -> None:
    unreadable = [{"variable": name, "code": "VARIABLE_UNREADABLE", "message": "gone", "remedy": "define it"}]
    checked = check_pruning_timer(timers, given, [], unreadable)
    assert (checked["is_stopped"], len(checked["warnings"])) == (is_stopped, warnings)


@pytest.mark.parametrize(
    ("changes", "is_checked"),
    [
        ({}, True),
        ({"used_by": {UsedBy.TIMERS}}, False),
        ({"type": "int", "checks": TYPE_ONLY}, True),
        ({"type": "str", "checks": TYPE_ONLY}, False),
        ({"type": "list", "checks": TYPE_ONLY}, False),
        ({"type": "str", "checks": [OneOf(("oldest", "largest"))]}, True),
    ],
)
def test_which_pruning_variables_are_checked_before_the_timer_starts(changes: dict[str, Any], is_checked: bool) -> None:
    assert _is_checked_in_advance(BY_NAME["dsm_keep"]._replace(**changes)) == is_checked


def test_a_value_from_a_role_option_does_not_hide_other_unreadable_variables() -> None:
    problem = {"code": "VARIABLE_UNREADABLE", "message": "gone", "remedy": "define it"}
    unreadable = [{**problem, "variable": name} for name in ("dsm_keep", "dsm_max_age")]
    assert check_pruning_timer([PRUNE], {"dsm_keep": 3}, [], unreadable)["is_stopped"]
