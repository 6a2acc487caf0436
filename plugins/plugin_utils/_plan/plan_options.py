# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds a goal from the ``plan`` module's options, and passes a run's progress from one plan to the next.

No side effects.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import YOUR_NAME, build_rerun, is_name_placeholder
from ...module_utils._base.parsers.entered_times import check_rotation_time
from ...module_utils._base.problems import Problem, Way
from . import planner
from .facts.backup_requests import parse_backup_choice
from .facts.goal_facts import name_recovery_in_progress
from .goal_traits import GOAL_TRAITS, GoalKind
from .observe.host_reports import Result
from .plan_types import Goal, Plan, Step
from .planner_input import PlannerInput
from .site import Site
from .steps.registry import STEP_KINDS
from .steps.store_steps import BACK_UP


def check_names_and_times(goal: GoalKind, seen: PlannerInput) -> list[Problem]:
    """Return the problems with the names and timestamps that a goal depends on."""
    if not GOAL_TRAITS[goal].is_carried_out:
        return []
    people = seen.given
    # With an invalid rotation time, a node that lacks the new master key would be considered prepared.
    found = check_rotation_time(seen.times.rotated_at) if goal == "prepare" else []
    for variable, name in (("dsm_accepted_by", people.accepted_by), ("dsm_attested_by", people.attested_by)):
        if is_name_placeholder(name):
            remedy = Way(
                f"replace {YOUR_NAME} with your name, and keep all quotes", build_rerun(**{variable: YOUR_NAME})
            )
            found.append(Problem("NAME_IS_PLACEHOLDER", f"{variable} is {name}, which is a placeholder", remedy))
    fence: object = people.fence_attested
    if not isinstance(fence, t.Mapping):
        found.append(
            Problem("VARIABLE_TYPE", "dsm_fence_attested must be a dictionary", "set the keys 'by' and 'reason'")
        )
    elif is_name_placeholder(fenced_by := str(fence.get("by") or "")):
        why = f"dsm_fence_attested.by is {fenced_by}, which is a placeholder"
        found.append(Problem("NAME_IS_PLACEHOLDER", why, "enter the name of the person who stopped production"))
    return found


def build_goal(params: Result, seen: PlannerInput, site: Site) -> Goal:
    """Return the goal that the options specify, including the steps that the run has completed."""
    check_mode = seen.given.check_mode
    catalogue = seen.reports["backup_info"].get(seen.given.store, {}).get("backups") or ()
    goal = Goal(
        kind=params["goal"],
        host=params["host"] or "",
        peer=params["peer"] or "",
        hosts=tuple(host for host in params["hosts"] if host not in params["also_dead"]),
        accept=frozenset(params["accept"]),
        choice=parse_backup_choice(params["backup"], catalogue, site),
        rehearsal_ended=params["ended"],
        keep_cluster=params["keep"],
        may_restore=not (params["goal"] == "open" and params["keep"]),
        max_tries=params["tries"],
        inventory_is_outdated=params["replaced"],
        broken_node=params["broken"] or "",
        prepared_after=_read_prepared_after(params, site),
        start_over=params["again"],
        accepted_by_person=bool(seen.given.accepted_by.strip()),
        wanted_size=params["size"],
        only_if_served=params["if_served"],
        asks_gate=params["asks_gate"],
        minimum_size=params["minimum_size"],
        dead_nodes=frozenset(params["also_dead"]),
        move_to=params["move"].get("target", ""),
        redirect_clients=params["move"].get("opens", True),
        may_leave=_read_may_leave(params["move"], check_mode),
        only_checks=check_mode,
        recovery=params["after"].get("recovery", ""),
    )
    if goal.kind == "move" and check_mode and goal.may_leave is None:
        # This check previews the whole move. Its result includes the command with every required confirmation.
        goal = goal._replace(accept=goal.accept | {"RETIRED_MEMBER"})
    if goal.kind == "rehearse":
        others = _list_other_machines(goal.host, params["hosts"], site)
        expands = goal.wanted_size > 1
        goal = goal._replace(hosts=(), spares=others if expands else (), may_clean=() if expands else others)
    if goal.kind == "declare":
        # Any responding host of the cluster can be used to declare it as production.
        goal = goal._replace(host=goal.host or _choose_host_with_quorum(params["hosts"], site), hosts=())
    for fields in params["after"].get("done") or ():
        goal = planner.advance_goal(goal, _deserialize_step(fields))
    return goal


def _list_other_machines(first: str, hosts: t.Iterable[str], site: Site) -> tuple[str, ...]:
    """Return the hosts other than ``first``. A machine with several inventory names is listed once."""
    by_node: dict[str, str] = {}
    for host in (first, *hosts):
        by_node.setdefault(site.nodes[host].name if host in site.nodes else host, host)
    return tuple(host for host in by_node.values() if host != first)


def _read_prepared_after(params: Result, site: Site) -> int:
    if "since" in params["after"]:
        return int(params["after"]["since"])
    return site.last_number if params["again"] else 0


def _read_may_leave(move: Result, check_mode: bool) -> frozenset[str] | None:
    # Without a confirmation, check mode shows which hosts must be confirmed.
    if "leaving" not in move or (check_mode and not move["leaving"]):
        return None
    return frozenset(move["leaving"])


def _choose_host_with_quorum(hosts: t.Sequence[str], site: Site) -> str:
    """Return the first host whose cluster has a quorum or, if there is none, the first host."""
    for host in hosts:
        cluster = site.cluster_on(host)
        if cluster and cluster.has_quorum:
            return host
    return next(iter(hosts), "")


def choose_preparation_threshold(goal: Goal, planned: Plan, site: Site) -> int:
    """Return the next goal's ``prepared_after`` value, so that a run that takes a backup waits for that backup to
    arrive.
    """
    takes_a_backup = any(step.kind is BACK_UP for step in planned.steps)
    return goal.prepared_after or (site.last_number if takes_a_backup else 0)


def build_run_progress(goal: Goal, planned: Plan, site: Site) -> dict[str, t.Any]:
    """Return the ``after`` option that :func:`build_goal` needs once the plan's first step has finished."""
    done = [_serialize_step(step) for step in (*goal.done, *planned.steps[:1])]
    since = choose_preparation_threshold(goal, planned, site)
    return {"done": done, "since": since, "recovery": name_recovery_in_progress(goal, site)}


def _serialize_step(step: Step) -> dict[str, t.Any]:
    """Return a step's non-empty fields in a JSON-compatible form."""
    fields = {**step._asdict(), "kind": step.kind.name, "nodes": sorted(step.nodes)}
    return {name: value for name, value in fields.items() if value}


def _deserialize_step(fields: Result) -> Step:
    typed: dict[str, t.Any] = {
        **fields,
        "kind": STEP_KINDS[fields["kind"]],
        "nodes": frozenset(fields.get("nodes", ())),
    }
    return Step(**typed)
