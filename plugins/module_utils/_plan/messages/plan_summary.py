# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a plan gives to the summary of its run. A disaster that has ended well gets a result and one command. Pure."""

from __future__ import annotations

from ..._base.output.playbook_commands import command
from ..._base.output.run_notes import Planned
from ..client_gate import list_newer_backups
from ..execution.run_facts import Run
from ..facts.goal_facts import sides
from ..facts.replica_count import ENOUGH
from ..facts.site_facts import current_recovery, list_guests, production_works
from ..plan_types import Goal, Plan
from ..site import Cluster, Site, Stage
from ..steps.host_steps import LIFT_ISOLATION
from ..steps.member_steps import JOIN_AS_GUEST, REMOVE
from ..steps.service_steps import REDIRECT
from . import move_wording, plan_notes, plan_wording
from .active_cluster import data_of, describe_guest, hosts_of, standing, who_failed_over
from .remedies import Action, Remedy

#: The goals of a disaster or a move
_ABOUT_CLIENTS = frozenset({"fail_over", "open", "expand", "abort", "declare", "move"})
_WHAT_IS_LEFT = f"Next: see what is left until production is protected again: {command('report_readiness')}"


def for_the_summary(run: Run, planned: Plan, answer: list[str]) -> Planned:
    """Return what the summary keeps of a plan.

    :param answer: see :func:`move_wording.answer`
    """
    goal = run.goal
    site = run.site
    is_reached = not planned.steps and not planned.refusals
    is_about_clients = goal.kind in _ABOUT_CLIENTS
    is_a_result = is_reached and not run.given.check_mode
    # The plan announces these joins. By the time of the summary, they are over.
    past = [] if run.given.check_mode or planned.refusals else plan_notes.about_joins(planned.steps)
    left_out = (*plan_notes.about_silent_hosts(site), *planned.restore_notes, *past)
    return Planned(
        standing=_standing(run),
        standing_meanwhile=_standing_meanwhile(goal, planned),
        alarm=move_wording.alarm(goal, site, planned) or plan_notes.before_first_backup(goal, planned),
        warning=planned.warning,
        loss="" if planned.refusals else plan_notes.is_not_saved(goal, planned, site),
        # The many steps of a move stand above the summary.
        steps=[] if goal.kind == "move" else plan_wording.numbered(planned, site) or ["Nothing to do."],
        notes=[note for note in planned.notes if note not in left_out],
        restore_notes=list(planned.restore_notes),
        ending=(answer or _ending(goal, site)) if is_a_result and is_about_clients else [],
        following=_following(goal, site, planned, bool(answer)) if is_reached else _after_a_check(run, planned),
        goes_on=bool(planned.steps) and not planned.refusals,
    )


def _standing(run: Run) -> list[str]:
    """Return the state that the run leaves if it ends now."""
    if run.goal.kind == "prepare":
        return [describe_guest(host) for host in list_guests(run.site)]
    if run.goal.kind == "status":
        return [*standing(run.site, run.log, run.given.store), *who_failed_over(run.site, run.log)]
    return standing(run.site, run.log, run.given.store) if run.goal.kind in _ABOUT_CLIENTS else []


def _standing_meanwhile(goal: Goal, planned: Plan) -> list[str]:
    """Return the state that the run leaves if it ends during its next step, if that step changes it."""
    step = planned.steps[0].kind if planned.steps else None
    if goal.kind == "open" and step in (LIFT_ISOLATION, REDIRECT):
        return [f"Some clients may reach {goal.host} already. Their redirection is not complete."]
    if goal.kind == "prepare" and step in (JOIN_AS_GUEST, REMOVE):
        return [f"{goal.host} may be a member of production, and count towards the quorum."]
    return []


# -- the result --------------------------------------------------------------------------------------------------------


def _ending(goal: Goal, site: Site) -> list[str]:
    cluster = _cluster_of(goal, site)
    if goal.kind == "abort":
        return [f"{goal.host or 'The site'} has no recovery now, and no host that responds has a rehearsal."]
    if not cluster:
        return []
    if goal.kind == "expand":
        return [f"The cluster has {len(cluster.up)} nodes: {hosts_of(cluster.up, site)}."]
    if goal.kind == "open":
        return [_data(cluster, site), *_keep_off(cluster, site)]
    return [f"The restore on {goal.host} is complete."] if cluster.stage is Stage.RESTORED else ["Nothing to restore."]


