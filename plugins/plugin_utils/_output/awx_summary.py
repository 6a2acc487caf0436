# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds an AWX job's summary, and the artefacts used by its details page, notifications and later steps.

No side effects.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ...module_utils._base.output.awx_launch import LAUNCH_WORKFLOW
from ...module_utils._base.output.entry_wording import Clause, word_entry
from ...module_utils._base.output.line_wrapping import wrap_messages
from ...module_utils._base.output.playbook_commands import build_rerun, format_person
from ...module_utils._base.output.run_notes import RunNotes
from ...module_utils._base.output.summary_fields import Entry, SummaryFields, list_entries
from ...module_utils._base.problems import Way
from .failure_fields import merge_host_failures
from .fix_steps import move_fixes_to_steps
from .reported_fields import merge_reported_fields
from .summary import RunSummary, build_run_summary
from .summary_layout import Block, lay_out_fields, list_lines, read_blocks, sort_blocks
from .unreachable_hosts import add_unreachable_hosts

#: Artefacts for the report of a workflow. Each stays until a later step sets it again.
_FAILURE = "__dsm_failure"
_DATA_LOSS = "__dsm_data_loss"
_ACCEPTED_LOSS = "__dsm_accepted_loss"
#: The first character of what begins a Jinja template
_TEMPLATE_BRACE = re.compile(r"\{(?=[{%#])")
_LAUNCH_AGAIN = Way("to continue with the same survey answers", build_rerun())


def add_awx_names(given: t.Mapping[str, t.Any]) -> t.Mapping[str, t.Any]:
    """Add ``awx_`` aliases to a run's extra variables.

    Automation Platform may supply job details only with the ``tower_`` prefix.
    """
    if "tower_job_template_name" not in given:
        return given
    return {**{re.sub("^tower_", "awx_", name): value for name, value in given.items()}, **given}


