# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says where a production that moves is now, and which command comes next. Pure."""

from __future__ import annotations

from ..._base.names import may_be_same_node
from ..._base.output.playbook_commands import THIS_RUN, YOUR_NAME, format_command
from ..facts.goal_facts import MoveSides, find_move_sides, split_members_for_move
from ..plan_types import Goal, Plan, join_names
from ..planner import build_plan, predict_site
from ..site import Site
from ..steps.member_steps import JOIN, KEEP_MEMBER

#: The variables that allow each stage of a move
_JOIN: dict[str, str] = {}
_REDIRECT = {"dsm_open_service": "true"}
_LEAVE = {"dsm_open_service": "true", "dsm_accepted_by": YOUR_NAME}
#: What people call a move, the site that it leads to, and the one that it leaves
_FAILBACK = ("A failback", "at home", "at the DR site")
_PLANNED_MOVE = ("A move of production", "at the new site", "at the old one")


def describe_unfinished_move(site: Site) -> list[str]:
    """Return what people should know of a move that has begun and not ended, or nothing."""
    if not site.move:
        return []
    name, new_site, old_site = _PLANNED_MOVE if site.move.target else _FAILBACK
    members = split_members_for_move(site.move.hosts, site.production().members, site)
    if not members.leaving:
        return [f"{name} lacks its last steps: all nodes of production are {new_site}."]
    arrived = len(members.staying)
    nodes = f"{arrived} {'node' if arrived == 1 else 'nodes'} {new_site}, {len(members.leaving)} {old_site}"
    danger = " Losing either site stops writes." if members.are_equal else ""
    if members.new_site_has_majority:
        danger = f" Losing the nodes {new_site} stops writes."
    return [f"{name} is half done: {nodes}.{danger}"]


def has_equal_sites(site: Site) -> bool:
    """Return whether an unfinished move has left both sites with the same number of members."""
    if not site.move:
        return False
    return split_members_for_move(site.move.hosts, site.production().members, site).are_equal


def describe_next_move_command(site: Site) -> str:
    """Return the sentence with the command that goes on with a move, or "" if there is none or no quorum for it."""
    move = site.move
    if not move or not site.production_with_quorum():
        return ""
    goal = Goal("move", hosts=move.hosts, move_to=move.target, dead_nodes=move.dead)
    members = find_move_sides(goal, site)
    # A node that has left may still have to be wiped.
    goal = goal._replace(may_leave=move.leaving | members.leaving)
    first_stage = build_plan(goal._replace(redirect_clients=False, accepted_by_person=False), site)
    what, stage = _choose_next_stage(members, first_stage, site)
    return f"{what}: {_format_move_command(goal, site, first_stage, stage)}"


def _choose_next_stage(members: MoveSides, first_stage: Plan, site: Site) -> tuple[str, dict[str, str]]:
    """Return the earliest stage that has work left, in words and with its variables."""
    if not members.leaving:
        return "Finish the move", _LEAVE
    if members.are_equal:
        return "Go on at once, because both sites have as many nodes", _REDIRECT
    if members.new_site_has_majority and clients_have_moved(members, site):
        leave = f"let {', '.join(sorted(members.leaving))} leave"
        if site.is_balanced:
            return f"Check that the load balancer uses {', '.join(sorted(members.staying))}, then {leave}", _LEAVE
        return f"Clients have moved, so {leave}", _LEAVE
    if first_stage.steps or not members.staying:
        return "Finish the first stage of the move", _JOIN
    return "Go on with the move, and redirect clients", _REDIRECT


def clients_have_moved(members: MoveSides, site: Site) -> bool:
    """Return whether clients reach no node that leaves. Behind a load balancer, only the record of the move tells."""
    if site.is_balanced:
        return site.move is not None and site.move.redirected
    return site.service <= members.staying


def format_run_result(goal: Goal, site: Site, planned: Plan) -> list[str]:
    """Return the result of a run, or in check mode the command that carries out the plan."""
    if goal.kind == "move":
        return _format_move_result(goal, site, planned)
    if goal.kind == "fail_over":
        return _describe_restored_last_backup(goal.host, site)
    if goal.kind == "save_former" and not planned.steps:
        return _describe_saved_last_backup(site)
    if goal.kind == "replace" and not planned.steps and not planned.refusals:
        return [_describe_replacement(goal, site)]
    return []


def _describe_replacement(goal: Goal, site: Site) -> str:
    """Return what became of the broken node. It is only said to be replaced if this run has added a member."""
    broken = goal.broken_node
    members = f"Production has {', '.join(sorted(site.production().members))}."
    has_added_one = goal.did(JOIN) or goal.did(KEEP_MEMBER)
    is_still_a_member = any(may_be_same_node(name, broken) for name in (goal.host, site.nodes[goal.host].name))
    if is_still_a_member and not has_added_one:
        return f"{broken} is a working member, so nothing was replaced. {members}"
    result = f"{broken} is replaced." if has_added_one else f"{broken} is no member, and {goal.host} was one already."
    wipe = "If the old machine is down, wipe it before it gets power again, or it rejoins the cluster."
    inventory = "" if is_still_a_member else f" Remove {broken} from the inventory."
    return f"{result} {members} {wipe}{inventory}"


