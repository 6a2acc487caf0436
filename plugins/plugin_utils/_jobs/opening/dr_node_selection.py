# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects the DR node of a rehearsal or a failover, once the nodes and the store have been queried."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.errors import DsmError
from ....module_utils._base.module import ModuleContext
from ....module_utils._base.output.playbook_commands import build_rehearse_command, build_rerun
from ....module_utils._base.problems import Problem, Way
from ..._action import plan_call, planner_observations
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory.rehearsal_hosts import ChosenHosts, expands_rehearsal, find_standby_host, parse_rehearsal_hosts
from ..._inventory.target_hosts import TargetHosts
from ..._plan.facts.upgrade_facts import Upgrade, observe_site_upgrade
from ..._plan.next_steps.dr_node_choice import choose_failover_node, choose_rehearsal_node
from ..._plan.next_steps.situation import Situation
from ..._plan.plan_result import observe_situation
from ..._settings import run_state, value_origins

_LISTED = "dsm_rehearsal_host"
#: A fact on the controller: the molecule scenario has already told its checks which node to inspect.
_IS_PINNED = "__dsm_rehearses_on_first"


@dataclass(frozen=True)
class DrNodeOptions:
    is_rehearsal: bool = False


class _Observed(t.NamedTuple):
    upgrade: Upgrade
    situation: Situation


def select_dr_node(task: JobTask, options: DrNodeOptions) -> JobResult:
    """Record the hosts on which the next play runs."""
    site = TargetHosts(task.variables, task.settings)
    if options.is_rehearsal:
        return _select_rehearsal_hosts(task, site.rehearsal_node)
    run_state.write_record(ChosenHosts(_select_failover_node(task, site.failover_node)))
    return JobResult()


def _select_failover_node(task: JobTask, default: str) -> str:
    is_named = task.setting("dsm_dr_host", anywhere=True) or _is_confirmed_by_command(task)
    observed = None if is_named else _observe_dr_nodes(task)
    if not observed:
        return default
    return choose_failover_node(default, _list_usable_dr_nodes(task), *observed)


def _select_rehearsal_hosts(task: JobTask, default: str) -> JobResult:
    listed = parse_rehearsal_hosts(task.setting(_LISTED, anywhere=True))
    dr_nodes = {name: find_standby_host(name, _list_usable_dr_nodes(task), task.hostvars) for name in listed}
    if not listed or dr_nodes[listed[0]] != default:
        # The role explains what is wrong with the list.
        run_state.write_record(ChosenHosts(default))
        return JobResult()

    candidates = _list_rehearsal_candidates(task, default, list(filter(None, dr_nodes.values())))
    observed = _observe_dr_nodes(task)
    chosen = choose_rehearsal_node(candidates, *observed) if observed else candidates[0]
    has_chosen_backup = str(task.setting("dsm_backup_id")).strip().lower() != "latest"
    if observed and not chosen and not has_chosen_backup:
        return JobResult(refusals=[_refuse_rollback_node(candidates[0], observed.upgrade)])

    chosen = chosen or candidates[0]
    name = next(name for name, host in dr_nodes.items() if host == chosen)
    excluded = {chosen, *(observed.upgrade.rollback_nodes if observed else ())}
    all_dr_nodes = task.settings.list_hosts("dsm_dr_nodes_group")
    others = [
        other
        for other in _add_hosts_of_inventory(task, listed, chosen)
        if find_standby_host(other, all_dr_nodes, task.hostvars) not in excluded
    ]
    run_state.write_record(ChosenHosts(chosen, [name, *others]))
    return JobResult()


def _list_rehearsal_candidates(task: JobTask, default: str, listed_dr_nodes: list[str]) -> list[str]:
    """Return the listed DR nodes, or only the one that has been asked for."""
    if task.setting("dsm_dr_host", anywhere=True) or task.hostvars["localhost"].get(_IS_PINNED):
        return [default]
    confirmed = find_standby_host(str(task.setting("dsm_confirm")).strip(), listed_dr_nodes, task.hostvars)
    return [confirmed] if confirmed and _is_confirmed_by_command(task) else listed_dr_nodes


def _add_hosts_of_inventory(task: JobTask, listed: list[str], dr_node: str) -> list[str]:
    """Return the inventory's list if a command has named only the DR node of a wider rehearsal."""
    if len(listed) > 1 or not expands_rehearsal(dr_node, task.settings):
        return listed
    return parse_rehearsal_hosts(value_origins.read_inventory_variables(task.hostvars, dr_node).get(_LISTED)) or listed


def _is_confirmed_by_command(task: JobTask) -> bool:
    """Return whether ``dsm_confirm`` is a decision for this run. In the inventory, it only permits a wipe."""
    is_set = bool(task.settings.read_for_play(["dsm_confirm"]).get("dsm_confirm"))
    return is_set and not value_origins.task_has_inventory_value(task.hostvars, task.host, "dsm_confirm")


def _list_usable_dr_nodes(task: JobTask) -> list[str]:
    """Return the DR nodes that ``--limit`` includes."""
    return [host for host in task.settings.list_hosts("dsm_dr_nodes_group") if host in task.play_hosts]


def _observe_dr_nodes(task: JobTask) -> _Observed | None:
    """Return what this run has seen, or None if there is nothing to choose from."""
    dr_nodes = task.settings.list_hosts("dsm_dr_nodes_group")
    if len(dr_nodes) < 2:
        return None
    params = plan_call.validate_options({"goal": "status"})
    window = planner_observations.choose_observation_window(params, task.variables)
    try:
        seen = planner_observations.collect_planner_input(
            ModuleContext(params, task.is_preview), task.variables, task.settings, window=window, places={}
        )
    except DsmError:
        # The first plan reports the same error.
        return None
    situation = observe_situation(seen)
    upgrade = observe_site_upgrade(situation.site, situation.log, dr_nodes, seen.inventory.rollback_window)
    return _Observed(upgrade, situation)


def _refuse_rollback_node(host: str, upgrade: Upgrade) -> Problem:
    node = upgrade.rollback_nodes[host]
    current = upgrade.prepared[0]
    why = f"{host} is the rollback node for DSM {node.release}, and cannot restore the backups of DSM {upgrade.release}"
    ways = [
        Way(
            f"rehearse on {current}, which the inventory's {_LISTED} must list for scheduled runs",
            build_rehearse_command(current),
        ),
        Way(
            "to rehearse the rollback instead",
            build_rerun(dsm_backup_id=node.backup.name, dsm_rehearsal_expand="false"),
        ),
    ]
    return Problem("VERSION", why, ways, subject=host)
