# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the part of a run's summary that comes from its plan. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import build_back_out_command
from ....module_utils._base.problems import Way
from ....module_utils._cluster.event_log import EventLog
from ..._common.summary_fields import Entry, SummaryFields
from ..execution.run_facts import ObservedRun
from ..facts.back_out_facts import find_guest
from ..facts.backup_choice import should_decrypt
from ..facts.disaster_time import find_reported_disaster_time
from ..facts.site_facts import list_guests, serves_clients
from ..notes import plan_notes
from ..notes.data_loss import describe_existing_restore, describe_newer_data, describe_selection
from ..observe.host_reports import list_reported_endpoints
from ..plan_digest import PlanDigest
from ..plan_types import Goal, Plan
from ..planner import build_plan, predict_site
from ..rules.loss_wording import describe_unread_places
from ..rules.newer_data import warn_of_newer_data
from ..site import Cluster, Site, Stage
from ..steps.host_steps import LIFT_ISOLATION
from ..steps.member_steps import JOIN_AS_GUEST, REMOVE
from ..steps.recovery_steps import RESTORE
from ..steps.service_steps import REDIRECT
from . import failover_loss, move_wording, plan_wording
from .active_cluster import build_standing_fields, describe_guest, list_failover_authors
from .goal_results import build_goal_result

_ABOUT_GUESTS = ("prepare", "back_out")


def build_plan_summary(run: ObservedRun, planned: Plan, answer: list[str]) -> PlanDigest:
    """Return a plan's contribution to the summary.

    :param answer: see :func:`move_wording.format_run_result`
    """
    goal = run.goal
    site = run.site
    is_reached = not planned.steps and not planned.refusals
    loss = _FailoverLoss(run, planned)
    state = _build_state_fields(run, planned)
    outcome = _build_outcome_fields(run, planned) if answer or is_reached else SummaryFields()
    silence = plan_notes.describe_silent_hosts(site)
    # The plan announces these joins before they start. They have finished by the time of the summary.
    finished_joins = [] if run.given.check_mode or planned.refusals else plan_notes.list_join_notes(planned.steps)
    omitted_notes = (*silence, *planned.restore_notes, *finished_joins, *loss.list_covered_notes())
    # A move has too many steps for the summary, so they are printed before it.
    omits_steps = goal.kind == "move" or goal.asks_gate
    backup_alarm = plan_notes.warn_before_first_backup(goal, planned)
    digest = PlanDigest(
        fields=outcome.extended(state)._replace(data_loss=loss.list_entries()),
        standing_meanwhile=_format_state_during_step(goal, planned, site),
        alarm=move_wording.warn_of_equal_sites(goal, site, planned) or backup_alarm,
        alarm_exceptions=plan_notes.AFTER_FIRST_BACKUP if backup_alarm else (),
        warning=[*loss.warn_of_redirection(), *planned.warning],
        data_loss=loss.describe_in_full(),
        unneeded=_list_unneeded_acceptances(goal, planned, site),
        accepted_loss=loss.describe_acceptance(),
        steps=[] if omits_steps else plan_wording.format_numbered_steps(planned, site) or ["Nothing to do."],
        notes=[note for note in planned.notes if note not in omitted_notes],
        restore_notes=loss.list_restore_notes(),
        lost_hosts=_list_lost_hosts(run) if goal.traits.is_about_clients else [],
        silence=silence,
        back_out=_offer_back_out(goal) if _is_in_production(goal.host, site) else [],
        back_out_meanwhile=_offer_back_out(goal) if planned.steps and planned.steps[0].kind is JOIN_AS_GUEST else [],
        goes_on=bool(planned.steps) and not planned.refusals,
    )
    return _promote_offers(digest) if planned.refusals else digest


def _promote_offers(digest: PlanDigest) -> PlanDigest:
    """Turn the notes that offer a command into warnings. A refused run reports its notes only as text."""
    offers = [note for note in (*digest.restore_notes, *digest.notes) if not isinstance(note, str)]
    return digest._replace(
        warning=[*digest.warning, *offers],
        restore_notes=[note for note in digest.restore_notes if note not in offers],
        notes=[note for note in digest.notes if note not in offers],
    )


def _is_in_production(host: str, site: Site) -> bool:
    """Return whether a host is a guest of production, or is on its way in."""
    return bool(find_guest(host, site)) or (host in site.nodes and site.nodes[host].join_is_running)


