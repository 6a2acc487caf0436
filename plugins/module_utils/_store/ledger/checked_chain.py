# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tracks the verified prefix of an event log and its summary, without keeping the events in memory."""

from __future__ import annotations

import itertools
import json
import math
import typing as t
import zlib

from ..._base.errors import Unreadable
from ..._base.parsers.json_documents import InvalidDocumentError
from ..._base.problems import Problem
from .events import Event, parse_event_line
from .log_lines import compute_checksum, read_lines
from .log_summary import LogSummary

OpenLog = t.Callable[[], t.ContextManager[t.BinaryIO]]


class CheckedChain:
    """The lines read from a log so far, up to the first damaged line."""

    def __init__(self, open_log: OpenLog) -> None:
        self._open_log = open_log
        self.summary = LogSummary()
        self.head: Event | None = None
        #: bytes of these lines, and their CRC-32
        self.size = 0
        self.checksum = 0
        #: what is wrong with the next line
        self.problems: tuple[Problem, ...] = ()
        #: bytes of an unfinished next line, which is ignored: its writer was killed
        self.torn = 0

    @property
    def count(self) -> int:
        return self.head.sequence if self.head else 0

    @property
    def events(self) -> tuple[Event, ...]:
        """All events. Years of events need gigabytes of memory, so use this only when a user requests them."""
        return tuple(self.stream_events())

    def fits(self, file: t.BinaryIO) -> bool:
        """Return whether a file begins with these lines."""
        return self.has_head_in(file) and compute_checksum(file, self.size) == self.checksum

    def has_head_in(self, file: t.BinaryIO) -> bool:
        """Return whether a file contains the chain's last line at the expected offset."""
        line = self.head.line() if self.head else b""
        file.seek(max(0, self.size - len(line)))
        return file.read(len(line)) == line

    def read_on(self, file: t.BinaryIO, end: float = math.inf) -> None:
        """Add the file's subsequent lines, up to offset ``end``."""
        self.add_lines(itertools.takewhile(lambda _line: self.size < end, read_lines(file, self.size)))

    def add_lines(self, lines: t.Iterable[bytes]) -> None:
        """Validate and add further lines, stopping at the first damaged line."""
        self.problems = ()
        self.torn = 0
        for line in lines:
            if not line.endswith(b"\n"):
                self.torn = len(line)
                return
            try:
                event = parse_event_line(line, self.head)
            except InvalidDocumentError as error:
                self.problems = tuple(error.problems)
                return
            # If this fails partway, the chain is left without a head, so it is not read any further.
            self.head = None
            self.summary.apply(event)
            self.head = event
            self.size += len(line)
            self.checksum = zlib.crc32(line, self.checksum)

    def stream_lines(self) -> t.Iterator[bytes]:
        """Reread the lines. Raises :class:`Unreadable` after the last line if any have changed."""
        expected = self.checksum
        checksum = 0
        with self._open_log() as file:
            for line in itertools.islice(read_lines(file), self.count):
                checksum = zlib.crc32(line, checksum)
                yield line
        if checksum != expected:
            raise build_changed_error()

    def stream_events(self) -> t.Iterator[Event]:
        """Like :meth:`stream_lines`, but yield the parsed events."""
        try:
            yield from (Event(**json.loads(line)) for line in self.stream_lines())
        except (ValueError, TypeError):
            raise build_changed_error() from None


def build_changed_error() -> Unreadable:
    return Unreadable(
        "The event log was replaced or changed while this run was reading it.", remedy="Rerun the command."
    )
