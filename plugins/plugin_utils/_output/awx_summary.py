# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds an AWX job's summary, and the artefacts used by its details page, notifications and later steps.

No side effects.
"""

from __future__ import annotations

import json
import re
import typing as t
from dataclasses import replace

from ...module_utils._base.output.playbook_commands import build_rerun, format_person
from ...module_utils._base.problems import Way
from .._common import awx_launch
from .._common.entry_wording import Clause, word_entry
from .._common.summary_fields import Entry, SummaryFields, list_commands, list_entries
from .failure_fields import merge_host_failures
from .fix_steps import move_fixes_to_steps
from .line_wrapping import wrap_messages
from .reported_fields import merge_reported_fields
from .run_notes import RunNotes
from .summary import RunSummary, build_run_summary
from .summary_layout import lay_out_fields, list_lines
from .unreachable_hosts import add_unreachable_hosts

#: Returns a text with its secrets masked
Mask = t.Callable[[str], str]

#: Artefacts for the report of a workflow. Each stays until a later step sets it again.
_FAILURE = "__dsm_failure"
_DATA_LOSS = "__dsm_data_loss"
_ACCEPTED_LOSS = "__dsm_accepted_loss"
#: The first character of what begins a Jinja template
_TEMPLATE_BRACE = re.compile(r"\{(?=[{%#])")
_LAUNCH_AGAIN = Way("to continue with the same survey answers", build_rerun())


class _FailedJob(t.NamedTuple):
    """The failure of the job that stopped a workflow, and how that job was launched."""

    fields: SummaryFields
    #: The attributes of :class:`RunNotes` that determine what a command in these fields launches
    invocation: t.Mapping[str, t.Any]

    @classmethod
    def from_run(cls, run: RunNotes, fields: SummaryFields) -> _FailedJob:
        names = ("playbook", "template", "check", "dr_node", "unneeded")
        return cls(fields, {**{name: getattr(run, name) for name in names}, "extra_vars": run.awx_job.shown})

    @classmethod
    def from_artefact(cls, text: str) -> _FailedJob:
        data = json.loads(text)
        return cls(SummaryFields.from_result(data["fields"]), data["invocation"])

    def as_artefact(self, mask: Mask) -> str:
        """Return JSON text, because Ansible would change the type of a value such as "007" in a structure."""
        return json.dumps(_mask_values({"fields": self.fields.as_result(), "invocation": self.invocation}, mask))

    def adopt(self, report: RunNotes) -> RunNotes:
        """Return the report's run as if it were this job, so that a rerun repeats this job and not the report."""
        of_workflow = {name: report.extra_vars.get(name) for name in ("awx_workflow_job_name", awx_launch.PRESET)}
        run = replace(report, **self.invocation)
        return replace(run, extra_vars={**run.extra_vars, **of_workflow})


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


def build_job_artefacts(run: RunNotes, failed: t.Collection[str], summary: RunSummary, mask: Mask) -> dict[str, str]:
    """Return a job's artefacts, with secrets masked.

    Later jobs receive them as extra variables, so they must not contain templates.
    """
    run = replace(run, has_failed=bool(failed))
    failure = _select_failure_fields(run, summary.fields)
    steps = [block for block in summary.blocks if block.has_command or block.field in ("next", "override")]
    texts = {
        "kmsops_verdict": _choose_verdict(run, summary.fields),
        "kmsops_summary": "\n".join(summary.lines),
        "kmsops_next_step": "\n".join(list_lines(steps or lay_out_fields(summary.run, failure))),
        **_build_workflow_artefacts(run),
    }
    artefacts: dict[str, str] = _mask_values(texts, mask)
    if run.awx_job.stops_workflow and failure.error:
        artefacts[_FAILURE] = _FailedJob.from_run(run, failure).as_artefact(mask)
    return {name: _TEMPLATE_BRACE.sub("{ ", text) for name, text in artefacts.items()}


def _mask_values(data: t.Any, mask: Mask) -> t.Any:
    """Mask the secrets in each text. Once a secret is encoded as JSON, it may no longer be recognised."""
    if isinstance(data, t.Mapping):
        return {key: _mask_values(value, mask) for key, value in data.items()}
    if isinstance(data, (list, tuple)):
        return [_mask_values(value, mask) for value in data]
    return mask(data) if isinstance(data, str) else data


def _is_workflow_report(run: RunNotes) -> bool:
    return run.playbook == "report_failover" and bool(run.awx_job.workflow) and bool(_find_workflow_ending(run).result)


