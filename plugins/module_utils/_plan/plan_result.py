# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The way through the planner: from the options of module ``plan`` to its result. Pure."""

from __future__ import annotations

import typing as t

from .._base.reasons import Reason
from .._base.settings.variables import default_of
from . import plan_options
from .execution import next_observation, node_lists
from .execution.next_round import After, Chores, Position, next_round, recovery_serves
from .execution.run_facts import Given, Run
from .execution.task_arguments import task_arguments
from .facts import last_copies
from .facts.backup_requests import asked_for
from .facts.command_hosts import silent_runners
from .facts.host_states import state
from .facts.readiness_facts import Inventory, Surroundings
from .facts.site_facts import current_recovery, running_clusters
from .facts.site_overview import overview
from .messages import kept_copies_report, move_wording, plan_wording
from .messages.legacy_steps import as_released, released_name
from .messages.plan_notes import about_accepting
from .messages.plan_summary import for_the_summary
from .observe.host_reports import Result
from .observe.node_identities import Host
from .observe.observed_backups import Times
from .observe.observed_cluster import ThisRun
from .observe.observed_site import observed
from .plan_types import Goal, Plan, Refusal, Step
from .planner import expected_after, plan
from .planner_input import HostInput, PlannerInput
from .site import Site
from .steps.recovery_steps import RESTORE

Data = t.Dict[str, t.Any]


def result_of_plan(params: Result, check_mode: bool) -> Data:
    """Observe and plan. Returns the values that the ``RETURN`` of the module describes."""
    seen: PlannerInput = params["seen"]
    hosts = [_host(fields) for fields in seen["hosts"]]
    times = Times(*seen["times"])
    this_run = ThisRun(*seen["this_run"])
    site = observed(hosts, seen["reports"], seen["store"], seen["unset"], times, params["production"], this_run)
    site = site._replace(
        second_store=seen["second_store"],
        other_store_group=_name_other_store_group(seen),
        redirection_has_parts=seen["redirection_has_parts"],
        redirects_by_tasks=seen["redirects_by_tasks"],
        silent_runners=silent_runners(seen["runners"], seen["reports"], seen["inventory"]["stores"]),
        unreadable=tuple((name, Reason.from_dict(reason)) for name, reason in seen["unreadable"]),
        recovery_backup_problems=tuple(Reason.from_dict(reason) for reason in seen["recovery_backup_problems"]),
    )
    goal = plan_options.goal_of(params, site, check_mode)
    planned = plan(goal, site)

    failures = [f"{host}: {result['msg']}" for host, result in seen["reports"]["silent"].items() if result.get("msg")]
    planned = planned._replace(notes=(*planned.notes, *failures, *asked_for(params["backup"])))
    if goal.is_failover and planned.steps:
        planned = planned._replace(notes=(*planned.notes, *seen["recovery_backup_notes"]))
    run = Run(goal, site, hosts, seen["reports"], _given(params, check_mode))
    planned = next_observation.with_impossible_tries(run, planned)
    shown = params["after"].get("shown") or []
    surroundings = Surroundings(site, hosts, seen["reports"]["cluster_info"], run.log)
    around = surroundings.as_result(Inventory(**seen["inventory"]), params["after"].get("watched"))
    news = [note for note in planned.notes if note not in shown]
    was_served = bool(params["after"].get("served"))
    is_served = was_served or recovery_serves(run, planned)
    chores = Chores(around["watcher_is_behind"], bool(news), clients_have_come=is_served and not was_served)
    attended = {"shown": [*shown, *planned.notes], "watched": around["watched"], "served": is_served}
    after = After(
        tries={**params["after"], "tried": sorted(run.given.tried.union(next_observation.tries(run, planned)))},
        chores={**params["after"], **attended},
        step={**plan_options.progress(goal, planned, site), **attended},
    )
    position = Position(*params["after"].get("position") or ())
    return {
        "steps": [as_released(step) for step in planned.steps],
        "refusals": [_refusal(refusal, seen["today"]) for refusal in planned.refusals],
        "reached": not planned.steps and not planned.refusals,
        "done": [released_name(step) for step in goal.done],
        "members": sorted(_members_after(planned, goal, site)),
        "state": _state(run, hosts) if goal.kind == "status" else {},
        "around": {**around, **_as_seen(run, planned), **_to_remove(run, planned, seen["today"])},
        "previous": params["after"],
        "progress": after.step,
        "news": news,
        "round": next_round(run, planned, chores, after, position),
        **_for_people(run, planned),
        **_for_tasks(run, planned),
    }


def _name_other_store_group(seen: PlannerInput) -> str:
    """Return the group of the store that this run does not use."""
    uses_the_first = len(seen["inventory"]["stores"]) > 1
    return seen["second_store"] if uses_the_first else str(default_of("dsm_store_group"))


def _as_seen(run: Run, planned: Plan) -> Data:
    return {
        "running": running_clusters(run.site),
        "clients_were_seen": not run.site.service_is_assumed,
        "service_was_silent": next_observation.service_was_silent(run, planned),
        "firewalls": node_lists.firewalls_to_renew(run, planned),
        "redirection": node_lists.of_trial(run),
    }