def _offer_back_out(goal: Goal) -> list[Way]:
    """Return the alternative to finishing a preparation."""
    if goal.kind != "prepare":
        return []
    return [Way(f"to abandon the preparation instead, remove and wipe {goal.host}", build_back_out_command(goal.host))]


def _build_outcome_fields(run: ObservedRun, planned: Plan) -> SummaryFields:
    """Return the result of a reached goal, or the preview of a move."""
    goal = run.goal
    if planned.refusals:
        return SummaryFields()
    if goal.kind == "move" and run.given.check_mode:
        return move_wording.build_run_result(goal, run.site, planned)
    has_finished = not planned.steps and not run.given.check_mode
    # The playbook save_former_production reports its own result.
    if not has_finished or goal.kind == "save_former":
        return SummaryFields()
    fields = move_wording.build_run_result(goal, run.site, planned)
    return fields if fields.result else build_goal_result(goal, run.site)


def _build_state_fields(run: ObservedRun, planned: Plan) -> SummaryFields:
    """Return the state in which the run would leave the site if it ended now."""
    goal = run.goal
    site = run.site
    if goal.kind == "status":
        fields = build_standing_fields(site, run.log, run.given.store, list_reported_endpoints(run.reports))
        return fields.extended(SummaryFields(clients=list_failover_authors(site, run.log)))

    has_finished = not planned.steps and not planned.refusals and not run.given.check_mode
    fields = SummaryFields()
    if goal.kind in _ABOUT_GUESTS:
        fields = SummaryFields(warning=[*map(describe_guest, list_guests(site)), *_warn_of_unwiped_host(goal, site)])
    elif goal.traits.is_about_clients:
        # An operator who has just done the work does not need to be told who approved it.
        log = EventLog(None) if has_finished and goal.done else run.log
        cluster = site.cluster_on(goal.host)
        is_in_result = goal.kind == "fail_over" and has_finished
        fields = build_standing_fields(site, log, run.given.store, reported=cluster if is_in_result else None)
    # The next step changes the membership that these warnings describe. If it fails, the site is observed again.
    is_about_to_change = bool(planned.steps) and not planned.refusals and not run.given.check_mode
    return fields._replace(warning=()) if is_about_to_change else fields


def _warn_of_unwiped_host(goal: Goal, site: Site) -> list[str]:
    """Return a warning if a back-out has removed a host that it cannot reach."""
    if goal.kind != "back_out" or goal.host in site.nodes or not goal.did(REMOVE):
        return []
    return [f"{goal.host} has left production, but has not been wiped. Repeat the back-out when it responds."]


def _list_lost_hosts(run: ObservedRun) -> list[str]:
    """Return the hosts of each current or former production cluster that is completely unreachable."""
    site = run.site
    lost: set[str] = set()
    for accepted in site.accepted():
        if accepted.cluster not in site.clusters:
            lost |= accepted.members
    for cluster in site.clusters.values():
        lost -= cluster.members
    return sorted(run.find_node_host(node) or node for node in lost)


def _format_state_during_step(goal: Goal, planned: Plan, site: Site) -> list[str]:
    """Return the state in which the run would leave the site if it ended during its next step."""
    step = planned.steps[0].kind if planned.steps else None
    if goal.kind == "open" and step in (LIFT_ISOLATION, REDIRECT):
        return [f"Some clients may already be using {goal.host}. The redirection is not complete."]
    if goal.kind in _ABOUT_GUESTS and step in (JOIN_AS_GUEST, REMOVE):
        return [f"{goal.host} may be a member of production and count towards its quorum."]
    if goal.kind in _ABOUT_GUESTS:
        return [describe_guest(host) for host in list_guests(site)]
    if goal.kind == "move" and site.move:
        return move_wording.describe_unfinished_move(site)
    return []


# -- data loss ---------------------------------------------------------------------------------------------------------


