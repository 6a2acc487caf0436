# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the labelled fields that tasks and plans supply to the summary of a run. No side effects."""

from __future__ import annotations

import typing as t

from .terminal import format_terminal_text

#: Severities of a result. The severity selects its colour in a terminal.
GOOD = "good"
CAUTION = "caution"
BAD = "bad"

#: The label of each field, in print order. A table has no label.
LABELS = {
    "result": "Result",
    "clients": "Clients",
    "data_loss": "Data loss",
    "backups": "Backups",
    "error": "Error",
    "warning": "Warning",
    "table": "",
    "plan": "Plan",
    "note": "Note",
    "report": "Report",
    "next": "Next",
}


class SummaryFields(t.NamedTuple):
    """The content of a summary, in print order. Entries have no labels or numbers, but may contain commands."""

    #: The first entry states the outcome. Further entries continue it.
    result: t.Sequence[str] = ()
    #: Which cluster serves clients
    clients: t.Sequence[str] = ()
    data_loss: t.Sequence[str] = ()
    backups: t.Sequence[str] = ()
    #: Each error and each warning is printed with its own label.
    error: t.Sequence[str] = ()
    warning: t.Sequence[str] = ()
    #: Rows that are printed unchanged
    table: t.Sequence[str] = ()
    #: The steps that a preview would carry out
    plan: t.Sequence[str] = ()
    #: Other facts. They are omitted if the run fails.
    note: t.Sequence[str] = ()
    #: Paths of reports
    report: t.Sequence[str] = ()
    #: The operator's next steps, in order
    next: t.Sequence[str] = ()
    #: The severity of the result. If it is empty, the exit status decides.
    severity: str = ""

    @classmethod
    def from_result(cls, given: t.Mapping[str, t.Any]) -> SummaryFields:
        """Build the fields from a mapping. Each value is a single entry or a list of entries."""
        entries: dict[str, t.Any] = {name: list_entries(given.get(name)) for name in LABELS}
        return cls(**entries, severity=str(given.get("severity") or ""))

    def extended(self, more: SummaryFields) -> SummaryFields:
        """Return a copy with more entries appended, omitting empty and duplicate entries."""
        entries: dict[str, t.Any] = {}
        for name in LABELS:
            both = [*getattr(self, name), *getattr(more, name)]
            entries[name] = tuple(both if name == "table" else dict.fromkeys(filter(None, both)))
        return SummaryFields(**entries, severity=more.severity or self.severity)

    def as_result(self) -> dict[str, t.Any]:
        """Return the non-empty fields as plain data for a module or filter result."""
        result: dict[str, t.Any] = {}
        for name, value in self._asdict().items():
            if value:
                result[name] = value if isinstance(value, str) else list(value)
        return result


def list_entries(value: t.Any) -> tuple[str, ...]:
    """Convert a string or list of strings to entries, escaping control characters and omitting blank entries."""
    values = value if isinstance(value, (list, tuple)) else [value]
    texts = [format_terminal_text(one).rstrip() for one in values if one is not None]
    return tuple(filter(None, texts))


def label_entry(name: str, entry: str) -> str:
    """Format an entry for progress output. Results, plans and notes are printed without a label."""
    if name in ("result", "plan", "note") or not LABELS.get(name):
        return entry
    return f"{LABELS[name]}: {entry}"


def format_progress_text(shown: t.Mapping[str, t.Any]) -> str:
    """Format a ``show`` module result for progress output."""
    fields = SummaryFields.from_result(shown.get("fields") or {})
    lines: list[str] = []
    for name in LABELS:
        lines += [label_entry(name, entry) for entry in getattr(fields, name)]
    return "\n".join([*lines, *list_entries(shown.get("details"))])
