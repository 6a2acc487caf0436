# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Shared support for archive readers: forward-only byte streams and a limit on the amount of data unpacked."""

from __future__ import annotations

import bisect
import io
import itertools
import os
import typing as t

#: Maximum number of bytes held in memory at a time
PIECE = 1 << 20
#: Bytes that are read from a file at a time
SIP = 64 << 10


class DamagedArchiveError(Exception):
    """A file is truncated or internally inconsistent."""


class NotCheckableError(Exception):
    """A file may be complete, but cannot be fully read on this host. The message gives the reason but no file name."""


class UnpackLimitError(Exception):
    """A backup's unpacked size exceeds the limit."""


class UnpackBudget:
    """The remaining number of bytes that may be unpacked from one backup."""

    #: Each header is charged as this many bytes, which take about as long to read.
    HEADER = 4096

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self._left = limit

    def spend(self, count: int) -> None:
        self._left -= count
        if self._left < 0:
            raise UnpackLimitError

    def count_pieces(self, pieces: t.Iterable[bytes]) -> t.Iterator[bytes]:
        """Yield pieces until the budget is exhausted."""
        for piece in pieces:
            self.spend(len(piece))
            yield piece


class Stream:
    """A forward-only file interface over an iterator of byte chunks."""

    def __init__(self, pieces: t.Iterator[bytes]) -> None:
        self._pieces = pieces
        self._held = b""
        self._used = 0  # bytes of ``_held`` that were read
        self._position = 0

    def peek(self, count: int) -> bytes:
        """Return the next bytes without consuming them. Fewer are returned only at the end of the stream."""
        while len(self._held) - self._used < count:
            piece = next(self._pieces, None)
            if piece is None:
                break
            self._held = self._held[self._used :] + piece
            self._used = 0
        return self._held[self._used : self._used + count]

    def advance(self, count: int) -> None:
        """Consume bytes that :meth:`peek` has returned."""
        self._used += count
        self._position += count

    def read(self, count: int) -> bytes:
        # A tar header may claim any length for a name.
        data = self.peek(max(0, min(count, PIECE)))
        self.advance(len(data))
        return data

    def tell(self) -> int:
        return self._position

    def seek(self, position: int) -> None:
        if position < self._position:
            raise DamagedArchiveError("a member overlaps the previous member")
        while self._position < position and self.peek(1):
            self.advance(min(position - self._position, len(self._held) - self._used))

    def skip_zeros(self) -> int:
        """Skip zero padding and return its length."""
        began = self._position
        while self.peek(1) == b"\0":
            piece = self.peek(SIP)
            self.advance(len(piece) - len(piece.lstrip(b"\0")))
        return self._position - began

    def drain(self) -> None:
        """Read to the end, so that the producer checks all the data."""
        for _piece in self._pieces:
            pass


class FileStream(Stream):
    """A stream over a file that seeks past skipped data instead of reading it."""

    def __init__(self, file: t.BinaryIO) -> None:
        super().__init__(iter(lambda: file.read(SIP), b""))
        self.file = file

    def seek(self, position: int) -> None:
        if position <= self.file.tell():
            super().seek(position)
            return
        self._position = self.file.seek(position)
        self._held = b""
        self._used = 0


class JoinedFile(io.RawIOBase):
    """Presents the parts of a split file as a single file."""

    def __init__(self, paths: t.Sequence[str]) -> None:
        super().__init__()
        self._paths = paths
        self._starts = [0, *itertools.accumulate(map(os.path.getsize, paths))]
        self._position = 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        origins = {os.SEEK_SET: 0, os.SEEK_CUR: self._position, os.SEEK_END: self._starts[-1]}
        if origins[whence] + offset < 0:
            raise DamagedArchiveError("it refers to an offset before the start of the file")
        self._position = origins[whence] + offset
        return self._position

    def readinto(self, buffer: t.Any) -> int:
        number = bisect.bisect_right(self._starts, self._position) - 1
        if number == len(self._paths):
            return 0
        with open(self._paths[number], "rb") as part:
            part.seek(self._position - self._starts[number])
            count = part.readinto(buffer)
        self._position += count
        return count
