# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the part of a run's summary that comes from its plan: the state and the result. Pure."""

from __future__ import annotations

from ..._base.output.playbook_commands import format_person
from ..._base.output.run_notes import PlanDigest
from ..._cluster.event_log import EventLog
from ..client_gate import list_named_times, list_newer_backups, measure_backup_gap, measure_data_age
from ..execution.run_facts import ObservedRun
from ..facts.goal_facts import find_move_sides
from ..facts.newer_data import (
    check_data_loss,
    find_data_loss,
    omits_noted_choice,
    read_given_up_time,
    warn_of_newer_data,
)
from ..facts.site_facts import find_current_recovery, list_guests, production_works, serves_clients
from ..observe.host_reports import list_reported_endpoints
from ..plan_types import Goal, Plan
from ..planner import build_plan, predict_site
from ..site import Cluster, Site, Stage
from ..steps.host_steps import LIFT_ISOLATION
from ..steps.member_steps import JOIN_AS_GUEST, REMOVE
from ..steps.service_steps import REDIRECT
from . import move_wording, plan_notes, plan_wording
from .active_cluster import (
    describe_guest,
    describe_origin_backup,
    format_active_cluster,
    format_host_names,
    list_failover_authors,
)
from .loss_wording import describe_age, format_gap
from .remedies import Remedy, RemedyAction


def build_plan_summary(run: ObservedRun, planned: Plan, answer: list[str]) -> PlanDigest:
    """Return what the summary keeps of a plan.

    :param answer: see :func:`move_wording.format_run_result`
    """
    goal = run.goal
    site = run.site
    is_reached = not planned.steps and not planned.refusals
    is_about_clients = goal.traits.is_about_clients
    is_a_result = is_reached and not run.given.check_mode
    # The plan announces these joins. By the time of the summary, they are over.
    past = [] if run.given.check_mode or planned.refusals else plan_notes.list_join_notes(planned.steps)
    silence = plan_notes.describe_silent_hosts(site)
    left_out = (*silence, *planned.restore_notes, *past)
    said_elsewhere = " ".join([planned.warning, *(refusal.why for refusal in planned.refusals)])
    restored = predict_site(planned.steps, site) if _only_restores(goal, planned) and run.given.check_mode else site
    # The many steps of a move stand above the summary.
    omits_steps = goal.kind == "move" or goal.asks_gate
    return PlanDigest(
        standing=_format_present_state(run, is_a_result and bool(goal.done)),
        standing_meanwhile=_format_state_during_step(goal, planned),
        alarm=move_wording.warn_of_equal_sites(goal, site, planned)
        or plan_notes.warn_before_first_backup(goal, planned),
        warning=planned.warning,
        loss="" if planned.refusals else plan_notes.warn_of_unsaved_recovery(goal, planned, site),
        data_loss=_describe_data_loss(goal, restored) if goal.traits.is_failover else "",
        data_age=_describe_unasked_age(goal, planned, site),
        unneeded=_list_unneeded_acceptances(goal, planned, site),
        accepted_loss=_describe_accepted_loss(run, restored) if _only_restores(goal, planned) else "",
        steps=[] if omits_steps else plan_wording.format_numbered_steps(planned, site) or ["Nothing to do."],
        notes=[note for note in planned.notes if note not in left_out],
        restore_notes=[note for note in planned.restore_notes if note.rstrip(".") not in said_elsewhere],
        ending=(answer or _format_goal_result(goal, site)) if is_a_result and is_about_clients else [],
        is_reached=is_reached,
        following=[] if is_reached else _suggest_after_check_mode(run, planned),
        lost_hosts=_list_lost_hosts(run) if is_about_clients else [],
        silence=silence,
        goes_on=bool(planned.steps) and not planned.refusals,
    )


