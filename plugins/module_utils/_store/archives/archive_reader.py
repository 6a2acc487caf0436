# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Identifies an archive by its content and reads it to the end."""

from __future__ import annotations

import contextlib
import errno
import tarfile
import typing as t
import zipfile

from . import compression_frames, unpacking
from .streams import PIECE, DamagedArchiveError, FileStream, NotCheckableError, Stream, UnpackBudget, UnpackLimitError

#: Number of leading bytes needed to identify a file's format
HEAD = tarfile.BLOCKSIZE
UNKNOWN_FORMAT = "the format is unknown, or encrypted"
OTHER_BYTES = "other bytes follow the end of an archive"
_MAGIC = {**unpacking.MAGIC, "zip": b"PK\x03\x04"}
#: Positions of the magic string and the checksum in a tar header
_TAR_MARK, _TAR_CHECKSUM = slice(257, 262), slice(148, 156)
#: Maximum number of nested compression layers
_MOST_LAYERS = 3
#: Flags of zip members that cannot be read: encrypted ones and patches.
_LOCKED = 0x1 | 0x20 | 0x40
#: Zip methods for which ``zipfile`` decompresses all its input into memory, and the read size to use for them
_UNBOUNDED, _SIP = (zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA), 128


class ArchiveResult(t.NamedTuple):
    """The result of reading one file. The file is complete if both ``damage`` and ``not_checked`` are empty."""

    kind: str
    damage: str = ""
    not_checked: str = ""


def detect_archive_format(head: bytes) -> str:
    """Identify an archive format from a file's first bytes. Return an empty string if it is not an archive."""
    if _is_tar(head):
        return "tar"
    if head.startswith(compression_frames.SKIPPABLE):
        return "lz4" if compression_frames.strip_skippable_frames(head).startswith(compression_frames.LZ4) else "zstd"
    return next((kind for kind, magic in _MAGIC.items() if head.startswith(magic)), "")


def check_archive(file: t.BinaryIO, budget: UnpackBudget) -> ArchiveResult:
    """Read a file to the end. Raises :class:`UnpackLimitError`, or ``OSError`` on a disk error."""
    stream = FileStream(file)
    kind = detect_archive_format(stream.peek(HEAD))
    if not kind:
        return ArchiveResult("", not_checked=UNKNOWN_FORMAT)
    try:
        why = _read_zip(file, budget) if kind == "zip" else _read_content(stream, budget, _MOST_LAYERS)
    except UnpackLimitError:
        raise
    except NotCheckableError as error:
        why = str(error)
    except NotImplementedError:
        why = "the Python of the store does not know this kind of zip"
    except MemoryError:
        why = "the store has too little memory to unpack it"
    except Exception as error:
        # Damaged archives make the readers raise nearly anything, even EINVAL for a wrong offset.
        if isinstance(error, OSError) and error.errno not in (None, errno.EINVAL):
            raise
        return ArchiveResult(kind, damage=str(error) or type(error).__name__)
    return ArchiveResult(kind, not_checked=why)


def _read_content(stream: Stream, budget: UnpackBudget, layers: int) -> str:
    """Read a stream and its nested content. Return the reason why any part could not be checked, if there is one."""
    kind = detect_archive_format(stream.peek(HEAD))
    if kind == "tar":
        why = _read_tars(stream, budget)
    elif kind in unpacking.MAGIC and layers:
        why = _read_compressed(kind, stream, budget, layers)
    else:
        why = f"a {kind} file is packed into another one" if kind else ""
    stream.drain()
    return why


def _read_compressed(kind: str, stream: Stream, budget: UnpackBudget, layers: int) -> str:
    if stream.peek(4) in compression_frames.SKIPPABLE:
        # Only the first data frame distinguishes zstd from lz4.
        compression_frames.skip_skippable_frames(stream, budget)
        if not stream.peek(1):
            raise DamagedArchiveError("it ends before the first data frame")
        kind = "lz4" if stream.peek(4) == compression_frames.LZ4 else "zstd"
    with contextlib.closing(unpacking.unpack_streams(kind, stream, budget)) as pieces:
        why = _read_content(Stream(budget.count_pieces(pieces)), budget, layers - 1)
    return why or (OTHER_BYTES if stream.peek(1) else "")


def _is_tar(head: bytes) -> bool:
    """Return whether this is a tar member header. The oldest tar format has a checksum but no magic string."""
    if head[_TAR_MARK] == b"ustar":
        return True
    # ``tarfile`` reads an empty field as 0, and other data can add up to that by chance.
    states_checksum = head[_TAR_CHECKSUM].strip(b" \0").isdigit()
    if not states_checksum:
        return False
    try:
        tarfile.TarInfo.frombuf(head[:HEAD], "utf-8", "surrogateescape")
    except tarfile.HeaderError:
        return False
    return True


#: What ``tarfile`` raises for an empty block.
_END: type[Exception] = tarfile.EOFHeaderError  # type: ignore[attr-defined]


class _TarHeader(tarfile.TarInfo):
    """Records whether an archive has an end marker, because ``tarfile`` also accepts the end of the file."""

    @classmethod
    def fromtarfile(cls, tarfile: t.Any) -> t.Any:
        """Return the next member."""
        try:
            return super().fromtarfile(tarfile)
        except _END:
            tarfile.ended = True
            raise


def _read_tars(stream: Stream, budget: UnpackBudget) -> str:
    """Read a tar archive and any further archives appended to it."""
    while _is_tar(stream.peek(HEAD)):
        _read_tar(stream, budget)
        stream.skip_zeros()
    return OTHER_BYTES if stream.peek(1) else ""


def _read_tar(stream: t.Any, budget: UnpackBudget) -> None:
    with tarfile.TarFile(fileobj=stream, tarinfo=_TarHeader) as archive:
        while archive.next() is not None:
            budget.spend(UnpackBudget.HEADER)
            # Otherwise, ``archive`` keeps all members in memory.
            archive.members = []  # type: ignore[attr-defined]
        if not getattr(archive, "ended", False) or stream.read(HEAD) != bytes(HEAD):
            raise DamagedArchiveError("it ends without an end-of-archive marker")


def _read_zip(file: t.BinaryIO, budget: UnpackBudget) -> str:
    """Read the central directory and all readable members. Return the reason if any member is unreadable."""
    with zipfile.ZipFile(file) as archive:
        members = archive.infolist()
        reasons = [_read_zip_member(archive, member, budget) for member in members]
    # If a zip is truncated just after a nested zip, ``zipfile`` reads the nested zip's directory instead.
    if not any(member.header_offset == 0 for member in members):
        return "the directory of a zip lacks its first member"
    return next(filter(None, reasons), "")


def _read_zip_member(archive: zipfile.ZipFile, member: zipfile.ZipInfo, budget: UnpackBudget) -> str:
    budget.spend(UnpackBudget.HEADER)
    if member.flag_bits & _LOCKED:
        return "a member of a zip is encrypted"
    try:
        with archive.open(member) as content:
            if member.compress_type in _UNBOUNDED:
                _drain_in_small_reads(content, budget)
            while data := content.read(PIECE):
                budget.spend(len(data))
    except NotImplementedError:
        return "the Python of the store does not know the compression of a member of a zip"
    return ""


def _drain_in_small_reads(member: t.Any, budget: UnpackBudget) -> None:
    """Read a zip member in small steps, because a few kilobytes may unpack to gigabytes."""
    member.MIN_READ_SIZE = _SIP
    budget.spend(PIECE)
    while data := member.read1(_SIP):
        budget.spend(len(data))