def _find_workflow_ending(run: RunNotes) -> SummaryFields:
    """Return the first message that has a result, which is where report_failover states the workflow's outcome."""
    return next((message.fields for message in run.list_messages() if message.fields.result), SummaryFields())


def _select_failure_fields(run: RunNotes, fields: SummaryFields) -> SummaryFields:
    if not run.has_failed or _is_workflow_report(run):
        return SummaryFields()
    # A job that stops for a manual step gives the reason and its code in the result.
    errors = fields.error or fields.result[:1]
    return SummaryFields(error=errors, warning=fields.warning, next=fields.next, override=fields.override)


def _choose_verdict(run: RunNotes, fields: SummaryFields) -> str:
    """Return the outcome on one line."""
    if run.has_failed and run.extra_vars.get("__dsm_asks_gate"):
        return "The data loss check stopped the workflow."
    sentences = [_read_first_line(fields.result)]
    if _is_workflow_report(run) and fields.clients:
        sentences.append(f"Clients: {_read_first_line(fields.clients)}")
    elif run.check and not run.has_failed and run.last_plan.data_loss:
        sentences.append(f"Data loss: {run.last_plan.data_loss}")
    return " ".join(line.strip() for line in wrap_messages(run, map(Clause, sentences), run.columns))


def _read_first_line(entries: t.Sequence[Entry]) -> str:
    return word_entry(entries[0])[0].text.partition("\n")[0]


def _build_workflow_artefacts(run: RunNotes) -> dict[str, str]:
    """Return the subject of the report's mail, or the data loss that a step passes to the report.

    A planned backup is omitted, because a different one may be restored.
    """
    workflow = run.awx_job.workflow
    if not workflow:
        return {}
    if _is_workflow_report(run):
        outcome = "incomplete" if run.has_failed else "complete"
        return {"kmsops_subject": f"{run.awx_job.prefix}{workflow.operation} {outcome}"}
    artefacts = {}
    is_only_planned = run.check and run.last_plan.goes_on
    if run.playbook == "fail_over" and not is_only_planned:
        artefacts[_DATA_LOSS] = run.last_plan.data_loss
        # Once clients are served, the data loss check has nothing left to confirm.
        if not run.extra_vars.get("dsm_open_service"):
            artefacts[_ACCEPTED_LOSS] = run.last_plan.accepted_loss
    return artefacts


def _build_workflow_report(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return a workflow's outcome. The next steps come from the failed job, if any, and otherwise from the status."""
    ending = _find_workflow_ending(run)
    status = merge_reported_fields(run)
    repeats_ending = _read_first_line(ending.result)
    errors = [error for error in merge_host_failures(run, failed).problems if error.message != repeats_ending]
    fields = ending._replace(next=()).extended(
        SummaryFields(
            clients=status.clients,
            data_loss=_read_artefact(run, _DATA_LOSS),
            error=[*errors, *status.error],
            warning=[*status.warning, *_read_artefact(run, _ACCEPTED_LOSS)],
            note=[_describe_launcher(run)],
        )
    )
    fields = move_fixes_to_steps(add_unreachable_hosts(run, failed, fields))
    if run.extra_vars.get(_FAILURE):
        job = _FailedJob.from_artefact(run.extra_vars[_FAILURE])
        fields = job.fields.extended(fields)
        fields = fields._replace(warning=[entry for entry in fields.warning if entry not in fields.error])
        run = job.adopt(run)
    else:
        fields = fields.extended(SummaryFields(next=run.outlook.next))
    commands = list_commands([*fields.error, *fields.next])
    if failed and not any(awx_launch.launches_workflow(run.awx_job, command) for command in commands):
        fields = fields.extended(SummaryFields(next=[_LAUNCH_AGAIN]))
    return RunSummary(fields, lay_out_fields(run, fields), run)


def _describe_launcher(run: RunNotes) -> str:
    """Return who launched the workflow. The name in its survey is not verified."""
    user = format_person(run.extra_vars.get("awx_user_name"))
    named = format_person(run.extra_vars.get("dsm_accepted_by") or run.extra_vars.get("dsm_attested_by"))
    launch = f"AWX user {user} launched this workflow." if user else "This workflow was not launched by an AWX user."
    if not named:
        return f"{launch} Its survey contains no name."
    return f"{launch} The name in its survey is {named.removesuffix('.')}."


def _read_artefact(run: RunNotes, name: str) -> tuple[str, ...]:
    return list_entries(run.extra_vars.get(name))