def _format_present_state(run: ObservedRun, has_finished: bool) -> list[str]:
    """Return the state that the run leaves if it ends now."""
    if run.goal.kind == "prepare":
        return [describe_guest(host) for host in list_guests(run.site)]
    if run.goal.kind == "status":
        active = format_active_cluster(run.site, run.log, run.given.store, list_reported_endpoints(run.reports))
        return [*active, *list_failover_authors(run.site, run.log)]
    # People who have just done the work need not read who decided on it.
    log = EventLog(None) if has_finished else run.log
    return format_active_cluster(run.site, log, run.given.store) if run.goal.traits.is_about_clients else []


def _list_lost_hosts(run: ObservedRun) -> list[str]:
    """Return the hosts of each production of which no node responds."""
    site = run.site
    lost = {node for known in site.accepted() if known.cluster not in site.clusters for node in known.members}
    members = {node for cluster in site.clusters.values() for node in cluster.members}
    return sorted(run.find_node_host(node) or node for node in lost - members)


def _format_state_during_step(goal: Goal, planned: Plan) -> list[str]:
    """Return the state that the run leaves if it ends during its next step, if that step changes it."""
    step = planned.steps[0].kind if planned.steps else None
    if goal.kind == "open" and step in (LIFT_ISOLATION, REDIRECT):
        return [f"Some clients may reach {goal.host} already. Their redirection is not complete."]
    if goal.kind == "prepare" and step in (JOIN_AS_GUEST, REMOVE):
        return [f"{goal.host} may be a member of production, and count towards the quorum."]
    return []


# -- what clients lose -------------------------------------------------------------------------------------------------


def _only_restores(goal: Goal, planned: Plan) -> bool:
    return goal.kind == "fail_over" and not planned.refusals


def _describe_data_loss(goal: Goal, site: Site) -> str:
    """Return which backup a recovery has, how old that is, and how much newer data is known."""
    recovery = site.cluster_on(goal.host)
    if not recovery or not recovery.restored:
        return ""
    origin = site.find_origin_backup(recovery)
    sentences = [f"Data loss: all that was written after {describe_origin_backup(recovery, site)}"]
    named_times = list_named_times(read_given_up_time(goal, recovery, site), site)
    if age := measure_data_age(origin, named_times, site):
        sentences.append(f"That backup {describe_age(origin, age, site)}")
    if gaps := [measure_backup_gap(origin, backup) for backup in list_newer_backups(recovery, site)]:
        sentences.append(f"Against the newest known backup, it lacks {format_gap(max(gaps))}")
    if recovery.chosen:
        sentences.append(f"It was chosen as {recovery.chosen}")
    return f"{'. '.join(sentences)}."


def _describe_unasked_age(goal: Goal, planned: Plan, site: Site) -> str:
    """Return the age of the data where it can be far beyond the target: without a time, or with ``before:``."""
    has_work = bool(goal.done or planned.steps) and not planned.refusals
    if not goal.traits.is_failover or not has_work or goal.choice.content or site.disaster_at is not None:
        return ""
    site = predict_site(planned.steps, site) if goal.only_checks else site
    recovery = site.cluster_on(goal.host)
    # A question of the gate has the age, too.
    if not recovery or not recovery.restored or find_data_loss(goal, goal.host, recovery, site):
        return ""
    origin = site.find_origin_backup(recovery)
    age = measure_data_age(origin, (), site)
    return f"The data of the backup {describe_age(origin, age, site)}." if age else ""


def _describe_accepted_loss(run: ObservedRun, site: Site) -> str:
    """Return the question of the gate that this run has answered in advance, and who has done that."""
    recovery = site.cluster_on(run.goal.host)
    if not recovery or not recovery.restored:
        return ""
    question = check_data_loss(run.goal, run.goal.host, recovery, site)
    if not question or not question.is_accepted(run.goal.accept):
        return ""
    person = format_person(run.given.accepted_by)
    who = f"by {person}" if person else "in this command"
    accepted = f"THIS LOSS IS ACCEPTED {who}: {question.why}."
    return accepted if serves_clients(recovery, site) else f"{accepted} Redirecting clients makes it final."


# -- the result --------------------------------------------------------------------------------------------------------


