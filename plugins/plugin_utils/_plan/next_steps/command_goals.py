# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Translates a suggested command into the planner goals of its playbook. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import AnsibleCommand
from ..facts.backup_requests import parse_backup_choice
from ..plan_types import ACCEPTED_BY_NAME, NEWEST, BackupChoice, Goal
from ..site import Site
from .work import Groups


def goals_of(command: AnsibleCommand, site: Site, groups: Groups) -> list[Goal]:
    """Return a command's goals in the order in which its playbook pursues them.

    The list is empty for playbooks without a goal, such as ``discover``, ``configure_backup`` and ``recover_nodes``.
    """
    accepted: set[str] = set()
    for variable, codes in ACCEPTED_BY_NAME.items():
        if command.variables.get(variable):
            accepted.update(codes)
    is_approved = bool(command.variables.get("dsm_accepted_by"))
    return [
        goal._replace(accept=frozenset(accepted), accepted_by_person=is_approved, only_checks=command.check)
        for goal in _list_goals(command, site, groups)
    ]


def _list_goals(command: AnsibleCommand, site: Site, groups: Groups) -> list[Goal]:
    host = _read_text(command, "dsm_dr_host") or _read_text(command, "dsm_confirm")
    if command.playbook == "fail_over":
        return [_build_failover_goal(command, host, site, groups)]
    if command.playbook in ("fail_back", "move_production"):
        move = _build_move_goal(command, groups)
        # A timer's inventory does not list the destination.
        return [move] if move.hosts else []
    if command.playbook == "replace_node":
        broken = _read_text(command, "dsm_broken_node")
        new = _read_text(command, "dsm_new_node") or broken
        return [Goal("replace", new, broken_node=broken, dead_nodes=_read_hosts(command, "dsm_also_dead"))]
    if command.playbook == "expand_cluster":
        return [Goal("expand", candidate) for candidate in dict.fromkeys([*groups.spare_nodes, *groups.dr_nodes])]
    if command.playbook == "declare_production":
        return [Goal("declare", _choose_declared_host(site, groups))]
    simple_goals = {
        "abort_recovery": Goal("abort", host),
        "prepare_dr_node": Goal("prepare", host),
        "rehearse": Goal("rehearse", _read_text(command, "dsm_rehearsal_host")),
        "save_former_production": Goal("save_former"),
        "ship_backups": Goal("ship"),
        "test_dr_node": Goal("test_node", host),
    }
    return [simple_goals[command.playbook]] if command.playbook in simple_goals else []


def _build_failover_goal(command: AnsibleCommand, host: str, site: Site, groups: Groups) -> Goal:
    choice = _parse_choice(_read_text(command, "dsm_backup_id"), site)
    if not command.variables.get("dsm_open_service"):
        return Goal("fail_over", host, choice=choice, start_over=bool(command.variables.get("dsm_start_over")))
    runs_on_member = not groups.dr_nodes and host in groups.nodes
    return Goal("open", host, choice=choice, may_restore=not runs_on_member)


def _parse_choice(wanted: str, site: Site) -> BackupChoice:
    if not wanted:
        return NEWEST
    catalogue = [{"id": backup.name, "digest": backup.content, "published": True} for backup in site.backups]
    return parse_backup_choice(wanted, catalogue, site)


def _build_move_goal(command: AnsibleCommand, groups: Groups) -> Goal:
    target = _read_text(command, "dsm_move_to")
    dead = _read_hosts(command, "dsm_also_dead")
    destination = target.split(":") if target else groups.home_nodes or groups.nodes
    return Goal(
        "move",
        hosts=tuple(host for host in destination if host not in dead),
        move_to=target,
        dead_nodes=dead,
        redirect_clients=bool(command.variables.get("dsm_open_service")),
        may_leave=_read_hosts(command, "dsm_confirm"),
    )


def _choose_declared_host(site: Site, groups: Groups) -> str:
    """Return the first host in ``dsm_nodes`` whose cluster has a quorum, or else the first host."""
    for host in groups.nodes:
        cluster = site.cluster_on(host)
        if cluster and cluster.has_quorum:
            return host
    return next(iter(groups.nodes), "")


def _read_text(command: AnsibleCommand, variable: str) -> str:
    return str(command.variables.get(variable, ""))


def _read_hosts(command: AnsibleCommand, variable: str) -> frozenset[str]:
    return frozenset(filter(None, _read_text(command, variable).split(",")))
