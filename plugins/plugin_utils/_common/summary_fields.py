# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the labelled fields that tasks and plans supply to the summary of a run. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import AnsibleCommand
from ...module_utils._base.problems import Problem, Way
from .terminal import format_terminal_text

#: Text is only ever printed as text. Commands are in the ways.
Entry = str | Way | Problem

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
    "override": "Override",
}


class SummaryFields(t.NamedTuple):
    """The content of a summary, in print order. Entries have no labels or numbers."""

    #: The first entry states the outcome. Further entries continue it.
    result: t.Sequence[Entry] = ()
    #: Which cluster serves clients
    clients: t.Sequence[Entry] = ()
    data_loss: t.Sequence[Entry] = ()
    backups: t.Sequence[Entry] = ()
    #: Each error and each warning is printed with its own label.
    error: t.Sequence[Entry] = ()
    warning: t.Sequence[Entry] = ()
    #: Rows that are printed unchanged
    table: t.Sequence[str] = ()
    #: The steps that a preview would carry out
    plan: t.Sequence[Entry] = ()
    #: Other facts. They are omitted if the run fails.
    note: t.Sequence[Entry] = ()
    #: Paths of reports
    report: t.Sequence[str] = ()
    #: The operator's next steps, in order
    next: t.Sequence[Entry] = ()
    #: The ways that skip a check instead of fixing its problem
    override: t.Sequence[Entry] = ()
    #: The severity of the result. If it is empty, the exit status decides.
    severity: str = ""

    @classmethod
    def from_result(cls, given: t.Mapping[str, t.Any]) -> SummaryFields:
        """Build the fields from a mapping. Each value is a single entry or a list of entries."""
        entries: dict[str, t.Any] = {name: read_entries(given.get(name)) for name in LABELS}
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
                result[name] = value if isinstance(value, str) else serialise_entries(value)
        return result


def list_entries(value: t.Any) -> tuple[str, ...]:
    """Convert a string or list of strings to entries, escaping control characters and omitting blank entries."""
    values = value if isinstance(value, (list, tuple)) else [value]
    texts = [format_terminal_text(one).rstrip() for one in values if one is not None]
    return tuple(filter(None, texts))


def read_entries(value: t.Any) -> tuple[Entry, ...]:
    """Convert plain data to entries. A mapping is a problem if it has a code, and otherwise a way."""
    entries: list[Entry] = []
    for one in value if isinstance(value, (list, tuple)) else [value]:
        if not isinstance(one, t.Mapping):
            entries += list_entries(one)
        elif one:
            entries.append(Problem.from_dict(one) if "code" in one else Way.from_dict(one))
    return tuple(entries)


def list_entry_ways(entries: t.Iterable[Entry]) -> list[Way]:
    """Return the ways among the entries, and those of their problems."""
    ways: list[Way] = []
    for entry in entries:
        if not isinstance(entry, str):
            ways += entry.ways if isinstance(entry, Problem) else [entry]
    return ways


def list_commands(entries: t.Iterable[Entry]) -> list[AnsibleCommand]:
    """Return the Ansible commands that the entries offer."""
    offered = (way.preview or way.command for way in list_entry_ways(entries))
    return [command for command in offered if command]


def serialise_entries(entries: t.Iterable[Entry]) -> list[t.Any]:
    """Return entries as plain data for a module or filter result."""
    return [entry if isinstance(entry, str) else entry.as_dict() for entry in entries]