def _format_move_result(goal: Goal, site: Site, planned: Plan) -> list[str]:
    members = find_move_sides(goal, site)
    new_site = ", ".join(goal.hosts)
    if planned.steps:
        former = ", ".join(_list_wiped_former_hosts(planned))
        wipes = f" That wipes the former production on {former}." if former else ""
        return [
            f"Production can move to {new_site}.{wipes}",
            f"To do it: {_format_move_command(goal, site, planned, _choose_stage_variables(goal))}",
        ]
    if not members.leaving:
        return _format_finished_move(goal) if goal.done else [f"Production runs on {new_site}. Nothing to do."]

    staying = ", ".join(sorted(members.staying))
    has_redirected = goal.redirect_clients or (members.new_site_has_majority and clients_have_moved(members, site))
    stage = "The move can still be undone." if has_redirected else "This run has not redirected clients."
    unseen = " No run can see which node a load balancer or a virtual address chooses." if site.is_balanced else ""
    result = f"Production also runs on {staying}. {stage}{unseen}"
    if site.move:
        return [result]
    # The store has not recorded this move, so it is on no list of unfinished work.
    command = _format_move_command(goal, site, planned, _LEAVE if has_redirected else _REDIRECT)
    return [result, f"Next: {command}"]


def _choose_stage_variables(goal: Goal) -> dict[str, str]:
    """Return the variables of the last stage that a run is allowed."""
    if not goal.redirect_clients:
        return _JOIN
    return _LEAVE if goal.accepted_by_person else _REDIRECT


def _format_move_command(goal: Goal, site: Site, planned: Plan, stage: dict[str, str]) -> str:
    """Return the command of this move for a stage."""
    variables = {
        "dsm_move_to": goal.move_to,
        "dsm_confirm": join_names(goal.may_leave or find_move_sides(goal, site).leaving),
        "dsm_also_dead": join_names(goal.dead_nodes),
        "dsm_attested_by": YOUR_NAME if _list_wiped_former_hosts(planned) else "",
        **stage,
    }
    given = {name: value for name, value in variables.items() if value}
    return format_command("move_production" if goal.move_to else "fail_back", **given)


def _list_wiped_former_hosts(planned: Plan) -> list[str]:
    """Return the hosts whose former production a plan wipes."""
    reasons = (*planned.accepted, *planned.refusals)
    return sorted({refusal.about for refusal in reasons if refusal.code == "RETIRED_MEMBER"})


def _format_finished_move(goal: Goal) -> list[str]:
    new_site = ", ".join(goal.hosts)
    left = ", ".join(sorted((goal.may_leave or frozenset()) - goal.dead_nodes))
    return [
        f"Production runs on {new_site}. The nodes that left stand by as DR nodes.",
        "The inventory needs these groups:",
        f"dsm_nodes: {new_site}",
        f"dsm_dr_nodes{' and dsm_home_nodes' if goal.move_to else ''}: {left or 'no host'}",
    ]


def _describe_restored_last_backup(host: str, site: Site) -> list[str]:
    """Return what follows if a host has the last backup of a former production, while the present one works."""
    cluster = site.cluster_on(host)
    backup = site.find_backup_with(cluster.restored) if cluster else None
    if not backup or not backup.is_last or not site.production_with_quorum():
        return []
    wipe = format_command("abort_recovery", dsm_confirm=host, dsm_attested_by=YOUR_NAME)
    return [
        f"{host} has the last backup of a former production, in isolation. Use its keys there, then wipe it: {wipe}"
    ]


def _describe_saved_last_backup(site: Site) -> list[str]:
    last = [backup.name for backup in site.backups if backup.is_last]
    kept = [f"The store keeps {name} as the last backup of the former production." for name in last[-1:]]
    return [*kept, "To reach the keys that only it has, restore it on an isolated node (docs/reference/moves.md)."]


def warn_of_equal_sites(goal: Goal, site: Site, planned: Plan) -> str:
    """Return what a run says first if it ends before its next plan, while both sites have as many members."""
    if find_move_sides(goal, site).are_equal:
        are = "ARE"
    elif not planned.refusals and find_move_sides(goal, predict_site(planned.steps[:1], site)).are_equal:
        are = "MAY BE"
    else:
        return ""
    again = format_command(THIS_RUN, dsm_open_service="true")
    return f"BOTH SITES {are} EQUAL: losing either one stops writes. Do what is needed, and go on at once: {again}"