def build_job_summary(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return the summary of a job. The summary of a report job covers its whole workflow."""
    run = replace(run, has_failed=bool(failed))
    if _is_workflow_report(run):
        return _build_workflow_report(run, failed)
    summary = build_run_summary(run, failed)
    if run.awx_job.workflow and run.last_plan.data_loss and not failed:
        fields = summary.fields.extended(SummaryFields(note=[_describe_launcher(run)]))
        return RunSummary(fields, lay_out_fields(summary.run, fields), summary.run)
    return summary


def build_job_artefacts(run: RunNotes, failed: t.Collection[str], summary: RunSummary) -> dict[str, str]:
    """Return a job's artefacts. Later jobs receive them as extra variables, so they must not contain templates."""
    run = replace(run, has_failed=bool(failed))
    failure = _select_failure_blocks(run, summary)
    steps = [block for block in summary.blocks if block.has_command or block.field in ("next", "override")]
    artefacts = {
        "kmsops_verdict": _choose_verdict(run, summary.fields),
        "kmsops_summary": "\n".join(summary.lines),
        "kmsops_next_step": "\n".join(list_lines(steps or failure)),
    }
    if run.awx_job.workflow:
        artefacts.update(_build_report_artefacts(run, failure))
    return {name: _TEMPLATE_BRACE.sub("{ ", text) for name, text in artefacts.items()}


def _is_workflow_report(run: RunNotes) -> bool:
    return run.playbook == "report_failover" and bool(run.awx_job.workflow) and bool(_find_workflow_ending(run).result)


def _find_workflow_ending(run: RunNotes) -> SummaryFields:
    """Return the first message that has a result, which is where report_failover states the workflow's outcome."""
    return next((message.fields for message in run.list_messages() if message.fields.result), SummaryFields())


def _select_failure_blocks(run: RunNotes, summary: RunSummary) -> list[Block]:
    if not run.has_failed or _is_workflow_report(run):
        return []
    blocks = [block for block in summary.blocks if block.field in ("error", "warning", "next", "override")]
    if summary.fields.error:
        return blocks
    # A job that stops for a manual step gives the reason and its code in the result.
    return [*lay_out_fields(run, SummaryFields(error=summary.fields.result[:1])), *blocks]


def _choose_verdict(run: RunNotes, fields: SummaryFields) -> str:
    """Return the outcome on one line."""
    if run.has_failed and run.typed.get("__dsm_asks_gate"):
        return "The data loss check stopped the workflow."
    sentences = [_read_first_line(fields.result)]
    if _is_workflow_report(run) and fields.clients:
        sentences.append(f"Clients: {_read_first_line(fields.clients)}")
    elif run.check and not run.has_failed and run.last_plan.data_loss:
        sentences.append(f"Data loss: {run.last_plan.data_loss}")
    return " ".join(line.strip() for line in wrap_messages(run, map(Clause, sentences), run.columns))


def _read_first_line(entries: t.Sequence[Entry]) -> str:
    return word_entry(entries[0])[0].text.partition("\n")[0]


def _build_report_artefacts(run: RunNotes, failure: t.Sequence[Block]) -> dict[str, str]:
    """Return the artefacts that a step passes to the report.

    A planned backup is omitted, because a different one may be restored.
    """
    artefacts = {}
    if failure and not run.awx_job.may_fail:
        artefacts[_FAILURE] = "\n".join(list_lines(failure))
    is_only_planned = run.check and run.last_plan.goes_on
    if run.playbook == "fail_over" and not is_only_planned:
        artefacts[_DATA_LOSS] = run.last_plan.data_loss
        # Once clients are served, the data loss check has nothing left to confirm.
        if not run.typed.get("dsm_open_service"):
            artefacts[_ACCEPTED_LOSS] = run.last_plan.accepted_loss
    return artefacts


def _build_workflow_report(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return a workflow's outcome. The next steps come from the failed job, if any, and otherwise from the status."""
    ending = _find_workflow_ending(run)
    status = merge_reported_fields(run)
    failure = "\n".join(_read_artefact(run, _FAILURE))
    of_failed_job = read_blocks(failure.splitlines())
    steps = [] if failure else list(run.outlook.next)
    planned_steps = list_lines(lay_out_fields(run, SummaryFields(next=steps)))
    if failed and LAUNCH_WORKFLOW not in "\n".join([failure, *planned_steps]):
        steps.append(_LAUNCH_AGAIN)
    repeats_ending = _read_first_line(ending.result)
    errors = [error for error in merge_host_failures(run, failed).problems if error.message != repeats_ending]
    fields = ending._replace(next=()).extended(
        SummaryFields(
            clients=status.clients,
            data_loss=_read_artefact(run, _DATA_LOSS),
            error=[*errors, *status.error],
            warning=[*status.warning, *_read_artefact(run, _ACCEPTED_LOSS)],
            note=[_describe_launcher(run)],
            next=steps,
        )
    )
    fields = move_fixes_to_steps(add_unreachable_hosts(run, failed, fields))
    # An invalid variable fails the report in the same way as it failed the job.
    own_blocks = [block for block in lay_out_fields(run, fields) if block not in of_failed_job]
    return RunSummary(fields, sort_blocks([*of_failed_job, *own_blocks]), run)


def _describe_launcher(run: RunNotes) -> str:
    """Return who launched the workflow. The name in its survey is not verified."""
    user = format_person(run.typed.get("awx_user_name"))
    named = format_person(run.typed.get("dsm_accepted_by") or run.typed.get("dsm_attested_by"))
    launch = f"AWX user {user} launched this workflow." if user else "This workflow was not launched by an AWX user."
    if not named:
        return f"{launch} Its survey contains no name."
    return f"{launch} The name in its survey is {named.removesuffix('.')}."


def _read_artefact(run: RunNotes, name: str) -> tuple[str, ...]:
    return list_entries(run.typed.get(name))
