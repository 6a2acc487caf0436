# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""For each goal, the next step that is missing. Pure.

A goal is a state, not a procedure. The docstring of its function describes that state, and the function compares the
site with it: it returns the next step, or None when the goal is reached. So a run continues after any interruption.
No goal speaks against a step: that is what the rules of the step are for.
"""

from __future__ import annotations

import typing as t

from ..goal_facts import is_former_member
from ..plan_types import TYPED_LENGTH, Goal, GoalKind, Step
from ..site import Site
from ..steps.host_steps import RESET
from ..steps.store_steps import TAKE_LAST_BACKUP
from . import member_goals, move_goal, recovery_goals, standby_goals, store_goals

GOALS: dict[GoalKind, t.Callable[[Goal, Site], Step | None]] = {
    "prepare": standby_goals.prepare,
    "fail_over": recovery_goals.fail_over,
    "open": recovery_goals.open_service,
    "rehearse": standby_goals.rehearse,
    "test_node": standby_goals.try_node,
    "expand": member_goals.expand,
    "move": move_goal.move,
    "replace": member_goals.replace,
    "abort": recovery_goals.abort,
    "save_former": store_goals.save_former_production,
    "ship": store_goals.ship,
    "prune": store_goals.prune,  # for the search; module plan does not observe what the retention policy lets go
    "declare": recovery_goals.declare,
    "status": recovery_goals.status,
}


def next_step(goal: Goal, site: Site) -> Step | None:
    """Return the next step to a goal. Every goal takes a last backup before it wipes a former production."""
    step = GOALS[goal.kind](goal, site)
    if step and step.kind is RESET and is_former_member(step.host, goal, site):
        return _to_take_last_backup(goal, step.host, site) or step
    return step


def _to_take_last_backup(goal: Goal, host: str, site: Site) -> Step | None:
    """Return the last backup of the former production on a host, if it can be taken and this run has not tried it.

    One from an earlier run is not enough while another can be taken, because clients may have reached that cluster.
    """
    former = site.clusters[site.nodes[host].cluster]
    step = Step(TAKE_LAST_BACKUP, cluster=former.name)
    is_waived = not goal.accept.isdisjoint(("WRITES_MISSING", f"WRITES_MISSING:{former.name[:TYPED_LENGTH]}"))
    can_be_taken = former.has_quorum and site.can_record and "dsm_backup_now_argv" not in site.unset
    return step if can_be_taken and not is_waived and step not in goal.done else None
