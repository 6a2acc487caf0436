# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The planner's entry point: builds the ``plan`` module's result from its options. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import capitalise
from ...module_utils._base.settings.variables import find_variable_default
from .._common.entry_wording import format_entry
from . import plan_options
from .execution import next_observation, node_lists
from .execution.next_round import AfterOptions, PendingChores, StepPosition, plan_next_round, recovery_serves_clients
from .execution.restore_facts import find_catalogue_entry
from .execution.round_values import build_round_values
from .execution.run_facts import ObservedRun
from .execution.step_settings import StepSettings
from .execution.step_target import find_step_target
from .execution.tasks.context import as_plain
from .facts import inventory_choices, last_copies
from .facts.backup_requests import describe_requested_time
from .facts.command_hosts import list_silent_command_hosts
from .facts.member_serials import list_member_serials
from .facts.new_members import list_joined_members
from .facts.site_facts import find_current_recovery, list_running_clusters
from .facts.upgrade_facts import observe_site_upgrade
from .goals.result_rules import check_expanded_copies, check_expanded_size
from .messages import kept_copies_report, move_wording, plan_wording
from .messages.host_states import build_host_state
from .messages.plan_summary import build_plan_summary
from .messages.production_surroundings import ProductionSurroundings
from .next_steps.plan_steps import add_open_work
from .next_steps.site_state import build_site_state
from .next_steps.situation import Situation
from .next_steps.unfinished_runs import check_rehearsal_leftovers
from .next_steps.work import Groups
from .notes.plan_notes import warn_of_accepted_wipes, warn_of_secrets
from .observe.host_reports import Result
from .observe.observed_site import build_observed_site
from .plan_digest import PlanDigest
from .plan_types import Goal, Plan, Refusal, Step, join_names
from .planner import build_plan, predict_site
from .planner_input import PlannerInput
from .site import Node, Site
from .steps.host_steps import RESET
from .steps.recovery_steps import RESTORE

Data = dict[str, t.Any]


def build_plan_result(params: Result, seen: PlannerInput, settings: StepSettings | None = None) -> Data:
    """Observe the site and make a plan. Return the values described in the module's ``RETURN``.

    :param settings: given by the ``carry_out`` role, which also receives the values for its next round of tasks
    """
    site = _observe_site(seen)
    goal = _build_goal(params, seen, site)
    planned = build_plan(goal, site)

    absences = [site.describe_absence(host) for host in sorted(site.silent.intersection(site.inaccessible))]
    failures = [absence for absence in absences if all(absence != refusal.message for refusal in planned.refusals)]
    planned = planned._replace(notes=(*planned.notes, *failures, *describe_requested_time(params["backup"])))
    if goal.traits.is_failover and planned.steps:
        planned = planned._replace(notes=(*planned.notes, *seen.recovery_backup_notes))
    choice_warnings = []
    if goal.traits.is_failover:
        choice_warnings = inventory_choices.warn_of_inventory_choices(seen.inventory.choices, planned.refusals)
        planned = planned._replace(notes=(*choice_warnings, *planned.notes))
    if goal.traits.restores:
        planned = planned._replace(notes=(*planned.notes, *seen.setting_notes))
    run = ObservedRun(goal, site, seen.hosts, seen.reports, seen.given)
    planned = next_observation.refuse_impossible_probes(run, planned)
    shown = params["after"].get("shown") or []
    surroundings = ProductionSurroundings(site, seen.hosts, seen.reports["cluster_info"], run.log)
    around = surroundings.as_result(seen.inventory, params["after"].get("watched"))
    notes = list(map(format_entry, planned.notes))
    news = [note for note in notes if note not in shown]
    was_served = bool(params["after"].get("served"))
    is_served = was_served or recovery_serves_clients(run, planned)
    chores = PendingChores(around["watcher_is_behind"], bool(news), clients_have_come=is_served and not was_served)
    attended = {"shown": [*shown, *notes], "watched": around["watched"], "served": is_served}
    after = AfterOptions(
        tries={
            **params["after"],
            "tried": sorted(run.given.tried.union(next_observation.list_due_probes(run, planned))),
        },
        chores={**params["after"], **attended},
        step={**plan_options.build_run_progress(goal, planned, site), **attended},
    )
    position = StepPosition(*params["after"].get("position") or ())
    answer = move_wording.format_run_result(goal, site, planned)
    summary = build_plan_summary(run, planned, answer)
    summary = summary._replace(warning=[*summary.warning, *choice_warnings])
    refusals = [_serialize_refusal(refusal, seen.today) for refusal in planned.refusals]
    of_round: Data = {}
    if settings:
        next_round = plan_next_round(run, planned, chores, after, position, refusals)
        of_round = as_plain(build_round_values(run, planned, next_round, settings))
    return {
        # The callback reads this key. If Ansible masks several keys alike, it can find only the first of them.
        "summary": _build_run_summary(run, seen, planned, summary),
        "steps": [_describe_step(step) for step in planned.steps],
        "refusals": refusals,
        "reached": not planned.steps and not planned.refusals,
        "done": [step.kind.name for step in goal.done],
        "members": sorted(_predict_members(planned, goal, site)),
        "state": _build_status(run, seen, summary) if goal.kind == "status" else {},
        "around": {
            **around,
            **_build_observed_values(run),
            **_list_files_to_remove(run, planned, seen.today),
            "too_small": [_serialize_refusal(refusal, seen.today) for refusal in check_expanded_size(goal, site)],
            "leftovers": _list_rehearsal_leftovers(run, seen, planned),
            "too_few_copies": [_serialize_refusal(one, seen.today) for one in check_expanded_copies(goal, site)],
        },
        "previous": params["after"],
        "progress": after.step,
        "news": news,
        "answer": answer,
        **_build_messages(run, planned, summary),
        **_build_task_values(run, planned),
        **of_round,
    }


