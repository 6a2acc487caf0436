# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Prints the summary of a role that a user's playbook has called."""

from __future__ import annotations

from ....module_utils._base.problems import Problem
from ..._action import call_notes, call_registry
from ..._action.call_notes import CallNotes
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.observation_cache import ObservationCache, ObservationWindow
from ..._common.failures import Failure, read_failure
from ..._common.summary_fields import SummaryFields
from ..._output import stdout_owner, summarizer, summary
from ..._output.run_notes import RunNotes
from ..._output.summary_layout import format_role_banner
from ..._output.task_results import TaskMessage
from ..._plan.plan_digest import PlanDigest

#: Ansible gives the result of a failed module only to a rescue, and a rescue would change what the caller sees.
_SHOWN_ABOVE = Failure((Problem("", "The failed task above gives the reason."),))


def show_role_summary(task: JobTask) -> JobResult:
    """Print nothing if the outcome is unknown, as it is if a module has failed and the caller has a rescue for it."""
    notes = call_notes.read_notes(task.host)
    # Ansible removes a failed host from the play before it runs the role's ``always`` section.
    has_left_play = notes.was_in_play and task.host not in task.remaining_hosts
    has_failed = has_left_play or call_registry.read_call(task.host).is_withdrawn
    has_outcome = has_failed or notes.has_finished or task.is_preview
    if notes.role and has_outcome and not _is_covered_by_other_host(task, notes):
        run = _replay_notes(task, notes, has_failed)
        stdout_owner.print_message(f"\n{format_role_banner(notes.role, task.host)}")
        stdout_owner.print_summary(summary.build_role_summary(run, [task.host] if has_failed else []))
    return JobResult()


def _is_covered_by_other_host(task: JobTask, notes: CallNotes) -> bool:
    if notes.failure or notes.has_finished:
        return False
    others = map(call_notes.read_notes, call_registry.select_calling_hosts(task.host, task.play_hosts))
    return any(other.covers_batch and other.role == notes.role for other in others)


def _replay_notes(task: JobTask, notes: CallNotes, has_failed: bool) -> RunNotes:
    """Return what the summary callback would have collected during the call."""
    run = summarizer.read_role_invocation(notes.role, task.definition.get_play(), task.host)
    run.check = task.is_preview
    for source, report in notes.reports:
        if source == call_notes.PLAN:
            run.note_plan(task.host, PlanDigest.from_result(report))
        elif source == call_notes.OUTLOOK:
            run.outlook = SummaryFields.from_result(report)
        else:
            message = TaskMessage.from_result(report)
            run.note_message(source, task.host, message.fields, message.is_lasting)
    run.pages = notes.pages
    # The notes omit the results of modules, so the summary must not say that nothing has changed.
    run.touched = True
    run.changes = {task.host: notes.done} if notes.done else {}
    run.wrote_canary = run.check and _has_written_canary(notes)
    run.created = not run.check and "create" in (*notes.done, call_registry.read_call(task.host).step)
    if has_failed:
        _note_failure(task, notes, run)
    return run


def _note_failure(task: JobTask, notes: CallNotes, run: RunNotes) -> None:
    run.failures[task.host] = read_failure(notes.failure) if notes.failure else _SHOWN_ABOVE
    if notes.is_failure_summarised:
        run.summarised.add(task.host)
    if run.failures[task.host].is_refusal and not notes.done:
        run.is_in_a_step = False
    if run.created and not run.has_started_over and task.setting("dsm_start_over"):
        # The playbook sets it. As with a file of variables, a rerun has to cancel it, or it would wipe the new cluster.
        run.from_files["dsm_start_over"] = True


def _has_written_canary(notes: CallNotes) -> bool:
    canaries = ObservationCache().collect_reports(ObservationWindow(results=notes.began))["canary"]
    return any(result["wrote"] and result.get("writing") for result in canaries.values())
