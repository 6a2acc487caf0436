# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rescue passes a failure on as data."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import TimedOut
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import reason_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.failures import read_failure
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.status import expansion_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import failed_commands

LOOK = Way("check the status", build_command("cluster_status"))
SLOW = Problem("TIMED_OUT", "the join is slow", LOOK)
FAILED = TimedOut(SLOW.message, remedy=LOOK).as_result()


def test_a_failure_survives_several_rescues() -> None:
    result = FAILED
    for _rescue in range(3):
        result = reason_wording.build_refusal_result([], after=[failed_commands.read_step_failure(result, {})])
    failure = read_failure(result)
    assert (failure.problems, failure.ways, failure.is_refusal) == ((SLOW,), (), False)


def test_a_cause_and_its_fix_can_be_quoted_separately() -> None:
    assert failed_commands.describe_cause(FAILED) == "TIMED_OUT: the join is slow"
    assert failed_commands.list_fixes(FAILED) == [LOOK]
    assert failed_commands.list_fixes(FAILED, {"no_log": True}) == []
    assert failed_commands.list_fixes({"msg": "foreign", "remedy": "planted"}) == []


def build_host(steps: str) -> dict[str, Any]:
    return {
        "__dsm_expansion_problem": failed_commands.read_step_failure(FAILED, {}),
        "carry_out_plan": {"steps": [{"name": name} for name in steps.split()]},
    }


@pytest.mark.parametrize(
    ("size", "target", "steps", "fails", "is_fragile"),
    [
        (0, 3, "join", True, False),
        (2, 3, "join", True, True),
        (4, 5, "join", True, False),
        (3, 3, "join lift_isolation", False, False),
        (3, 3, "lift_isolation", True, False),
    ],
)
def test_an_expansion_reports_each_cause_once(
    size: int, target: int, steps: str, fails: bool, is_fragile: bool
) -> None:
    hostvars = {"s1": build_host(steps), "s2": build_host(steps), "dr1": {"expand_cluster_plan": {"nodes": "n" * size}}}
    failure = read_failure(expansion_check.build_expansion_failure(hostvars, hostvars, target))
    assert failure.problems == (SLOW,) * fails
    assert bool(failure.introduction) == (0 < size < target)
    assert bool(failure.notes) == is_fragile
