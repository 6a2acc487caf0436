# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads and appends to ``ledger.jsonl``. Reading starts at the checkpoint and parses each line only once."""

from __future__ import annotations

import contextlib
import fcntl
import functools
import os
import time
import typing as t

from ..._base import recorded_events
from ..._base.errors import Refused, Unreadable
from ..._base.filesystem.atomic_write import sync_directory
from ..._base.filesystem.disk import explain_write_error
from ..._base.parsers.json_documents import InvalidDocumentError, format_utc_time
from ..._base.problems import Way
from ..ad_hoc_commands import build_store_command
from ..document_formats import attach_fix
from ..locks import hold_file_lock
from . import events
from .checked_chain import CheckedChain
from .checkpoint import have_same_checkpoint, read_checkpoint, write_checkpoint
from .events import Event, Record
from .ledger_state import EventLogState
from .log_lines import LONGEST_LINE, open_log
from .log_summary import ROUTINE_KINDS

#: A writer saves a new checkpoint once the log has grown by this many bytes (about a thousand events).
CHECKPOINT_DISTANCE = 512 << 10


class LedgerFile:
    """The event log of one cluster. A missing file has no events."""

    def __init__(self, path: str) -> None:
        self.path = path
        root, cluster_id = os.path.split(os.path.dirname(path))
        self._cluster_id = cluster_id
        repair = build_store_command("ledger", state="repaired", store=root, cluster_id=cluster_id, events="false")
        text = "Repair the event log, which keeps the damaged file and all intact events, and reports any lost events"
        self.ways = (Way(text, repair),)
        self.checkpoint_path = f"{os.path.splitext(path)[0]}.checkpoint"
        self._open = functools.partial(open_log, path)
        self._stamp: object = None
        self._chain = CheckedChain(self._open)
        self._trusts_checkpoint = True
        #: bytes that the checkpoint covers, as far as this process knows
        self._covered = 0

    def chain(self) -> CheckedChain:
        """Return the log up to its first damaged line. Later calls add new events to the same object."""
        stamp = self._stamp_now()
        has_changed = stamp != self._stamp
        if has_changed or self._chain.torn:
            self._stamp = None
            with self._open() as file:
                if has_changed and not (self._chain.head and self._chain.fits(file)):
                    saved = self._find_checkpoint(file) if self._trusts_checkpoint else None
                    self._chain = saved or CheckedChain(self._open)
                    self._covered = self._chain.size
                self._chain.read_on(file)
            self._stamp = stamp
        return self._chain

    def require_intact(self) -> CheckedChain:
        """Return the whole log. Raises :class:`Unreadable` (LEDGER_BROKEN) if the file is damaged."""
        chain = self.chain()
        if chain.problems:
            message = f"The event log {self.path} is damaged after {chain.count} events."
            raise Unreadable(message, "LEDGER_BROKEN", self.ways, chain.problems)
        return chain

    def state(self) -> EventLogState:
        """Return the state of the cluster. Later calls apply new events to the same object."""
        return self.chain().summary.state

    def distrust_checkpoint(self) -> None:
        """Ignore the checkpoint from now on, and use only lines that this process has validated."""
        self._trusts_checkpoint = False
        self._chain = CheckedChain(self._open)
        self._stamp = None

    def audit_checkpoint(self, write: bool) -> bool:
        """Validate every line and renew the checkpoint. Return false if the old checkpoint contradicted the log."""
        self.distrust_checkpoint()
        with self._open() as file:
            saved = self._find_checkpoint(file)
            self._chain.read_on(file, saved.size if saved else 0)
        was_right = saved is None or have_same_checkpoint(saved, self._chain)
        self.chain()
        if write:
            if not was_right:
                # There may be no room for a new one.
                with contextlib.suppress(OSError):
                    os.unlink(self.checkpoint_path)
            self._covered = 0
            self.advance_checkpoint()
        return was_right

    def advance_checkpoint(self) -> None:
        """Save a new checkpoint if the log has grown enough since the last one."""
        if self._chain.size - self._covered >= CHECKPOINT_DISTANCE:
            self._covered = self._chain.size
            write_checkpoint(self.checkpoint_path, self._chain, self.path)

    def _find_checkpoint(self, file: t.BinaryIO) -> CheckedChain | None:
        saved = read_checkpoint(self.checkpoint_path, self._open)
        return saved if saved and saved.fits(file) else None

    def locked(self) -> t.ContextManager[int]:
        """Wait for other writers, and open the file for writing."""
        return hold_file_lock(self.path, fcntl.LOCK_EX, os.O_RDWR | os.O_CREAT)

    def append_all(self, run_id: str, records: t.Iterable[Record], write: bool = True) -> list[Event]:
        """Append one event per record, as a single all-or-nothing write.

        If ``records`` is a generator, it runs while the file is locked, so it can act on the latest events.
        """
        if not write or not records:
            return self._following(run_id, records)
        try:
            with self.locked() as descriptor:
                # Another writer may have replaced its last event within one tick of the file system's clock.
                with open(descriptor, "rb", closefd=False) as file:
                    if not self._chain.has_head_in(file):
                        self._stamp = None
                if self.chain().problems:
                    # A failover continues despite the damage, and rereads the intact lines many times.
                    self.advance_checkpoint()
                self.require_intact()
                new = self._following(run_id, records)
                if new:
                    self._write(descriptor, b"".join(event.line() for event in new))
                    recorded_events.note_events(self._cluster_id, new[0].sequence, new[-1].sequence, new[-1].hash)
        except OSError as error:
            raise explain_write_error(self.path, error) from None
        self.advance_checkpoint()
        return new

    def append(
        self, *, run_id: str, kind: str, subject: str, data: t.Mapping[str, t.Any], write: bool = True
    ) -> tuple[Event, bool]:
        """Append an event unless :func:`events.find_repeated_event` finds it.

        Return the event and whether it is new.
        """
        known = None

        def unless_known() -> t.Iterator[Record]:
            nonlocal known
            chain = self.require_intact()
            earlier = chain.stream_events() if kind in ROUTINE_KINDS else chain.summary.rare_events
            of_subject = [event for event in earlier if event.subject == subject]
            known = events.find_repeated_event(of_subject, run_id, kind, subject, data)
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
                reasons = attach_fix(error.problems, "Correct kind, subject and data.")
                raise Refused("This event cannot be recorded.", "BAD_EVENT", reasons=reasons) from None
            if len(new[-1].line()) >= LONGEST_LINE:
                message = f"This event cannot be recorded: it must be smaller than {LONGEST_LINE >> 20} MiB."
                raise Refused(message, "BAD_EVENT", "Record less data.")
        return new

    def _write(self, descriptor: int, lines: bytes) -> None:
        """Write after the last complete line, discarding any partial line left by a killed writer."""
        end = self._chain.size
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
        self._stamp = None
        self._chain.add_lines(lines.splitlines(keepends=True))
        self._stamp = self._stamp_now()

    def _stamp_now(self) -> tuple[int, ...]:
        """Return attributes that change whenever the file does. Opening the file refreshes the NFS attribute cache."""
        try:
            with open(self.path, "rb") as file:
                found = os.fstat(file.fileno())
        except FileNotFoundError:
            return ()
        except OSError as error:
            raise Unreadable(f"{self.path} cannot be read: {error.strerror}.", remedy="Check the disk.") from None
        return found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns
