# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Fetches a backup's files over several connections and hashes them as they arrive.

Files are fetched in order, in small pieces, with each connection taking the next piece. The journal records the hash of
each file's contiguous received prefix. A later run verifies that hash before resuming the transfer.
"""

from __future__ import annotations

import collections
import contextlib
import errno
import hashlib
import json
import os
import threading
import time
import typing as t
from pathlib import Path

from .endpoint import ReconnectingLink, TransferFile, build_source_read_error
from .meter import TransferMeter
from .sftp import LONGEST, TOGETHER, FilePiece
from .ssh import TRANSIENT

#: Bytes that justify opening another connection, and attempts without progress before a connection is abandoned
WORTH, ATTEMPTS = 4 << 20, 8
#: Seconds between two entries in the journal.
JOURNAL_EVERY = 5.0


class _IncomingFile:
    """A local file being received. Its first ``at`` bytes are complete and have been hashed."""

    def __init__(self, path: Path, size: int) -> None:
        self.path = path
        self.size = size
        self.at = self.noted = 0
        self.sha256 = hashlib.sha256()
        self._is_flushed = False
        #: start and end offsets of the pieces received after the first gap
        self._beyond: dict[int, int] = {}
        path.parent.mkdir(0o700, parents=True, exist_ok=True)
        with self._open(os.O_CREAT) as file:
            os.ftruncate(file, size)

    @contextlib.contextmanager
    def _open(self, flags: int = 0) -> t.Iterator[int]:
        file = os.open(self.path, os.O_RDWR | os.O_NOFOLLOW | flags, 0o600)
        try:
            yield file
        finally:
            os.close(file)

    def resume(self, end: int, sha256: str) -> None:
        """Reuse the first ``end`` bytes from an earlier run if they match the journal's hash."""
        if self.at == self.noted < end <= self.size:
            right = self.at, self.sha256.copy()
            self.hash_to(end)
            if self.sha256.hexdigest() != sha256:
                self.at, self.sha256 = right
        self.noted = min(max(self.noted, end), self.size)

    def write(self, start: int, data: bytes) -> None:
        """Write a piece. This is safe to call from any thread."""
        written = 0
        with self._open() as file:
            while written < len(data):
                written += os.pwrite(file, data[written:], start + written)
            # Flushing many small files is faster in all threads at once than in the hashing thread alone.
            if written == self.size:
                os.fsync(file)
                self._is_flushed = True
        self._beyond[start] = start + written

    def advance(self) -> None:
        """Hash the bytes up to the next gap."""
        end = self.at
        while end in self._beyond:
            end = self._beyond.pop(end)
        if end > self.at:
            self.hash_to(end)

    def hash_to(self, end: int) -> None:
        """Hash the bytes up to ``end``, and flush the file if it is complete."""
        with self._open() as file:
            while self.at < end:
                data = os.pread(file, min(1 << 20, end - self.at), self.at)
                if not data:
                    raise OSError(errno.EIO, "the file was truncated during the transfer", str(self.path))
                self.sha256.update(data)
                # Make the kernel start writing the data to disk now, instead of all at once at the end.
                with contextlib.suppress(OSError):
                    os.posix_fadvise(file, self.at, len(data), os.POSIX_FADV_DONTNEED)
                self.at += len(data)
            if self.at == self.size and not self._is_flushed:
                os.fsync(file)


def _remove_arrived_piece(arrived: FilePiece, taken: set[FilePiece]) -> None:
    """Remove a received piece from the outstanding set, or trim it from the start of a longer piece."""
    if arrived in taken:
        taken.remove(arrived)
        return
    longer = next(piece for piece in taken if (piece.copy, piece.start) == (arrived.copy, arrived.start))
    taken.remove(longer)
    taken.add(longer._replace(start=arrived.end))


