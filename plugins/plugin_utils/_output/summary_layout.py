# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lays out the fields of a summary: labels, hanging indents, numbered steps and commands. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.problems import Problem, Way
from .._common.entry_wording import Clause, format_cause, word_entry, word_fix, word_steps
from .._common.summary_fields import LABELS, Entry, SummaryFields
from .line_wrapping import LineWrapper, is_command_line, split_clause
from .run_notes import RunNotes

BANNER = "SUMMARY " + "*" * 71
#: The maximum number of table rows in a summary
TABLE_ROWS = 40
_INDENT = " " * len("Data loss: ")
#: Fields in which each entry gets its own label
_LABELLED_SEPARATELY = ("error", "warning")
#: Fields whose entries are numbered
_STEPS = ("next", "override")
#: The start of a line that its continuation lines are aligned after: a step number, a bullet or a short heading
_HANGING = re.compile(r" *(?:\d+\. |- )?")
_HEADING = re.compile(r"(?!Fix:)[A-Z][a-z]+: +")


class Block(t.NamedTuple):
    """The printed lines that belong to one label."""

    #: The name of the field in :class:`SummaryFields`
    field: str
    lines: list[str]

    @property
    def has_command(self) -> bool:
        return self.field != "table" and any(map(is_command_line, self.lines))


def lay_out_fields(run: RunNotes, fields: SummaryFields) -> list[Block]:
    """Return a block for each non-empty field, in print order."""
    wrapper = LineWrapper(run, run.columns)
    blocks = []
    for name in LABELS:
        entries = getattr(fields, name)
        if not entries:
            continue
        if name == "table":
            blocks.append(Block(name, _limit_rows(entries)))
        elif name in _LABELLED_SEPARATELY:
            blocks += [_lay_out_block(wrapper, name, [_word_group(group)]) for group in _group_by_code(entries)]
        elif name in _STEPS:
            blocks.append(_lay_out_block(wrapper, name, _list_steps(entries)))
        else:
            blocks.append(_lay_out_block(wrapper, name, list(map(word_entry, entries))))
    if blocks:
        blocks[-1].lines.extend(wrapper.wrap_omitted_options(_INDENT))
    return blocks


def format_role_banner(role: str, host: str) -> str:
    """Return the line above the summary of a role in a user's playbook."""
    return f"ROLE SUMMARY [{role} on {host}] ".ljust(len(BANNER), "*")


def list_lines(blocks: t.Iterable[Block]) -> list[str]:
    """Return the lines of all blocks."""
    return [line for block in blocks for line in block.lines]


def _group_by_code(entries: t.Iterable[Entry]) -> list[list[Entry]]:
    """Group the problems that have the same code. Any other entry is a group of its own."""
    groups: dict[Entry, list[Entry]] = {}
    for entry in entries:
        key = Problem(entry.code, "") if isinstance(entry, Problem) and entry.code else entry
        groups.setdefault(key, []).append(entry)
    return list(groups.values())


def _word_group(group: t.Sequence[Entry]) -> list[Clause]:
    """State a group's code once, then each message and each fix."""
    problems = [entry for entry in group if isinstance(entry, Problem)]
    if not problems:
        return word_entry(group[0])
    first, *others = problems
    messages = dict.fromkeys(f"{one.message.rstrip('.')}." for one in others if one.message != first.message)
    fixes = dict.fromkeys(tuple(word_fix(problem)) for problem in problems)
    return [Clause(format_cause(first)), *map(Clause, messages), *(clause for fix in fixes for clause in fix)]


def _list_steps(entries: t.Iterable[Entry]) -> list[t.Sequence[Clause]]:
    """Return each step once. Different ways may begin with the same manual step."""
    steps: list[list[Clause]] = []
    for entry in entries:
        steps += [word_entry(entry)] if isinstance(entry, Problem) else word_steps(_as_way(entry))
    return list(dict.fromkeys(map(tuple, steps)))


def _as_way(entry: str | Way) -> Way:
    return Way(entry) if isinstance(entry, str) else entry


def _lay_out_block(wrapper: LineWrapper, name: str, items: t.Sequence[t.Sequence[Clause]]) -> Block:
    prefix = f"{LABELS[name]}:".ljust(len(_INDENT))
    is_numbered = name in _STEPS and len(items) > 1
    lines = []
    for position, clauses in enumerate(items, 1):
        number = f"{position}. " if is_numbered else ""
        lines += _lay_out_item(wrapper, clauses, prefix + number)
        prefix = _INDENT
    return Block(name, lines)


def _lay_out_item(wrapper: LineWrapper, clauses: t.Sequence[Clause], prefix: str) -> list[str]:
    indent = " " * len(prefix)
    lines = []
    for position, clause in enumerate(line for whole in clauses for line in split_clause(whole)):
        heading = _HEADING.match(clause.text) if position else None
        hanging = t.cast("re.Match[str]", heading or _HANGING.match(clause.text))[0]
        own_indent = " " * (len(clause.text) - len(clause.text.lstrip(" ")))
        lines += wrapper.wrap(clause, prefix + own_indent, indent + " " * len(hanging))
        prefix = indent
    return lines


def _limit_rows(table: t.Sequence[str]) -> list[str]:
    rows = "\n".join(table).split("\n")
    if len(rows) <= TABLE_ROWS:
        return rows
    return [*rows[:TABLE_ROWS], f"{len(rows) - TABLE_ROWS} more lines are in the output above."]