def _format_goal_result(goal: Goal, site: Site) -> list[str]:
    cluster = _find_goal_recovery(goal, site)
    if goal.kind == "abort":
        return [f"{goal.host or 'The site'} has no recovery now, and no host that responds has a rehearsal."]
    if not cluster:
        return []
    if goal.kind == "expand":
        size = "1 node" if len(cluster.up) == 1 else f"{len(cluster.up)} nodes"
        return [f"The cluster has {size}: {format_host_names(cluster.up, site)}."]
    if goal.kind == "open":
        return [_describe_data_and_backups(cluster, site), *_warn_of_replaced_hosts(cluster, site)]
    proof = " Its canary keys work." if cluster.keys_proved else ""
    return [f"Restored on {goal.host}.{proof}" if cluster.stage is Stage.RESTORED else "Nothing to restore."]


def _find_goal_recovery(goal: Goal, site: Site) -> Cluster | None:
    """Return the recovery that a goal is about."""
    if goal.traits.is_failover:
        return site.cluster_on(goal.host)
    return find_current_recovery(site) if goal.kind == "expand" and not goal.peer else None


def _describe_data_and_backups(cluster: Cluster, site: Site) -> str:
    restored = f"It lacks writes since {describe_origin_backup(cluster, site)}."
    if newer := [backup.name for backup in list_newer_backups(cluster, site) if backup.name]:
        restored += f" Some are in backup {newer[-1]}."
    sentences = [restored if cluster.restored else "", "Backups run." if cluster.makes_backups else ""]
    return " ".join(filter(None, sentences)) or "Nothing was restored."


def _warn_of_replaced_hosts(cluster: Cluster, site: Site) -> list[str]:
    """Return the warning about the hosts of all productions that a recovery has replaced."""
    members: set[str] = set()
    for replaced in site.accepted() if site.is_production(cluster) else ():
        members |= replaced.members - site.nodes_without(replaced.cluster) - cluster.members
    return [f"Keep {format_host_names(members, site)} switched off."] if members else []


# -- the next command --------------------------------------------------------------------------------------------------


def _list_unneeded_acceptances(goal: Goal, planned: Plan, site: Site) -> list[str]:
    """Return what a finished restore has accepted, and the redirection of clients does without."""
    if not goal.traits.is_failover or planned.steps or planned.refusals:
        return []

    def plan_redirection(*accepted: str) -> tuple[object, ...]:
        redirection = build_plan(goal._replace(kind="open", accepted_by_person=True, accept=frozenset(accepted)), site)
        return redirection.steps, redirection.refusals

    needed = set(goal.accept)
    with_all = plan_redirection(*needed)
    for token in sorted(goal.accept):
        if plan_redirection(*needed - {token}) == with_all:
            needed.remove(token)
    return sorted(goal.accept - needed)


def _suggest_after_check_mode(run: ObservedRun, planned: Plan) -> list[str]:
    """Return the command that serves clients, if a failover was checked while production is down."""
    goal = run.goal
    is_possible = goal.traits.is_failover and run.given.check_mode and not planned.refusals
    if not is_possible or goal.start_over or production_works(run.site):
        return []
    serve = Remedy(RemedyAction.OPEN, goal.host).text
    return [f"Next: make sure that the old production is off, then restore and redirect clients: {serve}"]


def takes_next_step_of_site(goal: Goal, site: Site, planned: Plan) -> bool:
    """Return whether a summary ends with the unfinished work of the site. Some answers have their own way on."""
    cluster = _find_goal_recovery(goal, site)
    if planned.steps or planned.refusals:
        finishes_failover = goal.kind == "open" and not goal.start_over
        return goal.kind == "expand" or (finishes_failover and cluster is not None and serves_clients(cluster, site))
    if goal.kind == "move":
        return site.move is not None or (bool(goal.done) and not find_move_sides(goal, site).leaving)
    if not cluster or move_wording.format_run_result(goal, site, planned):
        return goal.kind == "abort"
    if goal.kind == "fail_over":
        return not (omits_noted_choice(goal, cluster) and warn_of_newer_data(goal, site))
    return cluster.stage is Stage.ACCEPTED or not planned.warning
