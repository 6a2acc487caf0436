# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run's summary as data. The run writes it to the file in the environment variable ``_DSM_SUMMARY_FILE``."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

Data = Mapping[str, Any]

SUMMARY_VARIABLE = "_DSM_SUMMARY_FILE"
#: The name of that file in the directory of a site
SUMMARY_FILE = "summary.json"


class Clause(NamedTuple):
    """A sentence and the commands after it, each on one line."""

    text: str
    command: str = ""
    shell: tuple[str, ...] = ()
    #: If the sentence is a manual step: the name of its ``Action``, its hosts and its detail
    action: str = ""
    hosts: tuple[str, ...] = ()
    detail: str = ""

    @classmethod
    def from_dict(cls, data: Data, manual_steps: list[Data]) -> Clause:
        """Build a clause. A manual step counts only if a clause prints it."""
        clause = cls(" ".join(data["text"].split()), data["command"], tuple(data["shell"]))
        for step in manual_steps:
            if data["text"].lower().rstrip(".:").endswith(step["text"].lower().rstrip(".:")):
                return clause._replace(action=step["action"], hosts=tuple(step["hosts"]), detail=step["detail"])
        return clause


class Way(NamedTuple):
    """A way forward. ``when`` is the name of its condition, if it has one, and ``hosts`` belong to that."""

    clauses: tuple[Clause, ...]
    when: str = ""
    hosts: tuple[str, ...] = ()

    @classmethod
    def from_dict(cls, data: Data) -> Way:
        clauses = tuple(Clause.from_dict(clause, data["manual_steps"]) for clause in data["clauses"])
        return cls(clauses, data["when"], tuple(data["hosts"]))


class Entry(NamedTuple):
    """A problem, a way or a text. ``field`` is "result", "error", "warning", "next", "override" and so on."""

    field: str
    text: str
    code: str = ""
    subject: str = ""
    ways: tuple[Way, ...] = ()

    @classmethod
    def from_dict(cls, field: str, data: Data) -> Entry:
        ways = tuple(map(Way.from_dict, data["ways"]))
        return cls(field, " ".join(data["text"].split()), data.get("code", ""), data.get("subject", ""), ways)


class Summary(NamedTuple):
    """The entries in print order. Each method takes the names of fields, and without any covers the whole summary."""

    entries: tuple[Entry, ...] = ()

    @classmethod
    def from_dict(cls, data: Data) -> Summary:
        fields = {name: entries for name, entries in data.items() if isinstance(entries, list)}
        return cls(tuple(Entry.from_dict(name, entry) for name, entries in fields.items() for entry in entries))

    def select(self, *fields: str) -> list[Entry]:
        return [entry for entry in self.entries if not fields or entry.field in fields]

    def codes(self, *fields: str) -> list[str]:
        """Return each code once, including those of findings, which are printed without it."""
        return list(dict.fromkeys(entry.code for entry in self.select(*fields) if entry.code))

    def subjects(self, code: str) -> list[str]:
        """Return the hosts, backups or variables that the problems with this code concern."""
        return [name for entry in self.entries if entry.code == code for name in entry.subject.split(",") if name]

    def ways(self, *fields: str) -> list[Way]:
        return [way for entry in self.select(*fields) for way in entry.ways]

    def clauses(self, *fields: str) -> list[Clause]:
        return [clause for way in self.ways(*fields) for clause in way.clauses]

    def commands(self, *fields: str) -> list[str]:
        """Return the Ansible commands, ready to paste."""
        return [clause.command for clause in self.clauses(*fields) if clause.command]


def load_summary(path: Path) -> Data:
    """Return what a run has written. It is empty if the run was interrupted or killed."""
    return json.loads(path.read_text("utf-8")) if path.exists() else {}
