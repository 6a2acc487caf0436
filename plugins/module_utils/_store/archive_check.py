# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks whether files are complete, for formats that show it: archives and Cassandra's SSTables.

If a stream was cut while it was written, the file has a stable size and hash, but is worthless.
"""

from __future__ import annotations

import bz2
import errno
import functools
import gzip
import lzma
import os
import tarfile
import typing as t
import zipfile
import zlib

from .._base.disk import pieces
from .._base.documents import Problem
from .._base.errors import Unreadable
from . import sstable

_PIECE = 1 << 20
#: A backup may unpack to this many bytes, plus so many times its own size. Tables of Cassandra shrink far less.
UNPACKED_BASE, UNPACKED_RATIO = 128 << 20, 100
#: Each member of an archive counts as this many bytes more, because reading its header takes as long.
_MEMBER = 4096
#: Code of the problem of a backup that unpacks to more.
OVER_LIMIT = "UNPACKS_TOO_LARGE"
#: Maximum number of missing components that are reported for a table.
_MOST_REPORTED = 10
#: Flags of zip members that cannot be read: encrypted ones and patches.
_LOCKED = 0x1 | 0x20 | 0x40
#: Methods of zip members of which ``zipfile`` unpacks whatever it has read into memory, and bytes to read at a time
_UNBOUNDED, _SIP = (zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA), 128
_MAGIC = {"gzip": b"\x1f\x8b\x08", "bzip2": b"BZh", "xz": b"\xfd7zXZ\0", "zip": b"PK\x03\x04"}
_READERS: dict[str, t.Callable[[t.Any], t.Any]] = {
    "gzip": lambda file: gzip.GzipFile(fileobj=file),
    "bzip2": bz2.BZ2File,
    "xz": functools.partial(lzma.LZMAFile, format=lzma.FORMAT_XZ),
}

#: Receives remarks about complete files.
Remark = t.Callable[[str], object]


class _OverLimit(Exception):
    """A backup unpacks to more than its limit."""


class _Budget:
    """The bytes that the files of one backup may still unpack to."""

    def __init__(self, packed: int) -> None:
        self.limit = self._left = UNPACKED_BASE + UNPACKED_RATIO * packed

    def spend(self, count: int) -> None:
        self._left -= count
        if self._left < 0:
            raise _OverLimit


class _Unpacked:
    """A stream that is being unpacked, and that ends with its budget. It only goes forward."""

    def __init__(self, stream: t.Any, budget: _Budget) -> None:
        self._stream = stream
        self._budget = budget
        self._at = 0

    def read(self, count: int) -> bytes:
        # A header may claim any length for a name.
        data: bytes = self._stream.read(min(count, _PIECE))
        self._budget.spend(len(data))
        self._at += len(data)
        return data

    def tell(self) -> int:
        return self._at

    def seek(self, position: int) -> None:
        if position < self._at:
            raise ValueError("a member begins before the end of the one before it")
        while self._at < position and self.read(position - self._at):
            pass


def format_of(head: bytes) -> str:
    """Return the kind of archive that begins with these bytes; '' if it is none."""
    return "tar" if _is_tar(head) else next((kind for kind, magic in _MAGIC.items() if head.startswith(magic)), "")


def check_published(
    directory: str, paths: t.Iterable[str], remark: Remark = lambda _text: None
) -> tuple[str, list[Problem]]:
    """Like :func:`check`, for a backup that a store has taken already. It is not damaged because it is very large."""
    structure, problems = check(directory, paths, remark)
    for problem in problems:
        if problem.code == OVER_LIMIT:
            remark(f"{problem.message}, so only its checksums were compared.")
    return structure, [problem for problem in problems if problem.code != OVER_LIMIT]


def check(directory: str, paths: t.Iterable[str], remark: Remark = lambda _text: None) -> tuple[str, list[Problem]]:
    """Return what could be checked (``archive``, ``snapshot``, both joined by ``+``, or ``unknown``) and what is
    broken.

    Raises :class:`Unreadable` if the disk fails.
    """
    listed = set(paths)
    kinds = set()
    problems = []
    budget = _Budget(sum(_size(os.path.join(directory, path)) for path in listed))
    for path in sorted(listed):
        try:
            kind, problem = check_file(os.path.join(directory, path), remark, budget)
            if problem:
                problems.append(Problem("TRUNCATED", f"{path} is not a complete {kind} file: {problem}"))
            problems.extend(_table(directory, path, listed))
        except _OverLimit:
            return "unknown", [*problems, Problem(OVER_LIMIT, f"{path} unpacks to more than {budget.limit} bytes")]
        except OSError as error:
            message = f"{error.filename or os.path.join(directory, path)}: {error.strerror or error}"
            raise Unreadable(message, remedy="Check the disk.") from None
        if kind or path.endswith(f"-{sstable.CONTENTS}"):
            kinds.add("archive" if kind else "snapshot")
    return "+".join(sorted(kinds)) or "unknown", problems


def _size(path: str) -> int:
    """Return the size of a file. If it cannot be read, opening it says why."""
    try:
        return os.path.getsize(path)
    except OSError:
        return 0


def check_file(path: str, remark: Remark, budget: _Budget | None = None) -> tuple[str, str]:
    """Return the format of one file ('' if its completeness cannot be checked), and what is wrong ('' if nothing)."""
    budget = budget or _Budget(_size(path))
    with open(path, "rb", _PIECE) as file:
        kind = format_of(file.read(512))
        file.seek(0)
        try:
            if kind == "tar":
                return kind, _tar(file, budget)
            if kind == "zip":
                return kind, _zip(file, budget)
            if kind:
                with _READERS[kind](file) as unpacked:
                    limited = _Unpacked(unpacked, budget)
                    return kind, _tar(limited, budget) if _is_tar(unpacked.peek(512)) else _drain(limited)
        except _OverLimit:
            raise
        except NotImplementedError:
            # A zip that only later versions of Python can read.
            return "", ""
        except Exception as error:
            # Damaged archives make the readers raise nearly anything, even EINVAL for a wrong offset.
            if isinstance(error, OSError) and error.errno not in (None, errno.EINVAL):
                raise
            if kind == "gzip" and "Not a gzipped file" in str(error):
                name = os.path.basename(path)
                remark(f"{name}: other bytes follow the complete gzip data; they were ignored, as gzip does.")
                return kind, ""
            return kind, str(error) or type(error).__name__
    return "", ""


def _is_tar(head: bytes) -> bool:
    return head[257:262] == b"ustar"


def _drain(stream: t.Any) -> str:
    """Read to the end, so that the reader checks the whole stream. Returns "": it raises if the stream is damaged."""
    while stream.read(_PIECE):
        pass
    return ""


#: What ``tarfile`` raises for an empty block.
_END: type[Exception] = tarfile.EOFHeaderError  # type: ignore[attr-defined]


class _Header(tarfile.TarInfo):
    """Records whether an archive has an end marker, because ``tarfile`` also accepts the end of the file."""

    @classmethod
    def fromtarfile(cls, tarfile: t.Any) -> t.Any:
        """Return the next member."""
        try:
            return super().fromtarfile(tarfile)
        except _END:
            tarfile.ended = True
            raise


def _tar(stream: t.Any, budget: _Budget) -> str:
    with tarfile.TarFile(fileobj=stream, tarinfo=_Header) as archive:
        while archive.next() is not None:
            budget.spend(_MEMBER)
            # Otherwise, ``archive`` keeps all members in memory.
            archive.members = []  # type: ignore[attr-defined]
        if not getattr(archive, "ended", False) or stream.read(512) != bytes(512):
            return "it ends without an end-of-archive marker"
    return _drain(stream)


def _zip(file: t.BinaryIO, budget: _Budget) -> str:
    """Read the central directory and all members that are not encrypted."""
    with zipfile.ZipFile(file) as archive:
        for member in archive.infolist():
            budget.spend(_MEMBER)
            if not member.flag_bits & _LOCKED:
                try:
                    with archive.open(member) as content:
                        if member.compress_type in _UNBOUNDED:
                            _drain_in_sips(content, budget)
                        _drain(_Unpacked(content, budget))
                except NotImplementedError:
                    continue
    return ""


def _drain_in_sips(member: t.Any, budget: _Budget) -> None:
    """Read a zip member of which a few kilobytes may unpack to gigabytes."""
    member.MIN_READ_SIZE = _SIP
    budget.spend(_PIECE)
    while data := member.read1(_SIP):
        budget.spend(len(data))


def _table(directory: str, path: str, listed: t.Container[str]) -> t.Iterator[Problem]:
    """Yield the problems of an SSTable that one of its files shows.

    ``TOC.txt`` lists the other files, and ``Digest.crc32`` has the CRC of the data.
    """
    table, _dash, component = path.rpartition("-")
    data = f"{table}-Data.db"
    if not table or component not in (sstable.CONTENTS, "Digest.crc32"):
        return
    with open(os.path.join(directory, path), "rb") as file:
        content = file.read(sstable.LONGEST_CONTENTS + 1)
    if component == sstable.CONTENTS and len(content) > sstable.LONGEST_CONTENTS:
        yield Problem("BAD_CONTENTS", f"{path} is larger than any table of contents that Cassandra writes")
    elif component == sstable.CONTENTS:
        needed = [f"{table}-{suffix}" for suffix in sstable.components(content) if suffix not in sstable.REBUILT]
        for name in [file_name for file_name in needed if file_name not in listed][:_MOST_REPORTED]:
            yield Problem("COMPONENT_MISSING", f"{name} is missing")
    elif data in listed:
        checksum = 0
        for piece in pieces(os.path.join(directory, data)):
            checksum = zlib.crc32(piece, checksum)
        if content.strip() != b"%d" % checksum:
            yield Problem("TRUNCATED", f"{data} does not match the digest written by Cassandra")
