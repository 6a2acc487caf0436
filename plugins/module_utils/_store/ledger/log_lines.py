# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads an event log file in chunks, so that logs of any size can be processed."""

from __future__ import annotations

import contextlib
import io
import typing as t
import zlib

from ..._base.errors import Unreadable

#: Every line must be shorter than this many bytes.
LONGEST_LINE = 4 << 20
#: Releases up to 0.5 allowed longer lines as long as the file did not exceed this size.
SMALL_LOG = 64 << 20
#: Replaces a line that is too long.
_DAMAGE = b"damaged\n"
_PIECE = 256 << 10


@contextlib.contextmanager
def open_log(path: str) -> t.Iterator[t.BinaryIO]:
    """Open an event log for reading. A missing log is treated as empty. Raises :class:`Unreadable`."""
    try:
        with contextlib.ExitStack() as opened:
            file: t.BinaryIO = io.BytesIO()
            with contextlib.suppress(FileNotFoundError):
                file = opened.enter_context(open(path, "rb", _PIECE))
            yield file
    except OSError as error:
        raise Unreadable(f"{path} cannot be read: {error.strerror}.", remedy="Check the disk.") from None


def read_lines(file: t.BinaryIO, offset: int = 0) -> t.Iterator[bytes]:
    """Yield lines starting at an offset. The last line may be incomplete."""
    file.seek(offset)
    while True:
        limit = max(LONGEST_LINE, SMALL_LOG - offset)
        line = file.readline(limit)
        if len(line) == limit:
            yield _DAMAGE
            while line and not line.endswith(b"\n"):
                line = file.readline(_PIECE)
            offset = file.tell()
            continue
        if line:
            yield line
        if not line.endswith(b"\n"):
            return
        offset += len(line)


def read_pieces(file: t.BinaryIO, size: int) -> t.Iterator[bytes]:
    """Yield up to ``size`` bytes from the start of a file."""
    file.seek(0)
    while piece := file.read(min(size, _PIECE)):
        size -= len(piece)
        yield piece


def compute_checksum(file: t.BinaryIO, size: int) -> int:
    """Return the CRC-32 of the first ``size`` bytes, to detect accidental damage.

    SHA-256 would take ten times as long without adding security: anyone who can change the log can also change the sum.
    """
    checksum = 0
    for piece in read_pieces(file, size):
        checksum = zlib.crc32(piece, checksum)
    return checksum


def begins_with(file: t.BinaryIO, beginning: t.BinaryIO) -> bool:
    """Return whether a file begins with the entire contents of another file."""
    file.seek(0)
    size = beginning.seek(0, io.SEEK_END)
    return all(file.read(len(piece)) == piece for piece in read_pieces(beginning, size))


def select_recorded_hashes(lines: t.Iterable[bytes], hashes: t.Collection[str]) -> set[str]:
    """Return the subset of ``hashes`` recorded in these lines, which must already have been validated."""
    if not hashes:
        return set()
    # Lines are in canonical form, in which the hash is followed only by strings and a number.
    recorded = (line.rpartition(b'"hash":"')[2][:64].decode("ascii", "replace") for line in lines)
    return set(hashes).intersection(recorded)
