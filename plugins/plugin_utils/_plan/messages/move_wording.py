# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the progress and the result of a move, a failback or a node replacement. No side effects."""

from __future__ import annotations

from ....module_utils._base.names import may_be_same_node
from ....module_utils._base.output.playbook_commands import YOUR_NAME, AnsibleCommand, build_command, build_rerun
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Problem, Way
from ..._common.entry_wording import format_entry
from ..._common.summary_fields import Entry, SummaryFields
from ..facts.goal_facts import MoveSides, find_move_sides, split_members_for_move
from ..facts.site_facts import holds_foreign_last_backup
from ..plan_types import Goal, Plan, join_names
from ..planner import predict_site
from ..site import Site
from ..steps.host_steps import RESET
from ..steps.member_steps import JOIN, KEEP_MEMBER
from ..steps.service_steps import REDIRECT

#: The variables that allow each stage of a move
_JOIN: dict[str, str] = {}
_REDIRECT = {"dsm_open_service": "true"}
_LEAVE = {"dsm_open_service": "true", "dsm_accepted_by": YOUR_NAME}
#: The name of a move, and the phrases for its new and its old site
_FAILBACK = ("A failback", "at the home site", "at the DR site")
_PLANNED_MOVE = ("A move of production", "at the new site", "at the old site")


def describe_unfinished_move(site: Site) -> list[str]:
    """Return the state and the risk of an unfinished move, if there is one."""
    if not site.move:
        return []
    name, new_site, old_site = _PLANNED_MOVE if site.move.target else _FAILBACK
    members = split_members_for_move(site.move.hosts, site.production().members, site)
    if not members.leaving:
        return [f"{name} has not completed its final steps. All production nodes are {new_site}."]
    arrived = len(members.staying)
    nodes = f"{arrived} {'node' if arrived == 1 else 'nodes'} {new_site}, {len(members.leaving)} {old_site}"
    danger = " Losing either site will stop writes." if members.are_equal else ""
    if members.new_site_has_majority:
        danger = f" Losing the nodes {new_site} will stop writes."
    return [f"{name} is in progress: {nodes}.{danger}"]


def has_equal_sites(site: Site) -> bool:
    """Return whether an unfinished move has left both sites with the same number of members."""
    if not site.move:
        return False
    return split_members_for_move(site.move.hosts, site.production().members, site).are_equal


def clients_have_moved(members: MoveSides, site: Site) -> bool:
    """Return whether clients have left the old site. Behind a load balancer, only the move's record shows this."""
    if site.is_balanced:
        return site.move is not None and site.move.redirected
    return site.service <= members.staying


def format_run_result(goal: Goal, site: Site, planned: Plan) -> list[str]:
    """Return the fields of :func:`build_run_result` as plain lines, for the plan module's ``answer``."""
    fields = build_run_result(goal, site, planned)
    return [format_entry(entry) for entry in (*fields.result, *fields.warning, *fields.next)]


def build_run_result(goal: Goal, site: Site, planned: Plan) -> SummaryFields:
    """Return the result of a run that changes production's members, or saves or restores a former cluster's final
    backup.
    """
    if goal.kind == "move":
        return _build_move_preview(goal, site, planned) if planned.steps else _build_move_result(goal, site, planned)
    if goal.kind == "fail_over":
        return _describe_restored_last_backup(goal.host, site)
    if goal.kind == "save_former" and not planned.steps:
        return _describe_saved_last_backup(site)
    if goal.kind == "replace" and not planned.steps and not planned.refusals:
        return _describe_replacement(goal, site)
    return SummaryFields()


def _describe_replacement(goal: Goal, site: Site) -> SummaryFields:
    """Return what has happened to the broken node. It counts as replaced only if this run has added a member."""
    broken = goal.broken_node
    members = f"Production runs on {format_hosts(sorted(site.production().members))}."
    has_added_one = goal.did(JOIN) or goal.did(KEEP_MEMBER)
    is_still_a_member = any(may_be_same_node(name, broken) for name in (goal.host, site.nodes[goal.host].name))
    if is_still_a_member and not has_added_one:
        return SummaryFields(result=[f"Nothing was replaced, because {broken} is a working member. {members}"])
    if has_added_one:
        outcome = f"{broken} has been replaced."
    else:
        outcome = f"{broken} is not a member, and {goal.host} was already a member."
    # A node that keeps its name may be the same machine, reinstalled.
    condition = "If you replaced the hardware" if is_still_a_member else f"If {broken} has not been wiped"
    warning = (
        f"{condition}, keep the old machine off the network until you have wiped it from its console, or it will "
        "rejoin the cluster."
    )
    return SummaryFields(
        result=[f"{outcome} {members}"],
        warning=[warning],
        next=[] if is_still_a_member else [f"Remove {broken} from the inventory."],
    )


def _build_move_preview(goal: Goal, site: Site, planned: Plan) -> SummaryFields:
    former = ", ".join(_list_wiped_former_hosts(planned))
    return SummaryFields(
        result=[f"Production can move to {', '.join(goal.hosts)}."],
        warning=[f"The move will wipe the former production cluster on {former}."] if former else [],
        next=[Way("start the move", _build_move_command(goal, site, planned, _choose_stage_variables(goal)))],
    )


