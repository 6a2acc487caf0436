# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the function of each goal, and chooses the next step that is missing. Pure.

A goal is a state, not a procedure. The docstring of its function describes that state, and the function compares the
site with it: it returns the next step, or None when the goal is reached. So a run continues after any interruption.
No goal speaks against a step: that is what the rules of the step are for.
"""

from __future__ import annotations

import typing as t

from ..facts.goal_facts import (
    can_take_last_backup,
    choose_host_to_name,
    explain_wipe_token,
    has_tried_last_backup,
    is_former_member,
)
from ..goal_traits import GoalKind
from ..plan_types import Goal, Step
from ..site import Site
from ..steps.host_steps import RESET
from ..steps.store_steps import TAKE_LAST_BACKUP
from . import member_goals, move_goal, recovery_goals, standby_goals, store_goals
from .missed_records import plan_missed_record

GOALS: dict[GoalKind, t.Callable[[Goal, Site], Step | None]] = {
    "prepare": standby_goals.prepare_dr_node,
    "fail_over": recovery_goals.fail_over,
    "open": recovery_goals.open_service,
    "rehearse": standby_goals.rehearse_restore,
    "test_node": standby_goals.try_dr_node,
    "expand": member_goals.expand_cluster,
    "move": move_goal.move_production,
    "replace": member_goals.replace_node,
    "abort": recovery_goals.abort_recovery,
    "save_former": store_goals.save_former_production,
    "ship": store_goals.ship_backups,
    # For the search: module plan does not observe what the retention policy lets go.
    "prune": store_goals.prune_backups,
    "declare": recovery_goals.declare_production,
    "status": recovery_goals.plan_status_check,
}


def choose_next_step(goal: Goal, site: Site) -> Step | None:
    """Return the next step to a goal.

    Every goal lets the store catch up first, and tries a last backup before it wipes what clients can have written.
    """
    step = GOALS[goal.kind](goal, site)
    if step and step.kind is RESET:
        step = _plan_last_backup(goal, step.host, site) or step
    return plan_missed_record(goal, step, site) or step


def _plan_last_backup(goal: Goal, host: str, site: Site) -> Step | None:
    """Return the last backup of the cluster on a host, if it needs one that can be taken, and this run has not tried.

    One from an earlier run is not enough, because clients may have reached that cluster since.
    """
    cluster = site.cluster_on(host)
    if not cluster or not can_take_last_backup(cluster, site) or has_tried_last_backup(goal, cluster):
        return None
    if goal.accepts_for("WRITES_MISSING", cluster.name):
        return None
    step = Step(TAKE_LAST_BACKUP, cluster=cluster.name, after_backup=site.last_number)
    if explain_wipe_token(goal, host, site):
        return step._replace(source=choose_host_to_name(goal, host, site))
    return step if is_former_member(host, goal, site) and "WRITES_MISSING" not in goal.accept else None
