# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that a new inventory gets unasked, and that an existing one is told of."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import safe_settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import setup_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.safe_settings import HISTORY, TARGET


def read_written(schedule: object, *set_already: str) -> dict[str, Any]:
    return yaml.safe_load("\n".join(safe_settings.format_safe_settings(schedule, set_already))) or {}


@pytest.mark.parametrize(
    ("schedule", "target"),
    [
        ("10 * * * *", "2h"),
        (None, "2h"),
        ("* * * * *", "2h"),
        ("@every 6h", "7h"),
        ("@daily", "26h"),
        ("0 1,22 * * *", "23h"),
        ("0 8-18 * * mon-fri", "68h"),
        ("@weekly", "182h"),
        ("0 0 30 2 *", "UNKNOWN"),
        ("(hidden)", "UNKNOWN"),
    ],
)
def test_the_target_is_a_comment_that_covers_the_longest_gap(schedule: object, target: str) -> None:
    assert TARGET not in read_written(schedule)
    assert f"\n# {TARGET}: {target}  #" in "\n".join(safe_settings.format_safe_settings(schedule, ()))


def test_what_deletes_is_a_comment_that_is_valid_once_it_is_uncommented() -> None:
    assert read_written("@hourly").keys() == {HISTORY, "dsm_report_directory"}
    _heading, *lines = safe_settings.format_safe_settings("@hourly", ())
    uncommented = yaml.safe_load("\n".join(line.lstrip("# ") for line in lines))
    assert "dsm_max_age" in uncommented
    assert setup_check.check_variables({"store1": uncommented}, {}) == []


def test_what_is_set_elsewhere_is_not_overridden() -> None:
    assert read_written("@hourly", TARGET, HISTORY, "dsm_report_directory") == {}


@pytest.mark.parametrize(("service", "below"), [("dsm.example.com", "/dsm.example.com"), ("../x", ""), ("{{ x }}", "")])
def test_each_cluster_has_its_own_reports_whatever_its_certificate_says(service: str, below: str) -> None:
    written = yaml.safe_load("\n".join(safe_settings.format_safe_settings("@hourly", (), service)))
    assert written["dsm_report_directory"] == f"~/dsm-reports{below}"


@pytest.mark.parametrize(
    ("schedule", "given", "proposed"),
    [
        ("@hourly", [None, ""], []),
        ("@hourly", [None, "6h"], []),
        ("@hourly", [0], []),
        ("@daily", ["2d", "2h"], ["26h"]),
        ("@weekly", [None], ["182h"]),
        ("", [None], []),
    ],
)
def test_a_target_is_proposed_if_it_cannot_be_met(schedule: str, given: list[object], proposed: list[str]) -> None:
    advice = safe_settings.advise_on_target(schedule, given, default=26 * 3600)
    assert [line.partition(f"{TARGET}: ")[2] for line in advice] == proposed


@pytest.mark.parametrize(
    ("schedule", "given", "default_hours", "fix"),
    [
        ("@hourly", ["26h"], 2, "remove the variable"),
        ("@every 6h", [None, "26h"], 7, "remove the variable"),
        # Only config.yaml has the schedule, so the default does not follow it.
        ("@hourly", ["26h"], 26, "set it to 2h"),
        ("@hourly", [None], 26, ""),
        ("@hourly", ["26h", "2h"], 2, ""),
        ("@daily", ["3d"], 26, ""),
    ],
)
def test_a_written_target_far_above_the_schedule_is_pointed_out(
    schedule: str, given: list[object], default_hours: int, fix: str
) -> None:
    advice = safe_settings.advise_on_target(schedule, given, default=default_hours * 3600)
    assert [fix in line for line in advice] == ([True] if fix else [])


def test_an_existing_file_that_is_written_again_gets_no_settings_that_it_lacked() -> None:
    old = "ansible_become: true\n"
    new = "\n".join([old, *safe_settings.format_safe_settings("@hourly", ())])
    assert safe_settings.omit_unless_present(new, old) == old
    assert safe_settings.omit_unless_present(new, new) == new
