# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lays out the fields of a summary: labels, hanging indents, numbered steps and commands. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.output.command_lines import COMMAND
from ...module_utils._base.output.line_wrapping import COMMAND_INDENT, LineWrapper, is_command_line
from ...module_utils._base.output.run_notes import RunNotes
from ...module_utils._base.output.summary_fields import LABELS, SummaryFields

BANNER = "SUMMARY " + "*" * 71
#: The maximum number of table rows in a summary
TABLE_ROWS = 40
_INDENT = " " * len("Data loss: ")
#: Fields in which each entry gets its own label
_LABELLED_SEPARATELY = ("error", "warning")
#: The label of a fix within an entry. Notes that an older release has stored use the second form.
_FIX = re.compile(r"\s*\b(?:Fix|What to do): ")
#: The start of a line that its continuation lines are aligned after: a step number, a bullet or a short heading
_HANGING = re.compile(r" *(?:\d+\. |- )?")
_HEADING = re.compile(r"(?!Fix:)[A-Z][a-z]+: +")
#: A line that consists of the command to power off a host
_POWER_OFF = re.compile(r"ssh \w[\w.:@-]* sudo poweroff(?: +# [\w.-]+)?")
#: A plain first word. Names of programs and variables keep their case.
_FIRST_WORD = re.compile(r"(?!(?:ansible|kubectl|pip|ssh|sudo|systemctl)\b)[a-z]+(?=[ ,:])")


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
            blocks += [_lay_out_block(wrapper, name, [entry]) for entry in entries]
        else:
            blocks.append(_lay_out_block(wrapper, name, entries))
    if blocks:
        blocks[-1].lines.extend(wrapper.wrap_omitted_options(_INDENT))
    return blocks


def list_lines(blocks: t.Iterable[Block]) -> list[str]:
    """Return the lines of all blocks."""
    return [line for block in blocks for line in block.lines]


def read_blocks(lines: t.Iterable[str]) -> list[Block]:
    """Parse the lines of an earlier job's summary into blocks.

    Any lines before the first label are treated as an error.
    """
    fields = {f"{label}:": name for name, label in LABELS.items()}
    blocks: list[Block] = []
    for line in lines:
        name = fields.get(line[: len(_INDENT)].rstrip())
        if name or not blocks:
            blocks.append(Block(name or "error", []))
        blocks[-1].lines.append(line)
    return blocks


def sort_blocks(blocks: t.Iterable[Block]) -> list[Block]:
    """Return blocks in print order."""
    order = list(LABELS)
    return sorted(blocks, key=lambda block: order.index(block.field))


def capitalise(text: str) -> str:
    """Capitalise the first letter, unless the text starts with a program or variable name."""
    return _FIRST_WORD.sub(lambda word: word[0].capitalize(), text, count=1) if _FIRST_WORD.match(text) else text


def _lay_out_block(wrapper: LineWrapper, name: str, entries: t.Sequence[str]) -> Block:
    prefix = f"{LABELS[name]}:".ljust(len(_INDENT))
    is_numbered = name == "next" and len(entries) > 1
    lines = []
    for position, entry in enumerate(entries, 1):
        # A plan also prints some of its warnings among its notes, where they need their own label.
        text = entry.removeprefix("Warning: ") if name == "warning" else entry
        if name == "next":
            text = capitalise(text)
        number = f"{position}. " if is_numbered else ""
        lines += _lay_out_entry(wrapper, text, prefix + number)
        prefix = _INDENT
    return Block(name, lines)


def _lay_out_entry(wrapper: LineWrapper, entry: str, prefix: str) -> list[str]:
    indent = " " * len(prefix)
    lines = []
    for position, text in enumerate(_split_entry(entry)):
        if position and _POWER_OFF.fullmatch(text):
            lines.append(COMMAND_INDENT + text)
            continue
        heading = _HEADING.match(text) if position else None
        hanging = t.cast("re.Match[str]", heading or _HANGING.match(text))[0]
        own_indent = " " * (len(text) - len(text.lstrip(" ")))
        lines += wrapper.wrap(text, prefix + own_indent, indent + " " * len(hanging))
        prefix = indent
    return lines


def _split_entry(entry: str) -> list[str]:
    """Return the lines of an entry. Each fix starts a new line."""
    cause, *fixes = _FIX.split(entry)
    text = "\n".join([cause, *map(_label_fix, fixes)])
    return [line for line in text.split("\n") if line.strip()]


def _label_fix(fix: str) -> str:
    return f"Fix: Run: {fix}" if COMMAND.match(fix) else f"Fix: {capitalise(fix)}"


def _limit_rows(table: t.Sequence[str]) -> list[str]:
    rows = "\n".join(table).split("\n")
    if len(rows) <= TABLE_ROWS:
        return rows
    return [*rows[:TABLE_ROWS], f"{len(rows) - TABLE_ROWS} more lines are in the output above."]
