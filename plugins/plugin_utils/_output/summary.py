# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the summary of a playbook run from its outcome, its failures and its tasks' fields. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.playbook_commands import MASK
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import Problem, Way
from .._common.entry_wording import format_fields, word_entry
from .._common.pasteable_commands import format_pasteable_command
from .._common.summary_fields import BAD, CAUTION, GOOD, LABELS, Entry, SummaryFields, list_commands, list_entry_ways
from . import failure_fields
from .fix_steps import move_fixes_to_steps, shorten_obstacles
from .next_steps import add_next_steps, add_step_after_role, choose_step_after_interruption, list_back_out_steps
from .reported_fields import find_plan_result, merge_reported_fields
from .run_notes import RunNotes
from .summary_layout import TABLE_ROWS, Block, lay_out_fields, list_lines
from .unreachable_hosts import add_unreachable_hosts, advise_checking_controller

_MASKED_WORDS = (
    f"Ansible prints {MASK} in place of each vault value. Complete any command that contains it before you run it. "
    "If it hides ordinary words, encrypt only the secrets, individually, with ansible-vault encrypt_string."
)


class RunSummary(t.NamedTuple):
    """The content of a summary, and its printed form."""

    fields: SummaryFields
    blocks: list[Block]
    #: The run as the commands were adapted to it
    run: RunNotes

    @property
    def lines(self) -> list[str]:
        return list_lines(self.blocks)

    def as_dict(self) -> dict[str, t.Any]:
        """Return each field's entries as data, with their first sentence and with their ways as they are printed."""
        fields = {name: [_serialise_entry(self.run, entry) for entry in getattr(self.fields, name)] for name in LABELS}
        return {**fields, "severity": self.fields.severity}


