# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the intact and the lost events in a damaged event log of any size."""

from __future__ import annotations

import json
from typing import Any, BinaryIO, Iterator, Mapping, NamedTuple

from ..._base.parsers.json_documents import InvalidDocumentError, hash_json
from ..._base.problems import Problem
from .events import KINDS, Event, is_recovery
from .log_lines import read_lines


class LostEvent(NamedTuple):
    """A lost event and its line number. The other values were read from the damaged line, and may be wrong."""

    line: int
    kind: str = ""
    subject: str = ""
    time: str = ""
    data: Mapping[str, Any] | None = None


class DamagedLog:
    """A damaged event log. An event is intact if its own hash is correct. An incomplete last line is ignored.

    Raises :class:`InvalidDocumentError` (NEWER_RELEASE) if the apparent damage may be events of a newer release.
    """

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        #: where the line of each intact event begins, by its number
        self._offsets: dict[int, int] = {}
        self._damaged: dict[int, LostEvent] = {}
        #: the fingerprints of the recoveries whose event is intact
        self.recoveries: set[object] = set()
        behind = 0
        for line in read_lines(file):
            if line.endswith(b"\n") and line != b"\n":
                is_intact = self._note_line(line)
                behind = 0 if is_intact else behind + 1
        end = max(self._offsets, default=0) + behind
        missing = (number for number in range(1, end + 1) if number not in self._offsets)
        self.lost = [self._damaged.get(number, LostEvent(number)) for number in missing]
        self.kept = len(self._offsets)

    def stream_intact_events(self) -> Iterator[Event]:
        """Yield the intact events in sequence order."""
        for number in sorted(self._offsets):
            self._file.seek(self._offsets[number])
            yield Event(**json.loads(self._file.readline()))

    def _note_line(self, line: bytes) -> bool:
        """Record the line that was just read, and return whether it is intact."""
        try:
            value = json.loads(line)
            number = int(value["sequence"])
            real_hash = hash_json({key: field for key, field in value.items() if key != "hash"})
        except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
            return False
        if real_hash != value.get("hash"):
            self._damaged[number] = LostEvent(number, *(value.get(name) for name in LostEvent._fields[1:]))
            return False
        if set(value) != set(Event._fields) or str(value["kind"]) not in KINDS:
            message = f"line {number} is intact, but has an unknown kind ({value.get('kind')}) or format"
            raise InvalidDocumentError([Problem("NEWER_RELEASE", message)])
        if number not in self._offsets:
            self._offsets[number] = self._file.tell() - len(line)
            if is_recovery(Event(**value)):
                self.recoveries.add(value["data"].get("fingerprint"))
        return True
