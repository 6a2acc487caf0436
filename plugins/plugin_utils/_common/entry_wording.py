# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns problems and ways into sentences and commands. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.manual_steps import Action, ManualStep
from ...module_utils._base.output.playbook_commands import AnsibleCommand
from ...module_utils._base.problems import Problem, Way, capitalise
from .summary_fields import LABELS, Entry, SummaryFields
from .terminal import format_terminal_text

_PREVIEWS = {
    "fail_over": "call Fortanix support or preview a failover",
    "fail_back": "preview the failback",
    "prepare_dr_node": "preview its wipe and preparation as a DR node, and repeat the command without --check",
}
#: A preview changes nothing, so these steps wait until the operator has seen it.
_AFTER_PREVIEW = (Action.KEEP_OFF, Action.POWER_OFF)


class Clause(t.NamedTuple):
    """A piece of text, and the commands that are printed after it."""

    text: str
    command: AnsibleCommand | None = None
    shell: tuple[str, ...] = ()


def word_entry(entry: Entry) -> list[Clause]:
    """Return the sentences and commands of an entry."""
    if isinstance(entry, str):
        return [Clause(entry)]
    if isinstance(entry, Problem):
        return [Clause(format_cause(entry)), *word_fix(entry)]
    return [clause for step in word_steps(entry) for clause in step]


def format_cause(problem: Problem) -> str:
    """Return a problem without its fix. A finding of the assessment is a sentence, and any other has its code."""
    if problem.severity or not problem.code:
        return problem.message
    return f"{problem.code}: {problem.message.rstrip('.')}."


def word_fix(problem: Problem) -> list[Clause]:
    """Return a problem's labelled fix. The assessment selects the ways of its own findings for ``Next`` instead."""
    if problem.severity or not problem.ways:
        return []
    first, *others = [clause for way in problem.ways for clause in word_entry(way)]
    return [first._replace(text=f"Fix: {first.text}"), *others]


def word_steps(way: Way) -> list[list[Clause]]:
    """Return the steps of a way. Conditional steps are combined into one, so that the condition covers all of them."""
    clauses = _list_clauses(way)
    if not way.condition:
        steps = [[_finish(clause)] for clause in clauses]
        if way.loss:
            steps[0].insert(0, Clause(way.loss))
        return steps
    opening = way.condition.text
    if way.loss:
        return [list(map(_finish, [Clause(f"{opening}, do the following. {way.loss}"), *clauses]))]
    introductions = [f"{opening},", *["then"] * len(clauses)]
    return [
        [
            _finish(clause._replace(text=f"{introduction} {_lower_first(clause.text)}"))
            for introduction, clause in zip(introductions, clauses, strict=False)
        ]
    ]


def format_entry(entry: Entry) -> str:
    """Return an entry as plain text, for readers who see no summary."""
    lines = []
    for clause in word_entry(entry):
        text = " ".join(filter(None, [clause.text, clause.command and clause.command.line]))
        lines += [re.sub(":$", ".", text) if clause.command else text, *clause.shell]
    return format_terminal_text(lines)


def format_label(field: str) -> str:
    """Return a field's label in progress output. Results, plans and notes are printed without one."""
    return "" if field in ("result", "plan", "note", "table") else f"{LABELS[field]}: "


def format_fields(fields: SummaryFields, has_labels: bool = True) -> list[str]:
    """Return all entries as plain text."""
    lines: list[str] = []
    for field in LABELS:
        label = format_label(field) if has_labels else ""
        lines += [label + format_entry(entry) for entry in getattr(fields, field)]
    return lines


def _list_clauses(way: Way) -> list[Clause]:
    """Return the instructions for ``way``, in order."""
    clauses = [_word_step(step) for step in way.first if not way.preview or step.action not in _AFTER_PREVIEW]
    for blocker in way.blocked:
        cause = f"resolve {blocker.code}: {blocker.message.rstrip('.')}."
        # The fix shares a step with its cause, because it is how the operator resolves it.
        first, *others = [clause for fix in blocker.ways for clause in _list_clauses(fix)] or [Clause("")]
        clauses += [first._replace(text=f"{cause} {capitalise(first.text)}".rstrip()), *others]
    if way.preview:
        clauses.append(Clause(_PREVIEWS[way.preview.playbook], way.preview))
    elif way.text or way.command or way.shell:
        clauses.append(Clause(way.text or "run this command", way.command, way.shell))
    return clauses


def _word_step(step: ManualStep) -> Clause:
    labelled = [f"{line}  # {host}" for line, host in zip(step.shell, step.hosts, strict=False)]
    return Clause(step.text, step.command, tuple(labelled))


def _finish(clause: Clause) -> Clause:
    """Capitalise a clause, and end it with a colon before its commands or otherwise with a full stop."""
    text = capitalise(clause.text)
    if clause.command or clause.shell:
        return clause._replace(text=f"{text.rstrip('.:')}:")
    is_complete = "\n" in text or text.endswith((".", "?"))
    return clause._replace(text=text if is_complete else f"{text}.")


def _lower_first(text: str) -> str:
    """Return an instruction for use in the middle of a sentence. Acronyms keep their capital letters."""
    return text if text[:2].isupper() else text[:1].lower() + text[1:]
