# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects and merges the summary fields supplied by a run's tasks and plans. No side effects."""

from __future__ import annotations

import typing as t

from .._common.summary_fields import BAD, CAUTION, Entry, SummaryFields, list_commands
from .run_notes import RunNotes, ShownMessage

#: Fields that describe the current state. Only the latest source of each is kept.
_STATE_FIELDS = ("clients", "data_loss", "backups")


def merge_reported_fields(run: RunNotes, is_summarised: bool = False) -> SummaryFields:
    """Return the fields of all tasks and plans. The latest result comes first, because it covers the whole run.

    :param is_summarised: whether the tasks' fields describe why the run has failed
    """
    messages = run.list_messages()
    later = [message.fields for message in messages if message.plans_before == len(run.plans)]
    has_later_result = any(fields.result for fields in later)
    earlier = [
        _select_lasting_fields(run, message, has_later_result)
        for message in messages
        if message.plans_before < len(run.plans)
    ]
    if run.has_failed and not is_summarised:
        earlier = list(map(_drop_optimistic_steps, earlier))
        later = list(map(_drop_optimistic_steps, later))
    merged = _merge_sources([*earlier, _build_plan_fields(run), *later, _select_outlook_fields(run)])
    if run.has_failed:
        # A lasting note reports completed work, such as a saved backup, which a later failure does not undo.
        lasting_notes = [note for message in messages if message.is_lasting for note in message.fields.note]
        return merged._replace(plan=(), note=lasting_notes)
    has_reached_goal = bool(merged.result) and not run.check
    return merged._replace(plan=() if has_reached_goal else merged.plan, note=_drop_announced(run, merged.note))


def find_plan_result(run: RunNotes) -> t.Sequence[Entry]:
    """Return the result of the last plan that has one. With several hosts, the last plan may have been refused."""
    if run.has_failed:
        return ()
    return _find_last(planned.fields.result for _host, planned in run.plans)


def _merge_sources(sources: t.Sequence[SummaryFields]) -> SummaryFields:
    merged = SummaryFields()
    results = SummaryFields()
    for source in sources:
        merged = merged.extended(source)
        if source.result:
            results = SummaryFields(source.result).extended(results)._replace(severity=source.severity)
    state: dict[str, t.Any] = {name: _find_last(getattr(source, name) for source in sources) for name in _STATE_FIELDS}
    return merged._replace(result=results.result, severity=results.severity, **state)


def _find_last(candidates: t.Iterable[t.Sequence[Entry]]) -> t.Sequence[Entry]:
    """Return the last list of entries that is not empty."""
    return next(filter(None, reversed(list(candidates))), ())


def _select_lasting_fields(run: RunNotes, message: ShownMessage, has_later_result: bool) -> SummaryFields:
    """Return the parts of a message that still apply, given that it was shown before the last plan."""
    fields = message.fields
    if message.is_lasting:
        return fields
    if run.has_failed or find_plan_result(run):
        return SummaryFields(error=fields.error, warning=fields.warning, report=fields.report)
    return fields._replace(result=()) if has_later_result else fields


def _drop_optimistic_steps(fields: SummaryFields) -> SummaryFields:
    """Remove next steps that assume success, because they would be misleading after a failure."""
    return fields if fields.severity in (BAD, CAUTION) else fields._replace(next=())


def _select_outlook_fields(run: RunNotes) -> SummaryFields:
    """Return the state of the site. A job without a plan reports it only if the site needs attention."""
    outlook = run.outlook
    state = SummaryFields(clients=outlook.clients, error=outlook.error, warning=outlook.warning)
    if run.plans:
        return state
    needs_attention = outlook.next or outlook.error or outlook.warning
    return state if needs_attention else SummaryFields()


def _build_plan_fields(run: RunNotes) -> SummaryFields:
    last = run.last_plan
    fields = last.fields.extended(
        SummaryFields(
            error=[last.alarm] if run.has_failed else [],
            warning=[last.accepted_loss, *last.warning],
            plan=_list_planned_steps(run),
            note=_list_plan_notes(run),
        )
    )
    if run.is_in_a_step and last.standing_meanwhile:
        fields = fields._replace(clients=last.standing_meanwhile)
    is_for_approvers = run.is_in_workflow and not run.has_failed
    if is_for_approvers and last.data_loss and not fields.data_loss:
        fields = fields._replace(data_loss=[last.data_loss])
    return fields._replace(result=find_plan_result(run))


def _list_planned_steps(run: RunNotes) -> list[str]:
    """Return one entry for each host, with the steps of its first plan."""
    first: dict[str, str] = {}
    for host, planned in run.plans:
        first.setdefault(host, "\n".join(planned.steps))
    return list(first.values())


def _list_plan_notes(run: RunNotes) -> list[Entry]:
    # The restore of an earlier backup may have failed, so only the last one counts.
    restore_notes = _find_last(planned.restore_notes for _host, planned in run.plans)
    if find_plan_result(run) and not run.check:
        missing_data = restore_notes[1:]
        return [*missing_data, *run.last_plan.notes]
    notes = list(restore_notes)
    for _host, planned in run.plans:
        notes += planned.notes
    return notes


def _drop_announced(run: RunNotes, notes: t.Iterable[Entry]) -> list[Entry]:
    """Remove notes that were printed before the first step, unless they contain a command that still has to be run."""
    return [note for note in notes if note not in run.announced or list_commands([note])]
