# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the next steps based on a run's outcome. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.output import awx_launch
from ...module_utils._base.output.command_lines import AnsibleCommand, split_at_commands
from ...module_utils._base.output.pasteable_commands import format_pasteable_command
from ...module_utils._base.output.playbook_commands import (
    THIS_RUN,
    format_back_out_command,
    format_command,
    format_prepare_command,
    format_rehearse_command,
)
from ...module_utils._base.output.run_notes import RunNotes
from ...module_utils._base.output.summary_fields import SummaryFields

#: The step after a first-day playbook that has changed something
_AFTER_PLAYBOOK = {
    "test_dr_node": f"Prepare the DR node, if you have not done so yet: {format_prepare_command()}",
    "prepare_dr_node": (
        f"Rehearse with this backup now, and again after the first scheduled backup: {format_rehearse_command()}"
    ),
}
_RERUN = format_command(THIS_RUN)
_RERUN_AFTER_FIX = f"Fix the error, then rerun. The run will resume where it stopped: {_RERUN}"
_STARTED_OVER = f"Rerun without dsm_start_over, which would wipe the newly restored cluster: {_RERUN}"
_BACK_OUT_UNOBSERVED = (
    f"If an earlier run has left the DR node in production, you can remove it instead: {format_back_out_command()}"
)
#: A code and its fix, on one line of an error or of a step that resolves a blocker
_CODE_AND_FIX = re.compile(r"(?P<problem>\b(?P<code>[A-Z][A-Z_]+)(?::|, which blocks) .*?)\.? Fix: (?P<fix>.+)")


def add_next_steps(run: RunNotes, fields: SummaryFields, has_own_rerun: bool) -> SummaryFields:
    """Add the next steps to the fields.

    The site's own steps come first, and the follow-up steps for this run come last.

    :param has_own_rerun: whether the failure already says how to rerun
    """
    site_steps = [] if run.plans else [step for step in run.outlook.next if step not in fields.next]
    if run.has_failed and any(command.playbook == THIS_RUN for command in _list_commands(fields.next)):
        site_steps = [step for step in site_steps if not _only_repeats_run(run, step)]
    later_steps = _list_steps_after_failure(run, has_own_rerun) if run.has_failed else _list_steps_after_success(run)
    findings = "\n".join([*fields.error, *fields.warning])
    steps = [step for step in (*site_steps, *fields.next, *later_steps) if step not in findings]
    if run.awx_job.stops_workflow and not _launches_a_workflow(run, [*fields.error, *steps]):
        steps.append(f"After fixing the error: {_RERUN}")
    if run.has_failed and (back_out := list_back_out_steps(run)):
        # Operators paste the first command that they see, which must not be the one that abandons their work.
        has_a_way_forward = any(not command.ad_hoc for command in _list_commands([*fields.error, *steps]))
        steps += back_out if has_a_way_forward else [_RERUN_AFTER_FIX, *back_out]
    return fields._replace(next=[_shorten_repeated_fixes(step, fields.error) for step in dict.fromkeys(steps)])


def choose_step_after_interruption(run: RunNotes) -> str:
    """Return the instructions for continuing after Ctrl-C."""
    return _STARTED_OVER if run.has_started_over else "Rerun the same command. It will resume where it stopped."


def list_back_out_steps(run: RunNotes) -> t.Sequence[str]:
    """Return the alternative to finishing a preparation that has stopped, if its DR node may be in production."""
    if run.is_in_a_step and run.last_plan.back_out_meanwhile:
        return run.last_plan.back_out_meanwhile
    has_stopped_unobserved = run.playbook == "prepare_dr_node" and not run.plans and run.has_begun_store_setup
    return [_BACK_OUT_UNOBSERVED] if has_stopped_unobserved else run.last_plan.back_out


def _list_steps_after_success(run: RunNotes) -> t.Sequence[str]:
    if run.is_in_workflow:
        return ()
    following = next((planned.following for _host, planned in reversed(run.plans) if planned.following), ())
    has_changed = bool(run.changes) and not run.check
    if has_changed and not following and run.playbook in _AFTER_PLAYBOOK:
        return [_AFTER_PLAYBOOK[run.playbook]]
    return following


def _list_steps_after_failure(run: RunNotes, has_own_rerun: bool) -> list[str]:
    steps: list[str] = []
    if run.has_started_over:
        steps.append(_STARTED_OVER)
    elif run.is_in_a_step and not has_own_rerun and not _list_commands([run.last_plan.alarm]):
        steps += run.outlook.next
        steps.append(_RERUN_AFTER_FIX)
    if not run.is_in_workflow:
        steps += run.last_plan.after_failure
    return steps


def _shorten_repeated_fixes(step: str, errors: t.Sequence[str]) -> str:
    """Replace each fix that an error or an earlier line of the step spells out with a reference to its code."""
    codes = {found["fix"].lower(): found["code"] for found in _CODE_AND_FIX.finditer("\n".join(errors))}

    def shorten(found: t.Match[str]) -> str:
        fix = found["fix"].lower()
        if fix in codes:
            return f"{found['problem']} (see the fix for {codes[fix]} above)."
        codes[fix] = found["code"]
        return found[0]

    return _CODE_AND_FIX.sub(shorten, step)


def _only_repeats_run(run: RunNotes, step: str) -> bool:
    """Return whether a step is a single sentence that recommends the command of this run."""
    commands = [format_pasteable_command(run, command) for command in _list_commands([step, _RERUN])]
    is_one_sentence = "\n" not in step and ". " not in step
    return is_one_sentence and commands[:-1] == commands[-1:]


def _list_commands(texts: t.Iterable[str]) -> list[AnsibleCommand]:
    pieces = split_at_commands("\n".join(texts))
    return [piece for piece in pieces if isinstance(piece, AnsibleCommand)]


def _launches_a_workflow(run: RunNotes, texts: t.Iterable[str]) -> bool:
    launches = [format_pasteable_command(run, command) for command in _list_commands(texts)]
    return any(launch.startswith(awx_launch.LAUNCH_WORKFLOW) for launch in launches)