def _build_move_result(goal: Goal, site: Site, planned: Plan) -> SummaryFields:
    members = find_move_sides(goal, site)
    if not members.leaving and goal.done:
        return _build_finished_move(goal)
    if not members.leaving:
        return SummaryFields(result=[f"Nothing to do. Production runs on {', '.join(goal.hosts)}."])

    has_redirected = goal.redirect_clients or (members.new_site_has_majority and clients_have_moved(members, site))
    joined = format_hosts(sorted(members.staying))
    result = f"Stage 1 of 3 is complete: {joined} joined production. This run has not redirected clients."
    if has_redirected:
        result = f"Stage 2 of 3 is complete: clients are directed to {joined}. The move can still be undone."
    if wiped := [step.host for step in goal.done if step.kind is RESET and step.host not in goal.hosts]:
        result += f" This run wiped {format_hosts(sorted(set(wiped)))}, which left production."
    fields = SummaryFields(result=[result])
    if site.move:
        return fields
    # The store has not recorded this move, so the list of open work does not include it.
    command = _build_move_command(goal, site, planned, _LEAVE if has_redirected else _REDIRECT)
    return fields._replace(next=[Way("continue the move", command)])


def _choose_stage_variables(goal: Goal) -> dict[str, str]:
    """Return the variables for the last stage that this run is allowed to carry out."""
    if not goal.redirect_clients:
        return _JOIN
    return _LEAVE if goal.accepted_by_person else _REDIRECT


def _build_move_command(goal: Goal, site: Site, planned: Plan, stage: dict[str, str]) -> AnsibleCommand:
    """Return the command that carries out one stage of this move."""
    variables = {
        "dsm_move_to": goal.move_to,
        "dsm_confirm": join_names(goal.may_leave or find_move_sides(goal, site).leaving),
        "dsm_also_dead": join_names(goal.dead_nodes),
        "dsm_attested_by": YOUR_NAME if _list_wiped_former_hosts(planned) else "",
        **stage,
    }
    return build_command("move_production" if goal.move_to else "fail_back", **variables)


def _list_wiped_former_hosts(planned: Plan) -> list[str]:
    """Return the hosts on which a plan wipes a former production cluster."""
    reasons = (*planned.accepted, *planned.refusals)
    return sorted({refusal.subject for refusal in reasons if refusal.code == "RETIRED_MEMBER"})


def _build_finished_move(goal: Goal) -> SummaryFields:
    new_site = ", ".join(goal.hosts)
    left = sorted((goal.may_leave or frozenset()) - goal.dead_nodes)
    outcome = "MOVE COMPLETE." if goal.move_to else "FAILBACK COMPLETE."
    if goal.move_to:
        standby_groups = "dsm_dr_nodes and dsm_home_nodes"
    elif len(left) > 1:
        standby_groups = "dsm_dr_nodes or dsm_spare_nodes, as before"
    else:
        standby_groups = "dsm_dr_nodes"
    standby = ", ".join(left) or "no hosts"
    groups = ["The inventory needs these groups:", f"dsm_nodes: {new_site}", f"{standby_groups}: {standby}"]
    return SummaryFields(
        result=[
            f"{outcome} Production runs on {new_site}. The nodes that left are on standby.",
            "\n".join(groups),
        ]
    )


def _describe_restored_last_backup(host: str, site: Site) -> SummaryFields:
    """Return the result if a former cluster's final backup was restored while the current production is running."""
    if not holds_foreign_last_backup(site.cluster_on(host), site) or not site.production_with_quorum():
        return SummaryFields()
    wipe = build_command("abort_recovery", dsm_confirm=host, dsm_attested_by=YOUR_NAME)
    return SummaryFields(
        result=[f"Restored on {host}, in isolation: the final backup of a former production cluster."],
        next=[Way(f"use the keys that you need on {host}, then wipe that host", wipe)],
    )


def _describe_saved_last_backup(site: Site) -> SummaryFields:
    last = [backup.name for backup in site.backups if backup.is_last]
    kept = [f"The store keeps {name} as the final backup of the former production cluster." for name in last[-1:]]
    hint = "To recover keys that exist only in this backup, restore it on an isolated node (docs/reference/moves.md)."
    return SummaryFields(result=[*kept, hint])


def warn_of_equal_sites(goal: Goal, site: Site, planned: Plan) -> Entry:
    """Return the error to show if the run ends while both sites have the same number of members."""
    if find_move_sides(goal, site).are_equal:
        are = "ARE"
    elif not planned.refusals and find_move_sides(goal, predict_site(planned.steps[:1], site)).are_equal:
        are = "MAY BE"
    else:
        return ""
    alarm = f"BOTH SITES {are} EQUAL: losing either site will stop writes."
    # Operators paste the first command that they see, so the rerun must follow the DNS change.
    if planned.steps and planned.steps[0].kind is REDIRECT and not planned.refusals:
        return f"{alarm} Carry out the next steps immediately."
    again = Way("fix any other error, then continue immediately", build_rerun(dsm_open_service="true"))
    return Problem("", alarm, again)
