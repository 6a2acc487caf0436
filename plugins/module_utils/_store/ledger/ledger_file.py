# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and extends the file ``ledger.jsonl``. A process parses each line once, however often it asks."""

from __future__ import annotations

import contextlib
import fcntl
import os
import time
import typing as t

from ..._base.errors import Refused, Unreadable
from ..._base.filesystem.atomic_write import sync_directory
from ..._base.filesystem.disk import LARGEST, explain_write_error, read_bytes
from ..._base.parsers.json_documents import InvalidDocumentError, format_utc_time
from ..ad_hoc_commands import format_store_command
from ..document_formats import convert_to_reasons
from ..locks import hold_file_lock
from . import events
from .events import Event, EventChain, Record
from .ledger_state import EventLogState

#: Bytes up to which the file is read at once, and bytes that no event has
_AT_ONCE, _LONGEST_LINE = 64 << 20, 4 << 20
#: Stands for a part of a large file that has no events.
_DAMAGE = b"damaged\n"


class LedgerFile:
    """The event log of one cluster. A missing file has no events."""

    def __init__(self, path: str) -> None:
        self.path = path
        root, cluster_id = os.path.split(os.path.dirname(path))
        repair = format_store_command("ledger", state="repaired", store=root, cluster_id=cluster_id)
        self.remedy = (
            f"Repair it: {repair}. This keeps the damaged file and all intact events, and reports the lost ones."
        )
        self._stamp: object = None
        self._data = bytearray()
        self._chain = EventChain()
        self._state = EventLogState()

    def chain(self) -> EventChain:
        """Return the events up to the first damaged line."""
        stamp = self._stamp_now()
        if stamp != self._stamp or self._chain.torn:
            data = self.content() if stamp else b""
            if self._chain.problems or self._chain.torn or not data.startswith(self._data):
                self._data = bytearray()
                self._chain = EventChain()
                self._state = EventLogState()
            self._take(data[len(self._data) :], stamp)
        return self._chain

    def is_large(self) -> bool:
        return self._stamp_now()[1:2] > (_AT_ONCE,)

    def content(self, past_damage: bool = False) -> bytes:
        """Read the file. Of a large one, only lines that may be events: up to the first other one, or all of them."""
        if not self.is_large():
            return read_bytes(self.path)
        found = bytearray()
        try:
            with open(self.path, "rb", 1 << 20) as file:
                while line := file.readline(_LONGEST_LINE):
                    if line.startswith(b'{"data":') and len(line) < _LONGEST_LINE and len(found) < LARGEST:
                        found += line
                    elif not found.endswith(_DAMAGE):
                        found += _DAMAGE
                        if not past_damage:
                            break
        except OSError as error:
            raise Unreadable(f"{self.path} cannot be read: {error.strerror}.", remedy="Check the disk.") from None
        return bytes(found)

    def require_intact(self) -> EventChain:
        """Return all events. Raises :class:`Unreadable` (LEDGER_BROKEN) if the file is damaged."""
        chain = self.chain()
        if chain.problems:
            message = f"The event log {self.path} is damaged after {len(chain.events)} events."
            raise Unreadable(message, "LEDGER_BROKEN", self.remedy, convert_to_reasons(chain.problems))
        return chain

    def state(self) -> EventLogState:
        """Return the state of the cluster. Later calls apply new events to the same object."""
        return self.state_at(self.chain())

    def state_at(self, chain: EventChain) -> EventLogState:
        """Like :meth:`state`, for a chain that was read earlier, whatever others have appended since."""
        if chain is not self._chain:
            return EventLogState().apply(chain.events)
        return self._state.apply(chain.events[self._state.applied :])

    def locked(self) -> t.ContextManager[int]:
        """Wait for other writers, and open the file for writing."""
        return hold_file_lock(self.path, fcntl.LOCK_EX, os.O_RDWR | os.O_CREAT)

    def append_all(self, run_id: str, records: t.Iterable[Record], write: bool = True) -> list[Event]:
        """Append one event for each record, all of them or none. A generator runs while the file is locked, so it can
        decide by the latest events."""
        if not write or not records:
            return self._following(run_id, records)
        try:
            with self.locked() as descriptor:
                # Another writer may have replaced its last event within one tick of the file system's clock.
                end = self._data[-4096:]
                if os.pread(descriptor, len(end), len(self._data) - len(end)) != end:
                    self._stamp = None
                self.require_intact()
                new = self._following(run_id, records)
                if new:
                    self._write(descriptor, b"".join(event.line() for event in new))
        except OSError as error:
            raise explain_write_error(self.path, error) from None
        return new

    def append(
        self, *, run_id: str, kind: str, subject: str, data: t.Mapping[str, t.Any], write: bool = True
    ) -> tuple[Event, bool]:
        """Append an event unless it is :func:`events.find_repeated_event`. Returns the event and whether it is new."""
        known = None

        def unless_known() -> t.Iterator[Record]:
            nonlocal known
            known = events.find_repeated_event(self.require_intact().events, run_id, kind, subject, data)
            if known is None:
                yield kind, subject, data

        new = self.append_all(run_id, unless_known(), write)
        return known or new[0], bool(new)

    def _following(self, run_id: str, records: t.Iterable[Record]) -> list[Event]:
        new: list[Event] = []
        for kind, subject, data in records:
            head = new[-1] if new else self.require_intact().head
            now = format_utc_time(time.time())
            try:
                new.append(events.build_event(head, time=now, run_id=run_id, kind=kind, subject=subject, data=data))
            except InvalidDocumentError as error:
                reasons = convert_to_reasons(error.problems, "Correct kind, subject and data.")
                raise Refused("This event cannot be recorded.", "BAD_EVENT", reasons=reasons) from None
        return new

    def _write(self, descriptor: int, lines: bytes) -> None:
        """Write after the last complete line: an unfinished one is from a writer that was killed."""
        end = len(self._data) - self._chain.torn
        written = 0
        try:
            os.ftruncate(descriptor, end)
            while written < len(lines):
                written += os.pwrite(descriptor, lines[written:], end + written)
            os.fsync(descriptor)
            if not end:
                sync_directory(os.path.dirname(self.path))
        except OSError:
            with contextlib.suppress(OSError):
                os.ftruncate(descriptor, end)
            raise
        del self._data[end:]
        self._take(lines, self._stamp_now())

    def _take(self, lines: bytes, stamp: object) -> None:
        self._data += lines
        self._chain = events.parse_event_log(lines, self._chain.events)
        self._stamp = stamp

    def _stamp_now(self) -> tuple[int, ...]:
        """Return attributes that change with the file. Opening it refreshes the attribute cache of NFS."""
        try:
            with open(self.path, "rb") as file:
                found = os.fstat(file.fileno())
        except FileNotFoundError:
            return ()
        except OSError as error:
            raise Unreadable(f"{self.path} cannot be read: {error.strerror}.", remedy="Check the disk.") from None
        return found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns
