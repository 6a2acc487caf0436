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
        """Return the fields in a mapping. Each value is a single entry or a list of entries."""
        entries: dict[str, t.Any] = {name: list_entries(given.get(name)) for name in LABELS}
        return cls(**entries, severity=str(given.get("severity") or ""))

    def extended(self, more: SummaryFields) -> SummaryFields:
        """Return these fields with more entries appended. Empty and repeated entries are left out."""
        entries: dict[str, t.Any] = {}
        for name in LABELS:
            both = [*getattr(self, name), *getattr(more, name)]
            entries[name] = tuple(both if name == "table" else dict.fromkeys(filter(None, both)))
        return SummaryFields(**entries, severity=more.severity or self.severity)

    def as_result(self) -> dict[str, t.Any]:
        """Return the fields that are not empty, as a module or a filter can return them."""
        result: dict[str, t.Any] = {}
        for name, value in self._asdict().items():
            if value:
                result[name] = value if isinstance(value, str) else list(value)
        return result


def list_entries(value: t.Any) -> tuple[str, ...]:
    """Return a text or a list of texts as entries, with control characters escaped and blank entries left out."""
    values = value if isinstance(value, (list, tuple)) else [value]
    texts = [format_terminal_text(one).rstrip() for one in values if one is not None]
    return tuple(filter(None, texts))


def label_entry(name: str, entry: str) -> str:
    """Return an entry as it is printed while the run is in progress. Results, plans and notes need no label there."""
    if name in ("result", "plan", "note") or not LABELS.get(name):
        return entry
    return f"{LABELS[name]}: {entry}"


def format_progress_text(shown: t.Mapping[str, t.Any]) -> str:
    """Return the text that is printed for a result of module ``show`` while the run is in progress."""
    fields = SummaryFields.from_result(shown.get("fields") or {})
    lines: list[str] = []
    for name in LABELS:
        lines += [label_entry(name, entry) for entry in getattr(fields, name)]
    return "\n".join([*lines, *list_entries(shown.get("details"))])