def _to_remove(run: Run, planned: Plan, today: str) -> Data:
    """Return expired copies of databases, and SSH keys of the store, on the hosts that a run is about."""
    hosts = {run.subject(), *run.goal.hosts, *(step.host for step in planned.steps)}
    reports = run.reports["cluster_info"]
    store_keys = [
        {"host": host, "path": path}
        for host in sorted(hosts.intersection(reports))
        for path in reports[host].get("store_keys") or ()
    ]
    return {"expired": kept_copies_report.expired(reports, hosts, today, run.site), "store_keys": store_keys}


def _for_people(run: Run, planned: Plan) -> Data:
    answer = move_wording.answer(run.goal, run.site, planned)
    summary = for_the_summary(run, planned, answer)
    # A plan that waits for tries is not the one that the run follows.
    is_followed = run.goal.kind not in ("status", "ship") and not next_observation.tries(run, planned)
    warnings = [planned.warning]
    if run.given.restore_needs_secrets:
        warnings.append(last_copies.warn_of_secrets(run.goal, planned, run.site))
    notes = [note for note in (*warnings, *planned.notes) if note]
    wipes = about_accepting(planned)
    is_a_move = bool(run.goal.hosts and planned.steps)
    return {
        "notes": notes,
        "restore_notes": summary.restore_notes,
        "refusal_notes": [note for note in (*warnings, *summary.restore_notes, *summary.notes, *wipes) if note],
        "outline": plan_wording.lines(planned._replace(refusals=()), run.site) if is_a_move else notes,
        "alarm": summary.alarm,
        "warning": planned.warning,
        "lines": plan_wording.lines(planned, run.site),
        "answer": answer,
        "standing": list(summary.standing),
        "summary": summary._asdict() if is_followed else {},
    }


def _for_tasks(run: Run, planned: Plan) -> Data:
    can_go_on = bool(planned.steps) and not planned.refusals
    restore = next((step for step in planned.steps if step.kind is RESTORE), None)
    return {
        "next": _next(run, planned) if can_go_on else {},
        "ask": next_observation.asked_next(run, planned.steps) if can_go_on else {},
        "tries": next_observation.tries(run, planned),
        "joins": _arguments(run, next_observation.untried_join(run, planned)),
        "restores": _arguments(run, restore),
        "host": run.host(),
        "production": run.production(),
        "log": run.event_log(),
    }


def _next(run: Run, planned: Plan) -> Data:
    """Return the first step, with its title, and the codes that people have accepted for it."""
    step = planned.steps[0]
    summary = step.summary(run.site)
    return {
        **_arguments(run, step),
        "told": summary[0].upper() + summary[1:],
        "waived": sorted({refusal.code for refusal in planned.accepted if refusal.step == step}),
    }


def _arguments(run: Run, step: Step | None) -> Data:
    if not step:
        return {}
    released = as_released(step)
    arguments = task_arguments(run, step)
    return {**released, "what": arguments["backup_id"] or released["what"], **arguments}


def _state(run: Run, hosts: t.Sequence[Host]) -> Data:
    if not run.goal.host:
        return overview(run.site, hosts, run.reports).as_result()
    plain_secrets = run.reports["cluster_info"].get(run.goal.host, {}).get("plain_secrets")
    are_of_production = plain_secrets and run.given.restore_needs_secrets
    return {**state(run.goal, run.site, run.reports), **({"plain_secrets": plain_secrets} if are_of_production else {})}


def _members_after(planned: Plan, goal: Goal, site: Site) -> frozenset[str]:
    """Return the living members of the cluster that a plan is about, as they should be after it."""
    named = next((step.cluster for step in planned.steps if step.cluster in site.clusters), "")
    site = expected_after(planned.steps, site)
    cluster = site.clusters.get(named) or site.cluster_on(goal.host) or current_recovery(site)
    return cluster.up if cluster else frozenset()


def _refusal(refusal: Refusal, today: str) -> Data:
    return {
        **plan_wording.reason(refusal).as_dict(),
        "about": refusal.about,
        "harm": refusal.risk or "",
        # What stays in a job template does not count tomorrow.
        "token": f"{refusal.token}:{today}",
    }


def _host(fields: HostInput) -> Host:
    return Host(
        name=fields["name"],
        node=fields["node"],
        address=fields["address"],
        datacenter=fields["datacenter"],
        identity_problems=tuple(Reason.from_dict(reason) for reason in fields["identity_problems"]),
        command_problems=tuple((name, Reason.from_dict(reason)) for name, reason in fields["command_problems"]),
        config_path=fields["config_path"],
        service_address=fields["service_address"],
        uses_firewall=fields["uses_firewall"],
        recovery_address_owner=fields["recovery_address_owner"],
    )


def _given(params: Result, check_mode: bool) -> Given:
    seen: PlannerInput = params["seen"]
    people = seen["people"]
    return Given(
        store=seen["store"],
        attested_by=people["attested"],
        accepted_by=people["accepted"],
        fence_attested=people["fenced"],
        production=params["production"],
        api_port=seen["api_port"],
        at_home=people["at_home"],
        home_commands=people["home_commands"],
        has_api_key=seen["has_key"],
        restore_needs_secrets=seen["has_secrets"],
        check_mode=check_mode,
        tried=frozenset(params["after"].get("tried") or ()),
    )