class _FailoverLoss:
    """Distributes the details of a failover's data loss across the summary's fields, so that each appears only once."""

    def __init__(self, run: ObservedRun, planned: Plan) -> None:
        self._run = run
        self._goal = run.goal
        self._planned = planned
        is_preview = run.given.check_mode and not planned.refusals and run.goal.traits.is_failover
        self._site = predict_site(planned.steps, run.site) if is_preview else run.site
        cluster = self._site.cluster_on(run.goal.host) if run.goal.traits.is_failover else None
        self._recovery: Cluster | None = cluster if cluster and cluster.restored else None

    def describe_in_full(self) -> str:
        """Return the full description of the data loss, for an AWX workflow's approvers and report."""
        if not self._recovery:
            return ""
        sentences = [
            *failover_loss.describe_lost_writes(self._recovery, self._site),
            *failover_loss.describe_backup_age(self._goal, self._recovery, self._site),
            *failover_loss.describe_newer_backups(self._recovery, self._site),
        ]
        return " ".join(sentences)

    def describe_acceptance(self) -> str:
        """Return the loss that a restore-only run has accepted in advance."""
        if not self._recovery or self._goal.kind != "fail_over" or self._planned.refusals:
            return ""
        return failover_loss.describe_accepted_loss(self._goal, self._recovery, self._site, self._run.given.accepted_by)

    def warn_of_redirection(self) -> list[str]:
        """Return the warning that follows an accepted loss, until clients have been redirected."""
        if not self._recovery or not self.describe_acceptance() or serves_clients(self._recovery, self._site):
            return []
        return ["Redirecting clients will make this loss final."]

    def list_entries(self) -> list[str]:
        """Return the Data loss field. It is empty if the plan is refused, because the refusal reports the loss."""
        if not self._recovery or self._planned.refusals:
            return []
        sentences = failover_loss.describe_lost_writes(self._recovery, self._site)
        if self._has_meaningful_age(self._recovery):
            sentences += failover_loss.describe_backup_age(self._goal, self._recovery, self._site)
        is_gap_in_warning = self._goal.kind == "fail_over" and bool(
            self.describe_acceptance() or warn_of_newer_data(self._goal, self._site)
        )
        if not is_gap_in_warning and not self._planned.restore_notes:
            sentences += failover_loss.describe_newer_backups(self._recovery, self._site)
        return [" ".join(sentences)]

    def list_covered_notes(self) -> list[str]:
        """Return the plan's notes that would repeat the Data loss field."""
        if not self._recovery or self._planned.refusals:
            return []
        return [describe_existing_restore(self._goal.host, self._recovery, self._site)]

    def list_restore_notes(self) -> list[Entry]:
        """Return the notes on the selected backup, omitting those that repeat a refusal or a field."""
        planned = self._planned
        notes = planned.restore_notes
        if self._recovery and self._run.given.check_mode and not planned.refusals:
            origin = self._site.find_origin_backup(self._recovery)
            # The first note only identifies the backup, unless it warns that decryption may fail.
            if should_decrypt(origin, self._site.nodes[self._goal.host]):
                notes = notes[1:]
        reported = self._list_reported_notes()
        return [note for note in notes if note not in reported]

    def _list_reported_notes(self) -> list[str]:
        """Return the notes whose facts the client gate already states in a refusal or a warning."""
        goal = self._goal
        planned = self._planned
        site = self._run.site
        restore = next((step for step in reversed(planned.steps) if step.kind is RESTORE), None)
        chosen = site.find_numbered_backup(restore.backup) if restore else None
        if not restore or not chosen:
            return []
        node = site.nodes[restore.host]
        if any(refusal.code == "NEWER_BACKUP" for refusal in planned.refusals):
            selection = [describe_selection(chosen, node)] if should_decrypt(chosen, node) else []
            return [*selection, *describe_newer_data(chosen, node, goal.choice, site)]
        is_warned = bool(
            site.unread and planned.warning and warn_of_newer_data(goal, predict_site(planned.steps, site))
        )
        return [f"{describe_unread_places(site)}."] if is_warned else []

    def _has_meaningful_age(self, recovery: Cluster) -> bool:
        """Return whether the backup's age indicates the data loss.

        Its current age is irrelevant once the failover is over.
        """
        is_over = recovery.stage is Stage.ACCEPTED and not self._goal.done and not self._planned.steps
        origin = self._site.find_origin_backup(recovery)
        return not is_over or find_reported_disaster_time(origin, self._site) is not None


# -- the next command --------------------------------------------------------------------------------------------------


def _list_unneeded_acceptances(goal: Goal, planned: Plan, site: Site) -> list[str]:
    """Return the overrides that were given for the restore but are not needed to redirect clients."""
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