def build_run_summary(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return the summary of a finished run.

    :param failed: the hosts on which the run has failed
    """
    run = replace(failure_fields.explain_closed_vault(run, failed), has_failed=bool(failed))
    run = _drop_disproved_alarm(run, failed)
    is_summarised = failure_fields.is_summarised(run, failed)
    reported = merge_reported_fields(run, is_summarised)
    fields = _state_outcome(run, failed, reported, is_summarised)
    failure = failure_fields.merge_host_failures(run, failed)
    fields = fields.extended(failure_fields.build_failure_fields(failure))
    fields = reported._replace(result=(), next=()).extended(fields).extended(reported._replace(table=(), severity=""))
    fields = fields.extended(SummaryFields(note=run.describe_copies(), report=run.pages))
    fields = _drop_repetitions(fields)
    lost_hosts = run.last_plan.lost_hosts if find_plan_result(run) else ()
    fields = add_unreachable_hosts(run, failed, fields, lost_hosts)
    fields = move_fixes_to_steps(fields, failure.overridden)
    fields = advise_checking_controller(run, add_next_steps(run, fields, is_summarised))
    fields = shorten_obstacles(fields, run.inaccessible)
    if any(MASK in text for text in format_fields(fields)):
        fields = fields.extended(SummaryFields(warning=[_MASKED_WORDS]))
    return RunSummary(fields, lay_out_fields(run, fields), run)


def build_role_summary(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return the summary of a role in a user's playbook. ``run.playbook`` is the role's name."""
    summary = build_run_summary(run, failed)
    fields = add_step_after_role(summary.run, summary.fields)
    return RunSummary(fields, lay_out_fields(summary.run, fields), summary.run)


def format_run_summary(run: RunNotes, failed: t.Collection[str]) -> list[str]:
    """Return the lines of the summary."""
    return build_run_summary(run, failed).lines


def list_summarised_entries(run: RunNotes, failed: t.Collection[str], summary: RunSummary) -> set[Entry]:
    """Return the entries and problems that a summary covers. Text is listed line by line."""
    entries = [entry for name in LABELS if name != "table" for entry in getattr(summary.fields, name)]
    covered: set[Entry] = {*entries, *"\n".join(summary.fields.table).splitlines()[:TABLE_ROWS]}
    for entry in entries:
        covered.update(entry.splitlines() if isinstance(entry, str) else ())
    covered.update(merge_reported_fields(run).error)
    for host in failed:
        covered.update(run.failures[host].problems if host in run.failures else ())
    return covered


def is_waiting_for_operator(run: RunNotes, failed: t.Collection[str], summary: RunSummary) -> bool:
    """Return whether a run has stopped as planned, so that the operator can carry out a manual step."""
    return failure_fields.is_summarised(run, failed) and summary.fields.severity == CAUTION


def format_changed_tasks(run: RunNotes) -> list[str]:
    """Return a line for each group of hosts that were changed by the same tasks."""
    verb = "Would change" if run.check else "Changed"
    by_tasks = group_by_key(("; ".join(dict.fromkeys(names)), host) for host, names in run.changes.items())
    return [f"{verb} on {', '.join(hosts)}: {tasks}" for tasks, hosts in by_tasks.items()]


def format_interruption(run: RunNotes, task: str) -> list[str]:
    """Return the lines to print after Ctrl-C."""
    alarm = run.last_plan.alarm
    reported = merge_reported_fields(run)
    fields = SummaryFields(
        result=[f"INTERRUPTED. {run.playbook} stopped at: {task}"],
        clients=reported.clients,
        error=[alarm] if alarm else [],
        warning=reported.warning,
        next=[] if list_commands([alarm]) else [choose_step_after_interruption(run), *list_back_out_steps(run)],
    )
    return list_lines(lay_out_fields(run, move_fixes_to_steps(fields)))


def format_late_start(run: RunNotes) -> list[str]:
    """Return the lines that refuse ``--start-at-task``."""
    fields = SummaryFields(
        result=[f"REFUSED. {_describe_no_changes(run)}"],
        error=[Problem("TAGS_LEAVE_NOTHING", "--start-at-task would skip the checks and the plan")],
        next=["Rerun without that option. The run will resume where the last one stopped."],
    )
    return list_lines(lay_out_fields(run, fields))


def _drop_disproved_alarm(run: RunNotes, failed: t.Collection[str]) -> RunNotes:
    """Remove the last plan's alarm if it applies to none of the run's problems."""
    codes = {problem.code for problem in failure_fields.merge_host_failures(run, failed).problems}
    if not codes or not codes.issubset(run.last_plan.alarm_exceptions):
        return run
    *earlier, (host, last) = run.plans
    return replace(run, plans=[*earlier, (host, last._replace(alarm=""))])


def _state_outcome(
    run: RunNotes, failed: t.Collection[str], reported: SummaryFields, is_summarised: bool
) -> SummaryFields:
    """Return the first entry of the result, and its severity."""
    name = run.template or run.playbook
    is_unchanged = run.check or not run.touched
    if is_summarised and reported.result:
        return SummaryFields(reported.result[:1], severity=reported.severity or BAD)
    if failed:
        outcome = "REFUSED" if failure_fields.is_refused(run, failed) else "FAILED"
        effect = _describe_no_changes(run) if is_unchanged else f"{name} did not finish."
        return SummaryFields([f"{outcome}. {effect}"], severity=BAD)
    severity = reported.severity or GOOD
    if run.check:
        return SummaryFields([f"CHECK MODE. {_describe_no_changes(run)}"], severity=severity)
    if reported.result:
        return SummaryFields(reported.result[:1], severity=severity)
    effect = _describe_no_changes(run) if is_unchanged else f"{name} succeeded."
    return SummaryFields([f"OK. {effect}"], severity=severity)


def _drop_repetitions(fields: SummaryFields) -> SummaryFields:
    """Remove duplicate entries, keeping each one only in the most serious field. The outcome is always kept."""
    outcome, *details = fields.result
    findings = {*fields.error, *fields.warning}
    return fields._replace(
        result=[outcome, *(entry for entry in details if entry not in findings)],
        warning=[entry for entry in fields.warning if entry not in fields.error],
        note=[entry for entry in fields.note if entry not in findings],
    )


def _describe_no_changes(run: RunNotes) -> str:
    exception = " except to the canary value" if run.check and run.wrote_canary else ""
    return f"{run.template or run.playbook} made no changes{exception}."


def _serialise_entry(run: RunNotes, entry: Entry) -> dict[str, t.Any]:
    is_finding = isinstance(entry, Problem) and bool(entry.severity)
    ways = [] if is_finding else list_entry_ways([entry])
    own = entry.as_dict() if isinstance(entry, Problem) else {}
    return {**own, "text": word_entry(entry)[0].text, "ways": [_serialise_way(run, way) for way in ways]}


def _serialise_way(run: RunNotes, way: Way) -> dict[str, t.Any]:
    steps = [*way.first, *(step for fix in list_entry_ways(way.blocked) for step in fix.first)]
    clauses = [
        {**clause._asdict(), "command": format_pasteable_command(run, clause.command) if clause.command else ""}
        for clause in word_entry(way)
    ]
    return {
        "when": way.condition.when.name if way.condition else "",
        "hosts": way.condition.hosts if way.condition else (),
        "manual_steps": [{**step.as_dict(), "action": step.action.name, "text": step.text} for step in steps],
        "clauses": clauses,
    }
