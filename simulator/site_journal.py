# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom a run on a simulated site has asked, and what it has planned, as plain data. Only kept for those who want it."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

FILE = "journal"


@contextlib.contextmanager
def keep_journal(top: Path) -> Iterator[dict[str, list[Any]]]:
    """Yield the entries of each kind. They are filled in at the end."""
    entries: dict[str, list[Any]] = {"asked": [], "plans": []}
    (top / FILE).write_text("")
    yield entries
    # A controller that was killed may leave half a line.
    *lines, _rest = (top / FILE).read_text().split("\n")
    (top / FILE).unlink()
    for kind, entry in map(json.loads, lines):
        entries[kind].append(entry)


def note_entry(top: Path, kind: str, entry: Any) -> None:
    if (top / FILE).exists():
        with open(top / FILE, "a", encoding="utf-8") as file:
            file.write(json.dumps([kind, make_plain(entry)]) + "\n")


def make_plain(value: Any) -> Any:
    """Return a value as JSON can hold it."""
    if hasattr(value, "_replace"):
        value = value._asdict() if isinstance(value, tuple) else vars(value)
    if isinstance(value, Mapping):
        return {str(key): make_plain(item) for key, item in value.items()}
    if isinstance(value, (set, frozenset)):
        value = sorted(value, key=str)
    if isinstance(value, (list, tuple)):
        return [make_plain(item) for item in value]
    return value if value is None or isinstance(value, (str, int, float)) else str(value)