def _cluster_of(goal: Goal, site: Site) -> Cluster | None:
    """Return the recovery that a goal is about."""
    if goal.is_failover:
        return site.cluster_on(goal.host)
    return current_recovery(site) if goal.kind == "expand" and not goal.peer else None


def _data(cluster: Cluster, site: Site) -> str:
    restored = f"It began with {data_of(cluster, site)}. It lacks later writes."
    if newer := [backup.name for backup in list_newer_backups(cluster, site) if backup.name]:
        restored += f" Some are in backup {newer[-1]}."
    sentences = [restored if cluster.restored else "", "Backups run." if cluster.makes_backups else ""]
    return " ".join(filter(None, sentences)) or "Nothing was restored."


def _keep_off(cluster: Cluster, site: Site) -> list[str]:
    """Return the warning about the hosts of all productions that a recovery has replaced."""
    members: set[str] = set()
    for replaced in site.accepted() if site.is_production(cluster) else ():
        members |= replaced.members - site.nodes_without(replaced.cluster) - cluster.members
    return [f"Keep {hosts_of(members, site)} switched off."] if members else []


# -- the next command --------------------------------------------------------------------------------------------------


def _after_a_check(run: Run, planned: Plan) -> list[str]:
    """Return the command that serves clients, if a failover was checked while production is down."""
    goal = run.goal
    is_possible = goal.is_failover and run.given.check_mode and not planned.refusals
    if not is_possible or goal.start_over or production_works(run.site):
        return []
    serve = Remedy(Action.OPEN, goal.host).text
    return [f"Next: make sure that the old production is off, then restore and redirect clients: {serve}"]


def _following(goal: Goal, site: Site, planned: Plan, has_answer: bool) -> list[str]:
    """Return the next command, unless the answer has it."""
    if has_answer:
        has_arrived = goal.kind == "move" and bool(goal.done) and not sides(goal, site).leaving
        return [_WHAT_IS_LEFT] if has_arrived else []
    if goal.kind == "abort":
        return [f"Next: see whether the node has to be prepared again: {command('cluster_status')}"]
    cluster = _cluster_of(goal, site)
    if not cluster:
        return []
    if cluster.stage is not Stage.ACCEPTED:
        # These runs warn of an unaccepted recovery, and their warning has the command.
        is_said = goal.kind in ("open", "expand") and bool(planned.warning)
        return [] if is_said else [_to_open(goal, cluster, site)]
    if len(cluster.up) < ENOUGH and goal.is_failover and _can_grow(site):
        return [f"Next: add nodes, because the service stops if one fails: {Remedy(Action.EXPAND).text}"]
    return [_WHAT_IS_LEFT]


def _can_grow(site: Site) -> bool:
    """Return whether a host responds that has no cluster, or only that of a rehearsal."""
    clusters = [site.cluster_on(host) for host in site.nodes]
    return any(cluster is None or cluster.stage is Stage.REHEARSAL for cluster in clusters)


def _to_open(goal: Goal, recovery: Cluster, site: Site) -> str:
    host = goal.host if goal.is_failover else recovery.restored_on
    if host not in site.nodes:
        return f"Next: find out which cluster and which node to go on with: {command('cluster_status')}"
    redirect = Remedy(Action.OPEN, host).text
    if not production_works(site):
        return f"Next: make sure that the old production is off, then redirect clients: {redirect}"
    if recovery.backup_was_chosen:
        return (
            f"Next: to go back to this backup, switch the old production off, then redirect clients: {redirect}. "
            f"If this recovery is not needed, call it off: {Remedy(Action.ABORT, host).text}"
        )
    return (
        f"Next: production works. If this recovery is not needed, call it off: {Remedy(Action.ABORT, host).text}. Only "
        f"if clients cannot use production, or its data is corrupt, switch the old production off, then: {redirect}"
    )
