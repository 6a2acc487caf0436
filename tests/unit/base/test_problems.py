# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plain text of a fix says everything that its ways say."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import (
    Action,
    Condition,
    ManualStep,
    When,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way


def test_the_plain_text_has_the_condition_the_manual_steps_and_the_commands() -> None:
    power_off = ManualStep(Action.POWER_OFF, ("a1", "a2"), addresses=("192.0.2.1", ""))
    ship = build_command("ship_backups")
    way = Way("ship the backups", ship, condition=Condition(When.UNUSED, ("a1",)), first=(power_off,))
    assert Problem("CODE", "it is wrong", way).remedy == (
        "if no client has written to a1, power off a1, a2, but do not wipe any data: ssh 192.0.2.1 sudo poweroff; "
        f"ssh a2 sudo poweroff, then ship the backups: {ship.line}"
    )


@pytest.mark.parametrize("action", Action)
def test_a_fix_that_is_only_a_manual_step_has_a_text_and_survives_as_data(action: Action) -> None:
    problem = Problem("CODE", "it is wrong", Way(first=(ManualStep(action, ("a1",), "detail"),)))
    assert problem.remedy and Problem.from_dict(problem.as_dict()) == problem


@pytest.mark.parametrize("when", When)
def test_every_condition_has_a_text(when: When) -> None:
    assert Condition(when, ("a1",)).text