def _observe_site(seen: PlannerInput) -> Site:
    site = build_observed_site(
        seen.hosts, seen.reports, seen.given.store, seen.unset, seen.times, seen.given.production, seen.this_run
    )
    return site._replace(
        isolation_admits_store=seen.given.store_sends_requests,
        second_store=seen.second_store,
        other_store_group=_name_other_store_group(seen),
        unread=seen.unread,
        redirection_has_parts=seen.redirection_has_parts,
        redirects_by_tasks=seen.redirects_by_tasks,
        silent_runners=list_silent_command_hosts(seen.runners, seen.reports, seen.inventory.stores),
        unreadable=seen.unreadable,
        recovery_backup_problems=seen.recovery_backup_problems,
    )


def observe_situation(seen: PlannerInput) -> Situation:
    """Return the site and its inventory as a status plan sees them."""
    return _build_situation(
        ObservedRun(Goal("status"), _observe_site(seen), seen.hosts, seen.reports, seen.given), seen
    )


def _build_goal(params: Result, seen: PlannerInput, site: Site) -> Goal:
    """Return a plan's goal. Nothing in the inventory may decide which data a failover gives to clients."""
    goal = plan_options.build_goal(params, seen, site)
    if not goal.traits.is_failover:
        return goal
    is_chosen_by_command = seen.has_backup_id or goal.choice.is_given
    ignored = inventory_choices.find_choice(seen.inventory.choices, inventory_choices.BACKUP)
    if ignored and not is_chosen_by_command:
        goal = goal._replace(ignored_backup=ignored.value)
    has_approver_line = bool(inventory_choices.find_choice(seen.inventory.choices, inventory_choices.APPROVER))
    return goal._replace(approver_is_ignored=has_approver_line and not goal.accepted_by_person)


def _name_other_store_group(seen: PlannerInput) -> str:
    """Return the inventory group of the store that this run does not use."""
    uses_the_first = len(seen.inventory.stores) > 1
    return seen.second_store if uses_the_first else str(find_variable_default("dsm_store_group"))


def _build_observed_values(run: ObservedRun) -> Data:
    return {
        "running": list_running_clusters(run.site),
        "nodes": {node.name: _describe_machine(node) for node in run.site.nodes.values()},
        "machines": {name: list_member_serials(name, run.site) for name in run.site.clusters},
        "limits": run.build_limits_note(),
        "redirection": node_lists.build_rehearsal_redirection(run),
        "rehearsal_host": run.judge_rehearsal_host(),
    }


def _list_rehearsal_leftovers(run: ObservedRun, seen: PlannerInput, planned: Plan) -> list[Data]:
    """Return the reasons why a rehearsal fails although it has reached its goal."""
    if run.goal.kind != "rehearse" or planned.refusals:
        return []
    after = predict_site(planned.steps, run.site)
    return [problem.as_dict() for problem in check_rehearsal_leftovers(run.goal, after, _build_situation(run, seen))]


def _describe_machine(node: Node) -> dict[str, str]:
    """Return a node's serial number and DSM version. Each is empty if it is unknown."""
    return {
        "platform_id": "" if node.machine == node.name else node.machine,
        "version": node.release if node.reports_release else "",
    }


def _list_files_to_remove(run: ObservedRun, planned: Plan, today: str) -> Data:
    """Return the expired database copies and the store's leftover SSH keys on the run's hosts."""
    hosts = {run.subject(), *run.goal.hosts, *(step.host for step in planned.steps)}
    reports = run.reports["cluster_info"]
    store_keys = [
        {"host": host, "path": path}
        for host in sorted(hosts.intersection(reports))
        for path in reports[host].get("store_keys") or ()
    ]
    return {
        "expired": kept_copies_report.list_expired_copies(reports, hosts, today, run.site),
        "store_keys": store_keys,
    }


