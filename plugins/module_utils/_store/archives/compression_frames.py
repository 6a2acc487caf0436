# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Walks zstd and lz4 frames from header to header without decompressing them.

This detects truncation even if the store lacks the programs. Unlike their exit codes, it also distinguishes damage from
padding and from frames that need a dictionary. The formats are defined by RFC 8878 and the lz4 frame format
specification.
"""

from __future__ import annotations

import typing as t

from .streams import DamagedArchiveError, Stream, UnpackBudget

ZSTD = b"\x28\xb5\x2f\xfd"
LZ4 = b"\x04\x22\x4d\x18"
#: Skippable frames hold other programs' data, and may appear anywhere in both formats. ``pzstd`` starts with one.
SKIPPABLE = tuple(bytes([first]) + b"\x2a\x4d\x18" for first in range(0x50, 0x60))
#: Bytes of memory that decompression may use. This is the default limit of ``zstd`` for one frame.
MEMORY_LIMIT = 128 << 20
_NEEDS_DICTIONARY = "it was compressed with a dictionary"
_CHECKSUM = 4


class Frame(t.NamedTuple):
    """A frame whose header has been read. ``obstacle`` is the reason, if any, why it cannot be unpacked here."""

    header: bytes
    rest: t.Iterator[bytes]
    obstacle: str


def skip_skippable_frames(stream: Stream, budget: UnpackBudget) -> None:
    """Skip any skippable frames at the current position."""
    while stream.peek(4) in SKIPPABLE:
        budget.spend(UnpackBudget.HEADER)
        size = _parse_number(_read_exactly(stream, 8)[4:])
        for _piece in _read_pieces(stream, size):
            pass


def strip_skippable_frames(head: bytes) -> bytes:
    """Return the beginning of a file without its skippable frames."""
    while head.startswith(SKIPPABLE):
        head = head[8 + _parse_number(head[4:8]) :]
    return head


def read_zstd_frame(stream: Stream, budget: UnpackBudget) -> Frame:
    """Read the next zstd frame's header."""
    start = _read_exactly(stream, 5)
    flags = start[4]
    is_one_segment = bool(flags & 0x20)
    window = _read_exactly(stream, 0 if is_one_segment else 1)
    dictionary = _read_exactly(stream, (0, 1, 2, 4)[flags & 0x03])
    content_size = _read_exactly(stream, (int(is_one_segment), 2, 4, 8)[flags >> 6])
    memory = _parse_number(content_size) if is_one_segment else _compute_window_size(window[0])
    obstacle = ""
    if _parse_number(dictionary):
        obstacle = _NEEDS_DICTIONARY
    elif memory > MEMORY_LIMIT:
        obstacle = describe_memory_limit("zstd")
    blocks = _read_zstd_blocks(stream, budget, has_checksum=bool(flags & 0x04))
    return Frame(start + window + dictionary + content_size, blocks, obstacle)


def describe_memory_limit(program: str) -> str:
    return f"{program} would need more than {MEMORY_LIMIT >> 20} MiB of memory for it"


def _compute_window_size(descriptor: int) -> int:
    base = 1 << (10 + (descriptor >> 3))
    return base + base // 8 * (descriptor & 0x07)


def _read_zstd_blocks(stream: Stream, budget: UnpackBudget, has_checksum: bool) -> t.Iterator[bytes]:
    is_last = False
    while not is_last:
        budget.spend(UnpackBudget.HEADER)
        header = _read_zstd_block_header(stream)
        fields = _parse_number(header)
        is_last = bool(fields & 0x01)
        repeats_one_byte = fields & 0x06 == 0x02
        yield header
        yield from _read_pieces(stream, 1 if repeats_one_byte else fields >> 3)
    yield _read_exactly(stream, _CHECKSUM if has_checksum else 0)


def _read_zstd_block_header(stream: Stream) -> bytes:
    """Return the next non-empty block's header. A zero-filled file contains millions of empty blocks."""
    if stream.peek(3) != bytes(3):
        return _read_exactly(stream, 3)
    zeros_of_header = stream.skip_zeros() % 3
    return bytes(zeros_of_header) + _read_exactly(stream, 3 - zeros_of_header)


def read_lz4_frame(stream: Stream, budget: UnpackBudget) -> Frame:
    """Read the next lz4 frame's header."""
    start = _read_exactly(stream, 6)
    flags = start[4]
    content_size = _read_exactly(stream, 8 if flags & 0x08 else 0)
    dictionary = _read_exactly(stream, 4 if flags & 0x01 else 0)
    header_checksum = _read_exactly(stream, 1)
    blocks = _read_lz4_blocks(stream, budget, each_has_checksum=bool(flags & 0x10), has_checksum=bool(flags & 0x04))
    return Frame(start + content_size + dictionary + header_checksum, blocks, _NEEDS_DICTIONARY if dictionary else "")


def _read_lz4_blocks(
    stream: Stream, budget: UnpackBudget, each_has_checksum: bool, has_checksum: bool
) -> t.Iterator[bytes]:
    end_mark = bytes(4)
    while (header := _read_exactly(stream, 4)) != end_mark:
        budget.spend(UnpackBudget.HEADER)
        size = _parse_number(header) & 0x7FFFFFFF
        yield header
        yield from _read_pieces(stream, size + (_CHECKSUM if each_has_checksum else 0))
    yield end_mark + _read_exactly(stream, _CHECKSUM if has_checksum else 0)


def _read_pieces(stream: Stream, count: int) -> t.Iterator[bytes]:
    """Yield exactly ``count`` bytes."""
    while count:
        piece = stream.read(count)
        if not piece:
            raise DamagedArchiveError("it ends in the middle of a frame")
        count -= len(piece)
        yield piece


def _read_exactly(stream: Stream, count: int) -> bytes:
    return b"".join(_read_pieces(stream, count))


def _parse_number(data: bytes) -> int:
    return int.from_bytes(data, "little")
