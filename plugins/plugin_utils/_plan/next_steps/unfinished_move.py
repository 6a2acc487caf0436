# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines the next stage of an unfinished failback or planned move. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.parsers.json_documents import parse_utc_time
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.quorum import ENOUGH
from ..facts.goal_facts import MoveSides, find_move_sides
from ..messages.move_wording import clients_have_moved
from ..plan_types import Goal, Plan, join_names
from ..planner import build_plan
from ..site import Site
from .common_ways import build_dns_step, join_hosts
from .situation import Situation
from .work import Kind, Work, build_work


class _Stage(t.NamedTuple):
    """A stage of a move and the actions that its command permits."""

    purpose: str
    redirects_clients: bool = False
    removes_nodes: bool = False


def find_unfinished_move(situation: Situation) -> Work | None:
    """Return the work item for a recorded move. Return None if there is no move or production has no quorum."""
    site = situation.site
    move = site.move
    if not move or not site.production_with_quorum():
        return None
    hosts = tuple(move.hosts)
    way = _build_stage_way(move.dead, situation)
    way = way._replace(first=(*_list_delivery_repairs(situation), *way.first))
    unreachable = _list_unreachable_hosts(situation)
    if not unreachable:
        return build_work(Kind.UNFINISHED_MOVE, Severity.NO_MARGIN, hosts, "", way)
    start = ManualStep(Action.START, unreachable)
    with_them = way._replace(condition=Condition(When.MAY_RETURN, unreachable), first=(start, *way.first))
    without_them = _build_stage_way(move.dead.union(unreachable), situation)
    still_needed = {host for step in without_them.first if step.action is Action.START for host in step.hosts}
    given_up = tuple(host for host in unreachable if host not in still_needed)
    without_them = without_them._replace(condition=Condition(When.STAYS_DOWN, given_up or unreachable))
    return build_work(Kind.UNFINISHED_MOVE, Severity.NO_MARGIN, hosts, "", (with_them, without_them))


def _list_delivery_repairs(situation: Situation) -> list[ManualStep]:
    """Return the step that lets backups arrive, if the last one that a run started has not. The move needs one."""
    site = situation.site
    started = situation.log.last_backup_start.get("snapshot_started")
    if not started or site.unshipped:
        return []
    since = parse_utc_time(started)
    if any(not backup.taken or backup.taken.latest >= since for backup in site.backups):
        return []
    check = (
        f"find out why the backup from {format_time(started)} has not arrived: check DSM's backup job, and that "
        "dsm_backup specifies this cluster's backup destination"
    )
    return [ManualStep(Action.REPAIR, detail=check)]


def _list_unreachable_hosts(situation: Situation) -> tuple[str, ...]:
    """Return the old and new members that the move is waiting for."""
    move = situation.site.move
    if not move:
        return ()
    needed = {*move.hosts, *situation.name_hosts(move.leaving), *situation.production_hosts} - move.dead
    return tuple(sorted(filter(situation.is_unreachable, needed)))


def _build_stage_way(dead: frozenset[str], situation: Situation) -> Way:
    """Return the steps for the earliest unfinished stage, excluding the dead hosts."""
    site = situation.site
    move = site.move
    if not move:
        return Way()
    hosts = tuple(host for host in move.hosts if host not in dead)
    if len(hosts) < min(ENOUGH, len(move.hosts)) and dead != move.dead:
        return _build_ending_way(dead, situation)
    # ``fail_back`` takes its destination from the inventory, which may have changed since the move began.
    home = set(situation.groups.home_nodes or situation.groups.nodes) - dead
    target = move.target
    if not target and situation.has_node_groups and home != set(hosts):
        target = ":".join(hosts)
    goal = Goal("move", hosts=hosts, move_to=target, dead_nodes=dead)
    sides = find_move_sides(goal, site)
    # A node that has already left may still have to be wiped.
    leaving = move.leaving | sides.leaving
    first_stage = build_plan(goal._replace(may_leave=leaving, redirect_clients=False, accepted_by_person=False), site)
    stage = _choose_stage(sides, first_stage, site)
    wipes_former_production = any(refusal.code == "RETIRED_MEMBER" for refusal in first_stage.refusals)
    command = build_command(
        "move_production" if target else "fail_back",
        dsm_move_to=target,
        dsm_confirm=join_names(leaving),
        dsm_also_dead=join_names(dead),
        dsm_attested_by=YOUR_NAME if wipes_former_production else "",
        dsm_open_service="true" if stage.redirects_clients else "",
        dsm_accepted_by=YOUR_NAME if stage.removes_nodes else "",
    )
    have_all_joined = len(sides.staying) == len(hosts)
    was_requested = any(site.nodes[host].redirect_request for host in hosts if host in site.nodes)
    awaits_dns = have_all_joined and was_requested and not clients_have_moved(sides, site)
    first = (build_dns_step(hosts, situation),) if awaits_dns else ()
    return Way(first=first, command=command, text=stage.purpose)


def _build_ending_way(dead: frozenset[str], situation: Situation) -> Way:
    """Return the steps to end a move whose destination has lost too many hosts.

    Production stays on the surviving members.
    """
    production = situation.site.production_with_quorum()
    # A member that was once declared dead, but is running, stays in production.
    dead = dead.difference(situation.name_hosts(production.up) if production else ())
    survivors = [host for host in situation.production_hosts if host not in dead]
    command = build_command(
        "move_production",
        dsm_move_to=":".join(survivors),
        dsm_also_dead=join_names(dead),
        dsm_open_service="true",
        dsm_accepted_by=YOUR_NAME,
    )
    # The command has to log in to every survivor, including one that only the other members can reach.
    hidden = tuple(filter(situation.is_unreachable, survivors))
    first = (ManualStep(Action.START, hidden),) if hidden else ()
    return Way(first=first, command=command, text=f"end the move, and keep production on {join_hosts(survivors)}")


def _choose_stage(sides: MoveSides, first_stage: Plan, site: Site) -> _Stage:
    if not sides.leaving:
        return _Stage("finish the move", redirects_clients=True, removes_nodes=True)
    if sides.are_equal:
        return _Stage("continue the move at once, because both sites have equally many nodes", redirects_clients=True)
    if sides.new_site_has_majority and clients_have_moved(sides, site):
        purpose = f"remove {join_hosts(sorted(sides.leaving))} from the cluster"
        if site.is_balanced:
            purpose = f"check that the load balancer is using {join_hosts(sorted(sides.staying))}, then {purpose}"
        return _Stage(purpose, redirects_clients=True, removes_nodes=True)
    if first_stage.steps or not sides.staying:
        return _Stage("finish the first stage of the move")
    return _Stage("continue the move and redirect clients", redirects_clients=True)
