# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Maps each goal to its function and chooses the next step. No side effects.

A goal is a state, not a procedure. Its function's docstring describes that state. The function compares the site with
the state and returns the next step, or None if the goal is reached, so a run can resume after any interruption. Goals
never refuse a step; the step's rules do that.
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
from . import member_goals, move_goal, recovery_goals, rehearsal_goal, standby_goals, store_goals
from .back_out_goal import back_out_dr_node
from .missed_records import plan_missed_record

GOALS: dict[GoalKind, t.Callable[[Goal, Site], Step | None]] = {
    "prepare": standby_goals.prepare_dr_node,
    "back_out": back_out_dr_node,
    "fail_over": recovery_goals.fail_over,
    "open": recovery_goals.open_service,
    "rehearse": rehearsal_goal.rehearse_recovery,
    "test_node": standby_goals.try_dr_node,
    "expand": member_goals.expand_cluster,
    "move": move_goal.move_production,
    "replace": member_goals.replace_node,
    "abort": recovery_goals.abort_recovery,
    "save_former": store_goals.save_former_production,
    "ship": store_goals.ship_backups,
    # Used by the model search only. The plan module does not observe which backups have expired.
    "prune": store_goals.prune_backups,
    "declare": recovery_goals.declare_production,
    "status": recovery_goals.plan_status_check,
}


def choose_next_step(goal: Goal, site: Site) -> Step | None:
    """Return the next step towards a goal.

    Missed events are recorded first. A final backup is attempted before wiping a cluster that may hold client writes.
    A rehearsal's cluster is wiped as a whole.
    """
    step = GOALS[goal.kind](goal, site)
    if step:
        step = rehearsal_goal.plan_wipe_of_other_hosts(goal, step, site) or step
    if step and step.kind is RESET:
        step = _plan_last_backup(goal, step.host, site) or step
    return plan_missed_record(goal, step, site) or step


def _plan_last_backup(goal: Goal, host: str, site: Site) -> Step | None:
    """Return the step that takes a final backup of a host's cluster, if it is needed, possible and not yet attempted.

    A backup from an earlier run is not enough, because clients may have reached the cluster since.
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
