# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The traits of each goal, for the planner and the tasks. ``goals/registry.py`` lists the goal functions.

No side effects.
"""

from __future__ import annotations

import typing as t

GoalKind = t.Literal[
    "prepare", "fail_over", "open", "rehearse", "test_node", "expand", "move",
    "replace", "abort", "save_former", "ship", "prune", "declare", "status", "back_out",
]  # fmt: skip


class GoalTraits(t.NamedTuple):
    """The traits of one goal. The fields have no defaults, so that every goal must set them all."""

    needs: t.Literal["host", "hosts", ""]  # the ``plan`` module option that the goal requires
    is_carried_out: bool  # a run executes the plan instead of only reporting its refusals
    relies_on_production: bool  # the production cluster must be identified with certainty
    catches_up: bool  # missed events are recorded in the store first
    goes_on_unrecorded: bool  # steps continue even if the store cannot record them
    restores: bool  # the goal chooses a backup
    is_failover: bool  # the restored backup is meant for clients, whether or not they are redirected
    is_trial: bool  # the cluster remains a single node and is wiped at the end
    gives_up_recovery: bool  # the goal may wipe a restored cluster that clients could have reached
    exchanges_members: bool  # new production members replace old ones
    judges_size: bool  # the goal's own rules keep production large enough, so removals skip the size check
    is_about_clients: bool  # the summary reports which cluster serves clients
    accepts_cluster: bool  # another cluster becomes production, so the old one must be powered off
    declares: bool  # an operator declares which cluster is production, without proof from a restore
    records_fence: bool  # the event log records how the former production was stopped when clients are let in


GOAL_TRAITS: dict[GoalKind, GoalTraits] = {
    "prepare": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=True, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "back_out": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=True,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=True, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "fail_over": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=False, catches_up=True, goes_on_unrecorded=True,
        restores=True, is_failover=True, is_trial=False, gives_up_recovery=True, exchanges_members=False,
        judges_size=False, is_about_clients=True, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "open": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=False, catches_up=True, goes_on_unrecorded=True,
        restores=True, is_failover=True, is_trial=False, gives_up_recovery=True, exchanges_members=False,
        judges_size=False, is_about_clients=True, accepts_cluster=True, declares=False, records_fence=True,
    ),
    "rehearse": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=True,
        restores=True, is_failover=False, is_trial=True, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "test_node": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=False, catches_up=False, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=True, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "expand": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=False, catches_up=True, goes_on_unrecorded=True,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=True, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "move": GoalTraits(
        needs="hosts", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=True,
        judges_size=True, is_about_clients=True, accepts_cluster=False, declares=False, records_fence=False,
    ),
    "replace": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=True,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "abort": GoalTraits(
        needs="", is_carried_out=True, relies_on_production=False, catches_up=True, goes_on_unrecorded=True,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=True, exchanges_members=False,
        judges_size=False, is_about_clients=True, accepts_cluster=False, declares=True, records_fence=False,
    ),
    "save_former": GoalTraits(
        needs="", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "ship": GoalTraits(
        needs="", is_carried_out=False, relies_on_production=False, catches_up=False, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "prune": GoalTraits(
        needs="", is_carried_out=True, relies_on_production=True, catches_up=False, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
    "declare": GoalTraits(
        needs="hosts", is_carried_out=True, relies_on_production=False, catches_up=False, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=True, accepts_cluster=True, declares=True, records_fence=True,
    ),
    "status": GoalTraits(
        needs="", is_carried_out=False, relies_on_production=True, catches_up=False, goes_on_unrecorded=False,
        restores=False, is_failover=False, is_trial=False, gives_up_recovery=False, exchanges_members=False,
        judges_size=False, is_about_clients=False, accepts_cluster=False, declares=False, records_fence=True,
    ),
}  # fmt: skip
