# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the next steps based on a run's outcome. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import (
    build_back_out_command,
    build_command,
    build_prepare_command,
    build_rehearse_command,
    build_rerun,
)
from ...module_utils._base.problems import Way
from .._common import awx_launch
from .._common.pasteable_commands import format_pasteable_command
from .._common.summary_fields import Entry, SummaryFields, list_commands
from .run_notes import RunNotes

#: The steps after a first-day playbook that has changed something
_AFTER_PLAYBOOK = {
    "test_dr_node": (Way("prepare the DR node, if you have not done so yet", build_prepare_command()),),
    "prepare_dr_node": (
        Way("take a backup now that the node has left", build_command("ship_backups", dsm_backup_now="true")),
        Way("rehearse with that backup", build_rehearse_command()),
    ),
}
_RERUN_AFTER_FIX = Way("fix the error, then rerun. The run will resume where it stopped", build_rerun())
_RERUN_ROLE = Way("fix the error, then rerun", build_rerun())
_CHECK_STATUS = Way("check the site's state and its outstanding work", build_command("cluster_status"))
#: The roles that list the site's outstanding work themselves
_REPORTING_ROLES = ("cluster_status", "readiness")
_STARTED_OVER = Way("rerun without dsm_start_over, which would wipe the newly restored cluster", build_rerun())
_BACK_OUT_UNOBSERVED = Way(
    "if an earlier run has left the DR node in production, you can remove it instead", build_back_out_command()
)


def add_next_steps(run: RunNotes, fields: SummaryFields, is_summarised: bool) -> SummaryFields:
    """Add the site's steps and the follow-up steps for this run. After a failure, its fixes stay first.

    :param is_summarised: whether the tasks' fields describe the failure and say how to continue
    """
    site_steps = [] if run.plans else list(run.outlook.next)
    if not run.has_failed:
        steps = [*site_steps, *fields.next, *_list_steps_after_success(run)]
        return fields._replace(next=list(dict.fromkeys(steps)))

    offers_rerun = any(command.is_rerun for command in list_commands([*fields.error, *fields.next]))
    if offers_rerun:
        site_steps = [step for step in site_steps if not _only_repeats_run(run, step)]
    steps = [*fields.next, *site_steps, *_list_steps_after_failure(run, is_summarised or offers_rerun)]
    if run.awx_job.stops_workflow and not _launches_a_workflow(run, [*fields.error, *steps]):
        steps.append(Way("after fixing the error", build_rerun()))
    if back_out := list_back_out_steps(run):
        # Operators paste the first command that they see, which must not be the one that abandons their work.
        has_a_way_forward = any(command.playbook for command in list_commands([*fields.error, *steps]))
        steps += back_out if has_a_way_forward else [_RERUN_AFTER_FIX, *back_out]
    return fields._replace(next=list(dict.fromkeys(steps)))


def add_step_after_role(run: RunNotes, fields: SummaryFields) -> SummaryFields:
    """Add a step to the summary of a role if it has none. Most roles do not observe the whole site."""
    if run.has_failed:
        has_command = bool(list_commands([*fields.error, *fields.next]))
        return fields if has_command else fields._replace(next=[*fields.next, _RERUN_ROLE])
    if fields.next or run.playbook in _REPORTING_ROLES:
        return fields
    if run.check and fields.plan:
        return fields._replace(next=["To carry out the plan, rerun without check mode."])
    has_prepared = run.playbook == "dr_node" and bool(run.changes)
    return fields._replace(next=_AFTER_PLAYBOOK["prepare_dr_node"] if has_prepared else [_CHECK_STATUS])


def choose_step_after_interruption(run: RunNotes) -> Entry:
    """Return the instructions for continuing after Ctrl-C."""
    return _STARTED_OVER if run.has_started_over else "Rerun the same command. It will resume where it stopped."


def list_back_out_steps(run: RunNotes) -> t.Sequence[Entry]:
    """Return the alternative to finishing a preparation that has stopped, if its DR node may be in production."""
    if run.is_in_a_step and run.last_plan.back_out_meanwhile:
        return run.last_plan.back_out_meanwhile
    has_stopped_unobserved = run.playbook == "prepare_dr_node" and not run.plans and run.has_begun_store_setup
    return [_BACK_OUT_UNOBSERVED] if has_stopped_unobserved else run.last_plan.back_out


def _list_steps_after_success(run: RunNotes) -> t.Sequence[Entry]:
    if run.is_in_workflow:
        return ()
    following = next((planned.following for _host, planned in reversed(run.plans) if planned.following), ())
    has_changed = bool(run.changes) and not run.check
    if has_changed and not following and run.playbook in _AFTER_PLAYBOOK:
        return _AFTER_PLAYBOOK[run.playbook]
    return following


def _list_steps_after_failure(run: RunNotes, has_own_rerun: bool) -> list[Entry]:
    steps: list[Entry] = []
    if run.has_started_over:
        steps.append(_STARTED_OVER)
    elif run.is_in_a_step and not has_own_rerun and not list_commands([run.last_plan.alarm]):
        steps += run.outlook.next
        steps.append(_RERUN_AFTER_FIX)
    if not run.is_in_workflow:
        steps += run.last_plan.after_failure
    return steps


def _only_repeats_run(run: RunNotes, step: Entry) -> bool:
    """Return whether a step does nothing but recommend the command of this run."""
    if not isinstance(step, Way) or not step.command or step.first or step.blocked:
        return False
    return format_pasteable_command(run, step.command) == format_pasteable_command(run, build_rerun())


def _launches_a_workflow(run: RunNotes, entries: t.Iterable[Entry]) -> bool:
    return any(awx_launch.launches_workflow(run.awx_job, command) for command in list_commands(entries))