class Transfer:
    """A transfer of files into ``place``/data. It resumes any transfer that an earlier run left there."""

    def __init__(self, items: t.Sequence[TransferFile], place: Path, meter: TransferMeter) -> None:
        self.meter = meter
        self.journal = place / "journal.jsonl"
        self.copies = {item.path: _IncomingFile(place / "data" / item.path, item.attributes.size) for item in items}
        journal = self.journal.read_bytes() if self.journal.exists() else b""
        for line in journal.splitlines():
            with contextlib.suppress(ValueError, TypeError, KeyError):
                mark = json.loads(line)
                self.copies[mark["path"]].resume(mark["bytes"], mark["sha256"])
        #: the pieces not yet assigned to a connection, in order
        self.todo: collections.deque[FilePiece] = collections.deque()
        for item, copy in zip(items, self.copies.values()):
            meter.resent += copy.noted - copy.at
            if copy.at < copy.size:
                self.todo.append(FilePiece(item.source, copy.at, copy.size, item.path, item.attributes))
            else:
                copy.hash_to(copy.size)
        self.missing = sum(piece.end - piece.start for piece in self.todo)
        #: protects the work queue, and signals when a connection has finished
        self.lock = threading.Condition()
        self.noted = time.monotonic()
        self.unhashed: collections.deque[_IncomingFile] = collections.deque()
        self.connected: set[ReconnectingLink] = set()
        self.ended = False
        self.error: Exception | None = None

    def run(self, name: str, link: ReconnectingLink, most: int) -> dict[str, str]:
        """Fetch the missing data over at most ``most`` connections, and return the SHA-256 hashes keyed by path.

        Raises OSError if the local disk fails, and ``DsmError`` if the source fails.
        """
        # After it has freed such a block, glibc keeps the memory of pieces instead of returning it to the kernel each
        # time (M_MMAP_THRESHOLD in mallopt(3)). That saves a third of the processor time.
        bytes(16 << 20)
        with self.meter.timing(name, self.missing):
            work = self.missing + len(self.todo) * link.endpoint.cost_of_a_file
            connections = self.meter.throttle.cap_connections(min(most, 1 + work // WORTH))
            for _more in range(connections - 1 if link.endpoint.host else 0):
                threading.Thread(
                    target=self._help, args=(ReconnectingLink(link.endpoint, responded=True),), daemon=True
                ).start()
            try:
                while self.missing:
                    link.retry(lambda: self._fetch(link, hashes=True), ATTEMPTS, lambda: self.missing)
                    with self.lock:
                        self.lock.wait_for(lambda: self.todo or self.error or not self.missing)
                    if self.error:
                        raise self.error
            finally:
                self.ended = True
                self._hash()
        return {path: copy.sha256.hexdigest() for path, copy in self.copies.items()}

    def _help(self, link: ReconnectingLink) -> None:
        """Fetch over an additional connection. If the host refuses it, the other connections do the work."""
        try:
            with contextlib.closing(link):
                link.retry(lambda: self._fetch(link), ATTEMPTS, lambda: link in self.connected and self.missing)
        except Exception as error:
            if getattr(error, "code", "") not in TRANSIENT and link in self.connected:
                with self.lock:
                    self.error = error
                    self.ended = True
                    self.lock.notify()

    def _fetch(self, link: ReconnectingLink, hashes: bool = False) -> None:
        """Fetch pieces until none remain, requeuing any that do not arrive. Only one thread sets ``hashes``."""
        taken: set[FilePiece] = set()

        def arriving() -> t.Iterator[tuple[FilePiece, bytes]]:
            session = link.session
            self.connected.add(link)
            try:
                yield from session.fetch(lambda longest: self._take(longest, taken))
            except OSError as error:
                raise build_source_read_error(error) from None

        try:
            has_work = self.todo and not self.ended
            if not has_work:
                return
            for piece, data in arriving():
                if self.ended:
                    return
                self.copies[piece.copy].write(piece.start, data)
                self.unhashed.append(self.copies[piece.copy])
                _remove_arrived_piece(piece, taken)
                with self.lock:
                    self.missing -= len(data)
                    self.meter.count(len(data), len(self.connected))
                if hashes:
                    self._hash()
        finally:
            with self.lock:
                self.todo.extendleft(sorted(taken, reverse=True))
                self.lock.notify()

    def _take(self, longest: int, taken: set[FilePiece]) -> FilePiece | None:
        """Return the next piece, when the rate limit allows it."""
        throttle = self.meter.throttle
        # A session that fetches long pieces requests only one at a time.
        allowed = throttle.size_request(together=1 if longest > LONGEST else TOGETHER)
        with self.lock:
            if not self.todo or self.ended:
                return None
            piece = self.todo.popleft()
            length = min(longest, allowed, piece.end - piece.start)
            if piece.start + length < piece.end:
                self.todo.appendleft(piece._replace(start=piece.start + length))
                piece = piece._replace(end=piece.start + length)
        taken.add(piece)
        throttle.wait_for(length)
        return piece

    def _hash(self) -> None:
        """Hash the received data and periodically record progress in the journal."""
        for _written in range(len(self.unhashed)):
            self.unhashed.popleft().advance()
        if time.monotonic() - self.noted < JOURNAL_EVERY and not self.ended:
            return
        self.noted = time.monotonic()
        with contextlib.suppress(OSError), self.journal.open("a", encoding="ascii") as file:
            for path, copy in self.copies.items():
                if copy.at != copy.noted:
                    copy.noted = copy.at
                    # The newline comes first, because a killed run may have left its last line unfinished.
                    file.write("\n" + json.dumps({"path": path, "bytes": copy.at, "sha256": copy.sha256.hexdigest()}))
