# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decompresses gzip, bzip2 and xz with Python's libraries, and zstd and lz4 with external programs.

A compressed file is a sequence of streams, optionally padded with zeros. Python's file objects silently stop at some
kinds of trailing data, so this module iterates over the streams itself.
"""

from __future__ import annotations

import bz2
import contextlib
import lzma
import re
import subprocess
import typing as t
import zlib
from concurrent.futures import ThreadPoolExecutor

from . import compression_frames
from .streams import PIECE, SIP, DamagedArchiveError, NotCheckableError, Stream, UnpackBudget

MAGIC = {
    "gzip": b"\x1f\x8b\x08",
    "bzip2": b"BZh",
    "xz": b"\xfd7zXZ\0",
    "zstd": compression_frames.ZSTD,
    "lz4": compression_frames.LZ4,
}
_FRAMES = {"zstd": compression_frames.read_zstd_frame, "lz4": compression_frames.read_lz4_frame}
#: Empty compressed files, used to test that a program works
_EMPTY = {
    "zstd": compression_frames.ZSTD + bytes.fromhex("2000010000"),
    "lz4": compression_frames.LZ4 + bytes.fromhex("60408200000000"),
}
#: The end of an xz stream: a CRC32, the index size and flags that it covers, and the magic bytes
_XZ_FOOTER_SIZE = 12
_XZ_FOOTER_END = re.compile(rb"\x00[\x00-\x0f]YZ")

Pieces = t.Generator[bytes, None, None]


def unpack_streams(kind: str, stream: Stream, budget: UnpackBudget) -> Pieces:
    """Yield the content of all consecutive streams, leaving any trailing bytes in ``stream``."""
    if kind in _FRAMES:
        yield from _unpack_with_program(kind, _read_frames(kind, stream, budget))
        return
    while _has_another_stream(stream, (MAGIC[kind],)):
        budget.spend(UnpackBudget.HEADER)
        if kind == "gzip":
            yield from _inflate_gzip(stream)
        elif kind == "bzip2":
            yield from _decompress_stream(stream, bz2.BZ2Decompressor())
        else:
            yield from _decompress_xz(stream)


def _has_another_stream(stream: Stream, magics: tuple[bytes, ...]) -> bool:
    """Skip any padding and return whether another stream follows."""
    stream.skip_zeros()
    head = stream.peek(len(magics[0]))
    if head in magics:
        return True
    if head and any(magic.startswith(head) for magic in magics):
        raise DamagedArchiveError("it ends in the middle of a stream header")
    return False


def _peek_more(stream: Stream) -> bytes:
    data = stream.peek(SIP)
    if not data:
        raise DamagedArchiveError("it ends in the middle of a stream")
    return data


def _inflate_gzip(stream: Stream) -> t.Iterator[bytes]:
    decoder = zlib.decompressobj(wbits=16 + zlib.MAX_WBITS)
    while not decoder.eof:
        data = _peek_more(stream)
        yield decoder.decompress(data, PIECE)
        left = decoder.unused_data if decoder.eof else decoder.unconsumed_tail
        stream.advance(len(data) - len(left))


def _decompress_stream(stream: Stream, decoder: bz2.BZ2Decompressor | lzma.LZMADecompressor) -> t.Iterator[bytes]:
    given = 0
    while not decoder.eof:
        data = b""
        if decoder.needs_input:
            stream.advance(given)
            data = _peek_more(stream)
            given = len(data)
        yield decoder.decompress(data, PIECE)
    stream.advance(given - len(decoder.unused_data))


def _decompress_xz(stream: Stream) -> t.Iterator[bytes]:
    """Yield one stream's content. If that would need too much memory, only check the stream for truncation."""
    try:
        yield from _decompress_stream(stream, lzma.LZMADecompressor(lzma.FORMAT_XZ, compression_frames.MEMORY_LIMIT))
    except lzma.LZMAError as error:
        # Only the message distinguishes this error from damage.
        if "memory usage limit" not in str(error).lower():
            raise
        _skip_to_xz_footer(stream)
        raise NotCheckableError(compression_frames.describe_memory_limit("xz")) from None


def _skip_to_xz_footer(stream: Stream) -> None:
    while len(data := stream.peek(SIP)) >= _XZ_FOOTER_SIZE:
        ends = (match.end() for match in _XZ_FOOTER_END.finditer(data))
        footers = (data[end - _XZ_FOOTER_SIZE : end] for end in ends if end >= _XZ_FOOTER_SIZE)
        if any(zlib.crc32(footer[4:10]).to_bytes(4, "little") == footer[:4] for footer in footers):
            return
        # A footer may straddle two pieces.
        stream.advance(len(data) - _XZ_FOOTER_SIZE + 1)
    raise DamagedArchiveError("it ends in the middle of a stream")


def _read_frames(kind: str, stream: Stream, budget: UnpackBudget) -> t.Iterator[bytes]:
    """Yield the data frames. After a frame that cannot be decompressed, only check the rest for truncation."""
    obstacle = ""
    while _has_another_stream(stream, (MAGIC[kind], *compression_frames.SKIPPABLE)):
        if stream.peek(4) in compression_frames.SKIPPABLE:
            compression_frames.skip_skippable_frames(stream, budget)
            continue
        budget.spend(UnpackBudget.HEADER)
        frame = _FRAMES[kind](stream, budget)
        obstacle = obstacle or frame.obstacle
        if obstacle:
            Stream(frame.rest).drain()
        else:
            yield frame.header
            yield from frame.rest
    if obstacle:
        raise NotCheckableError(obstacle)


def _unpack_with_program(program: str, packed: t.Iterator[bytes]) -> Pieces:
    """Yield a decompression program's output. The program is killed when the caller stops reading."""
    try:
        # pylint: disable-next=ansible-bad-function  # run_command cannot stream an archive
        process = subprocess.Popen(
            [program, "-dc"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        )
    except OSError:
        Stream(packed).drain()
        raise NotCheckableError(_describe_missing_program(program)) from None
    with process, ThreadPoolExecutor(max_workers=1) as thread:
        try:
            feeding = thread.submit(_feed_program, t.cast("t.IO[bytes]", process.stdin), packed)
            output = t.cast("t.IO[bytes]", process.stdout)
            while piece := output.read(PIECE):
                yield piece
            process.wait()
        finally:
            process.kill()
    # Report frame errors first, because they are more informative than an exit code.
    feeding.result()
    if process.returncode == 0:
        return
    Stream(packed).drain()
    if process.returncode < 0:
        raise NotCheckableError(f"{program} was ended by signal {-process.returncode}; check the memory of the store")
    if not _program_works(program):
        raise NotCheckableError(_describe_missing_program(program))
    raise DamagedArchiveError(f"{program} cannot unpack it (exit code {process.returncode})")


def _feed_program(pipe: t.IO[bytes], pieces: t.Iterator[bytes]) -> None:
    """Write to a program until all data has been sent or the program exits."""
    with contextlib.suppress(BrokenPipeError), pipe:
        for piece in pieces:
            pipe.write(piece)


def _program_works(program: str) -> bool:
    """Return whether a program can unpack a valid file. A broken program must not make good backups look damaged."""
    # pylint: disable-next=ansible-bad-function  # archives are read without an AnsibleModule
    return subprocess.run([program, "-dc"], input=_EMPTY[program], capture_output=True, check=False).returncode == 0


def _describe_missing_program(program: str) -> str:
    return f"the store has no working program {program}; install the package {program} there, and verify again"
