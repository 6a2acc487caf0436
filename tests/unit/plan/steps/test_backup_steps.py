# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The golden backup of a guest: when it is taken, and how its steps are counted."""

from __future__ import annotations

from plan_sites import backup, cases, production, site, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.next_round import (
    StepPosition,
    list_joint_steps,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import BACK_UP, SHIP, VERIFY


@cases(
    "release is_told codes",
    {
        "the same": ("5.6", True, []),
        "older": ("5.4", True, ["VERSION"]),
        "newer": ("5.8", True, ["VERSION"]),
        "only that of an earlier join": ("5.4", False, []),
    },
)
def test_no_backup_is_taken_for_a_guest_of_another_release(release, is_told, codes) -> None:
    seen = site(production("p1 p2 p3 d1", guests="d1", release="5.6"), service="p1", backups=[])
    planned = build_plan(Goal("prepare", "d1"), with_host(seen, "d1", release=release, reports_release=is_told))
    assert planned.steps[0].kind is BACK_UP
    assert [refusal.code for refusal in planned.refusals] == codes


@cases(
    "steps count",
    {
        "a new backup": ([Step(BACK_UP), Step(SHIP), Step(VERIFY, backup=2), Step(BACK_UP)], 3),
        "one that waits": ([Step(SHIP), Step(VERIFY, backup=2)], 2),
        "a shipment verifies no older one": ([Step(SHIP), Step(VERIFY, backup=1)], 1),
    },
)
def test_steps_that_share_their_tasks_are_named_together(steps, count) -> None:
    assert list_joint_steps(steps, site(production(), backups=[backup(1)])) == steps[:count]


def test_their_title_leaves_no_number_out() -> None:
    position = StepPosition(3, 7)
    assert position.title("take", "copy", "verify") == "Steps 3 to 5 of 7: take, copy, verify"
    assert position.last_of(3).following(2).title("remove") == "Step 6 of 7: remove"
    assert StepPosition().following(1).title("join") == "Step: join"


def test_a_step_keeps_its_number_when_a_later_step_becomes_unnecessary() -> None:
    assert StepPosition(14, 18, "reset dr1").following(3, "reset dr1") == StepPosition(15, 18)
    assert StepPosition(16, 18, "record_members ").following(1, "record_move ") == StepPosition(18, 18)
