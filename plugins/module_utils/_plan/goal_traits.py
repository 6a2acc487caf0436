# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The table of what the planner and the tasks know about each goal. ``goals/registry.py`` has its function. Pure."""

from __future__ import annotations

import typing as t

GoalKind = t.Literal[
    "prepare", "fail_over", "open", "rehearse", "test_node", "expand", "move",
    "replace", "abort", "save_former", "ship", "prune", "declare", "status",
]  # fmt: skip


class GoalTraits(t.NamedTuple):
    """The row of one goal. No field has a default, so that none can be forgotten."""

    needs: t.Literal["host", "hosts", ""]  # this option of module ``plan``
    is_carried_out: bool  # a run follows its plan, and does not only ask what speaks against it
    relies_on_production: bool  # it has to know for sure which cluster is production
    catches_up: bool  # the store first records what it has missed
    goes_on_unrecorded: bool  # its steps do not wait for a store that cannot record them
    restores: bool  # it chooses a backup
    is_failover: bool  # that backup is for clients, with or without redirecting them
    is_trial: bool  # its cluster stays alone, and is wiped in the end
    gives_up_recovery: bool  # it may wipe a recovery that clients can reach meanwhile
    exchanges_members: bool  # new members of production take the place of old ones
    judges_size: bool  # its own rules keep production large enough, so that a removal need not
    is_about_clients: bool  # its summary says who serves them
    accepts_cluster: bool  # another cluster becomes production, so that the old one has to be off
    declares: bool  # a person says which cluster is production, and no restore proves it
    records_fence: bool  # when clients are let in, the event log says how the former production was stopped


GOAL_TRAITS: dict[GoalKind, GoalTraits] = {
    "prepare": GoalTraits(
        needs="host", is_carried_out=True, relies_on_production=True, catches_up=True, goes_on_unrecorded=False,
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


def read_goal_traits(goal: GoalKind) -> dict[str, t.Any]:
    """Return the row for tasks, which need it before the first plan. That refuses an unknown goal."""
    return GOAL_TRAITS.get(goal, GOAL_TRAITS["status"])._asdict()
