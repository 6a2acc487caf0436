# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks do around the planner: they list open work, check the inventory groups, and run a command."""

from __future__ import annotations

from functools import lru_cache
from typing import Any, NamedTuple

from model.answers import Tried, observation, observe
from model.events import happen
from model.harm import Finding
from model.story import Outcome, look, run_goal
from model.world import ADDRESS, PLACE, Groups, Table, World, delivered

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import AnsibleCommand
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.result_rules import check_expanded_size
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps import open_work, work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.command_goals import goals_of
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Refusal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.production_hosts import find_production_hosts

#: The playbooks that set ``dsm_if_outdated: refuse``
NEED_CURRENT_INVENTORY = ("configure_backup", "prepare_dr_node", "rehearse", "replace_node", "test_dr_node")
#: The playbooks that change nothing, and at most wait for DSM to start
WAITS = ("cluster_status", "recover_nodes", "report_readiness")
#: The groups in which a playbook looks for the host that it runs on
HOST_GROUPS = {
    "fail_over": ("dr_nodes",),
    "prepare_dr_node": ("dr_nodes",),
    "abort_recovery": ("dr_nodes", "spare_nodes"),
}


class Pasted(NamedTuple):
    """A command, with the ``dsm_accept`` and ``dsm_start_over`` that the operator has added after a refusal."""

    command: AnsibleCommand
    accept: frozenset[str] = NONE
    start_over: bool = False


@lru_cache(maxsize=1024)
def list_open_work(world: World) -> tuple[work.Work, ...]:
    """Return the items that ``cluster_status`` prints. It also queries the other clusters in the event log."""
    store = world.stores["store"]
    others = EventLog(store.log.folded if store.up else None).list_other_clusters()
    recorded = Table({member["name"]: member["name"] for _cluster, members in others for member in members})
    hosts, reports, site = observation(world._replace(inventory=recorded | world.inventory), "store", Tried())
    log = EventLog(reports["ledger"].get("store", {}).get("folded"))
    return tuple(open_work.list_open_work(site, hosts, reports, log, _read_groups(world)))


def run_command(world: World, pasted: Pasted) -> Outcome:
    """Run a playbook until it ends."""
    command = pasted.command
    goals = goals_of(command, observe(world), _read_groups(world))
    if refusals := _check_inventory(world, command, goals):
        return Outcome(world, "refused", refusals=refusals)
    goals = [
        goal._replace(accept=goal.accept | pasted.accept, start_over=goal.start_over or pasted.start_over)
        for goal in goals
    ]
    if command.playbook in WAITS or command.check:
        return Outcome(world.started(), "done")
    if command.playbook == "discover":
        return Outcome(update_inventory(world), "done")
    if command.playbook == "configure_backup":
        return _configure_backup(world)
    if command.playbook == "expand_cluster":
        return _expand(world, goals)
    if command.variables.get("dsm_backup_now"):
        world = _take_backup(world)
    (goal,) = goals
    return run_goal(world, goal)


def list_outright_refusals(world: World, command: AnsibleCommand) -> list[Refusal]:
    """Return the hard refusals that stop a command before it has tried anything, unless one of its goals can run."""
    goals = goals_of(command, observe(world), _read_groups(world))
    found = list(_check_inventory(world, command, goals))
    for goal in () if found else goals:
        _site, planned, _facts = look(world, goal, "store", Tried())
        hard = [refusal for refusal in planned.refusals if refusal.is_hard]
        if not hard and (planned.steps or planned.refusals):
            return []
        found += hard
    return found


def update_inventory(world: World) -> World:
    """Return the world after ``discover`` has rewritten the groups."""
    wanted = _compare_inventory(world).get("groups")
    if not wanted:
        return world
    groups = Groups(*(tuple(wanted[f"dsm_{field}"]) for field in Groups._fields))
    unlisted = {name: name for name in groups.nodes if name not in world.inventory}
    return world._replace(groups=groups, inventory=world.inventory | unlisted)


def _read_groups(world: World) -> work.Groups:
    return work.Groups(**world.listed._asdict(), store="store")


def _compare_inventory(world: World) -> dict[str, Any]:
    """Do what ``check_inventory`` does before any node is queried."""
    ledger = observation(world, "store", Tried()).reports["ledger"].get("store", {"no_response": True})
    groups = [(f"dsm_{field}", hosts) for field, hosts in world.listed._asdict().items()]
    addresses = {name: [ADDRESS[host]] for name, host in world.inventory.items()}
    return find_production_hosts(ledger, groups, addresses, "refuse")


def _check_inventory(world: World, command: AnsibleCommand, goals: list[Goal]) -> tuple[Refusal, ...]:
    """Return the reasons for which a playbook stops before its first plan."""
    if command.playbook in NEED_CURRENT_INVENTORY and _compare_inventory(world)["reasons"]:
        return (_refuse("INVENTORY_OUTDATED", "dsm_nodes"),)
    named = [goal.host for goal in goals if goal.host]
    if unknown := [host for host in named if host not in world.inventory]:
        return (_refuse("HOST_UNKNOWN", unknown[0]),)
    if command.playbook == "abort_recovery" and not world.listed.dr_nodes and "dsm_dr_host" not in command.variables:
        return (_refuse("GROUP_EMPTY", "dsm_dr_nodes"),)
    if command.playbook not in HOST_GROUPS or "dsm_dr_host" in command.variables:
        return ()
    allowed: set[str] = set()
    for field in HOST_GROUPS[command.playbook]:
        allowed.update(getattr(world.listed, field))
    if command.playbook == "fail_over" and not allowed:
        allowed.update(world.listed.nodes)
    return tuple(_refuse("HOST_NOT_DECLARED", host) for host in named if host not in allowed)


def _refuse(code: str, about: str) -> Refusal:
    return Refusal(code, about, "the inventory does not fit the command", ())


def _configure_backup(world: World) -> Outcome:
    """Set the destination that belongs to production's site."""
    if not world.used():
        return Outcome(world, "failed", why="no cluster serves clients")
    enabled = world.with_cluster(world.used(), world.clusters[world.used()]._replace(delivers=True))
    return Outcome(happen(enabled, f"backups configured for {PLACE[world.serving()]}") or enabled, "done")


def _take_backup(world: World) -> World:
    production = observe(world).production().cluster
    can_deliver = world.works(production) and world.clusters[production].delivers and world.landing_up
    return delivered(world, production) if can_deliver else world


def _expand(world: World, goals: list[Goal]) -> Outcome:
    """Try each candidate in turn. A candidate that cannot join only fails the run if no other candidate has joined."""
    outcomes = []
    for goal in goals:
        outcomes.append(run_goal(world, goal))
        world = outcomes[-1].world
    findings: list[Finding] = []
    for outcome in outcomes:
        findings += outcome.findings
    has_progressed = any(outcome.result == "done" and outcome.steps for outcome in outcomes)
    problems = [outcome for outcome in outcomes if outcome.result != "done"]
    has_half_joined = any(host.join_failed for host in world.hosts.values())
    is_too_small = has_half_joined and any(check_expanded_size(goal, observe(world)) for goal in goals)
    if (has_progressed and not is_too_small) or not problems:
        return Outcome(world, "done", findings=tuple(findings))
    # The operator pursues the candidate that can still join.
    mildest = min(problems, key=lambda outcome: any(refusal.is_hard for refusal in outcome.refusals))
    return mildest._replace(world=world, findings=tuple(findings))