def _build_run_summary(run: ObservedRun, seen: PlannerInput, planned: Plan, summary: PlanDigest) -> Data:
    """Return the plan's contribution to the summary, or nothing if the run will not follow this plan."""
    if not run.goal.traits.is_carried_out or next_observation.list_due_probes(run, planned):
        return {}
    return add_open_work(summary, run.goal, planned, _build_situation(run, seen)).as_result()


def _build_messages(run: ObservedRun, planned: Plan, summary: PlanDigest) -> Data:
    warnings = list(planned.warning)
    if run.given.restore_needs_secrets:
        warnings.append(warn_of_secrets(run.goal, planned, run.site))
    # The summary prints the plan's warnings itself. A problem would be repeated there if it were also passed as text.
    plain_warnings = [warning for warning in warnings if isinstance(warning, str)]
    refusal_notes = [*plain_warnings, *summary.restore_notes, *summary.notes, *warn_of_accepted_wipes(planned)]
    return {
        "notes": [format_entry(note) for note in (*warnings, *planned.notes) if note],
        "refusal_notes": [format_entry(note) for note in refusal_notes if note],
        "lines": plan_wording.format_plan(planned, run.site),
    }


def _build_task_values(run: ObservedRun, planned: Plan) -> Data:
    can_go_on = bool(planned.steps) and not planned.refusals
    restore = next((step for step in planned.steps if step.kind is RESTORE), None)
    return {
        "next": _build_next_step(run, planned.steps[0]) if can_go_on else {},
        "ask": next_observation.plan_next_observation(run, planned.steps) if can_go_on else {},
        "tries": next_observation.list_due_probes(run, planned),
        "joins": _describe_target(run, next_observation.find_unchecked_join(run, planned)),
        "restores": {**_describe_target(run, restore), "backup": find_catalogue_entry(run, restore)} if restore else {},
        "host": run.host(),
        "production": run.production(),
        "log": run.event_log(),
    }


def _build_next_step(run: ObservedRun, step: Step) -> Data:
    """Return the first step with its title. The module that wipes a host also learns whether its data is elsewhere."""
    wiped = run.site.cluster_on(step.host) if step.kind is RESET else None
    return {
        **_describe_target(run, step),
        "told": capitalise(step.summary(run.site)),
        "last_backup": last_copies.find_last_backup(run.goal, wiped, run.site) if wiped else "",
        "has_nothing_new": wiped is not None and last_copies.has_nothing_new(wiped, run.site),
    }


def _describe_target(run: ObservedRun, step: Step | None) -> Data:
    return vars(find_step_target(run, step)) if step else {}


def _describe_step(step: Step) -> Data:
    return {"name": step.kind.name, "on": step.subject or join_names(step.nodes)}


def _build_situation(run: ObservedRun, seen: PlannerInput) -> Situation:
    inventory = seen.inventory
    groups = Groups(inventory.nodes, inventory.dr_nodes, inventory.spare_nodes, inventory.home_nodes, seen.given.store)
    return Situation(run.site, seen.hosts, run.reports, run.log, groups)


def _build_status(run: ObservedRun, seen: PlannerInput, summary: PlanDigest) -> Data:
    if not run.goal.host:
        kept_copies = kept_copies_report.format_kept_copies(run.reports["cluster_info"])
        return dict(build_site_state(_build_situation(run, seen), summary.fields, kept_copies))
    plain_secrets = run.reports["cluster_info"].get(run.goal.host, {}).get("plain_secrets")
    are_of_production = plain_secrets and run.given.restore_needs_secrets
    upgrade = observe_site_upgrade(run.site, run.log, seen.inventory.dr_nodes, seen.inventory.rollback_window)
    return {
        **build_host_state(run.goal, run.site, run.reports, upgrade.rollback_nodes.get(run.goal.host)),
        **({"plain_secrets": plain_secrets} if are_of_production else {}),
    }


def _predict_members(planned: Plan, goal: Goal, site: Site) -> frozenset[str]:
    """Return the expected running members of the plan's cluster once the plan has finished."""
    named = next((step.cluster for step in planned.steps if step.cluster in site.clusters), "")
    site = predict_site(planned.steps, site)
    cluster = site.clusters.get(named) or site.cluster_on(goal.host) or find_current_recovery(site)
    return list_joined_members(cluster, site) if cluster else frozenset()


def _serialize_refusal(refusal: Refusal, today: str) -> Data:
    return {
        **refusal.as_dict(),
        "about": refusal.subject,
        # The date ensures that a token left in a job template is no longer valid tomorrow.
        "token": f"{refusal.token}:{today}",
        "scope": f"{refusal.token}:{today}".partition(":")[2],
    }
