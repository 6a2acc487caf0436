# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""An SFTP version 3 client that runs over an SSH channel.

``paramiko.SFTPClient`` was measured to read 2.5 times more slowly, and a single non-UTF-8 name breaks its listings.
Specification: draft-ietf-secsh-filexfer-02, and OpenSSH's PROTOCOL file for the extensions.
"""

from __future__ import annotations

import contextlib
import errno
import os
import posixpath
import stat
import struct
import typing as t

from .._base.errors import DsmError
from .throttle import UNLIMITED, Throttle

_INIT, _OPEN, _CLOSE, _READ, _WRITE, _LSTAT, _OPENDIR, _READDIR, _REMOVE = 1, 3, 4, 5, 6, 7, 11, 12, 13
_MKDIR, _RMDIR, _REALPATH, _STAT, _RENAME, _EXTENDED = 14, 15, 16, 17, 18, 200
_VERSION, _STATUS, _HANDLE, _DATA, _NAME, _ATTRS, _EXTENDED_REPLY = 2, 101, 102, 103, 104, 105, 201
_EOF = 1
#: Status codes that map to a specific errno. A full disk is reported only as a general failure.
_ERRORS = {2: errno.ENOENT, 3: errno.EACCES}
#: Request sizes: the most that fits in OpenSSH's largest packet, and the most that every server returns at once
LONGEST, SHORTEST = 255 << 10, 32 << 10
#: Limits on a session's outstanding requests, in bytes and in pieces
AHEAD, TOGETHER = 10 * LONGEST, 64
#: Size limit for one directory listing (name bytes plus 64 per entry), so that an endless one cannot exhaust memory
LONGEST_LISTING = 128 << 20
#: Bytes that a login shell may print before it starts the server
_LONGEST_BANNER = 64 << 10
#: The first character of a line that ``ls -l`` prints, and the type of the file
_TYPES = {b"-": stat.S_IFREG, b"d": stat.S_IFDIR, b"l": stat.S_IFLNK}


class FileAttributes(t.NamedTuple):
    """A file's attributes. Times are in seconds since the epoch, according to the host's clock.

    ``changed_ns`` is the ctime in nanoseconds, or 0 over SFTP, which does not report it. Because ctime cannot be set,
    it reveals a replacement with the same size and mtime. Inode numbers are unsuitable because some mounts change them
    at any time.

    ``archived`` means that the object is in a bucket storage class that cannot be read immediately. ``key`` is the
    object's exact name in the bucket, and ``etag`` identifies its version.
    """

    size: int
    mode: int
    mtime: int
    changed_ns: int = 0
    archived: bool = False
    key: str = ""
    etag: str = ""


class FilePiece(t.NamedTuple):
    """Bytes ``start`` to ``end`` of a file.

    ``copy`` is the file's path in the stored backup, and ``listed`` holds its attributes at the time of listing.
    """

    path: str
    start: int
    end: int
    copy: str = ""
    listed: FileAttributes | None = None


class ConnectionLost(DsmError):
    """The connection was closed or stalled. The transfer can be retried."""

    default_code = "CONNECTION_LOST"


class ProtocolError(ConnectionLost):
    """The other side does not speak SFTP version 3."""

    def __init__(self, why: str) -> None:
        super().__init__(f"The SFTP server sent an invalid response ({why}).", "", "Check the sshd log on that host.")


class EndOfFile(OSError):
    """There is nothing more to read."""


def encode_string(value: str | bytes) -> bytes:
    """Encode a string with a length prefix. Names need not be UTF-8."""
    data = value.encode("utf-8", "surrogateescape") if isinstance(value, str) else value
    return struct.pack(">I", len(data)) + data


class _PacketBody:
    """Reads fields from a packet body."""

    def __init__(self, data: memoryview) -> None:
        self.rest = data

    def take(self, count: int) -> bytes:
        if count > len(self.rest):
            raise ProtocolError("a packet is shorter than its fields")
        taken = self.rest[:count]
        self.rest = self.rest[count:]
        return bytes(taken)

    def number(self, size: int = 4) -> int:
        return int.from_bytes(self.take(size), "big")

    def text(self) -> bytes:
        return self.take(self.number())

    def attributes(self) -> FileAttributes:
        flags = self.number()
        size = self.number(8) if flags & 1 else 0
        self.take(8 if flags & 2 else 0)
        mode = self.number() if flags & 4 else 0
        mtime = self.number(8) & 0xFFFFFFFF if flags & 8 else 0
        for _index in range(2 * self.number() if flags & 0x80000000 else 0):
            self.text()
        return FileAttributes(size, mode, mtime)


class _PendingReads:
    """The requests in flight during one call to :meth:`SftpSession.fetch`."""

    def __init__(self) -> None:
        #: the handle of each file; empty while the server has not responded
        self.handles: dict[str, bytes] = {}
        #: the pieces in progress, with the bytes received so far
        self.received: dict[FilePiece, bytes] = {}
        #: the piece for each outstanding request, keyed by request number
        self.requests: dict[int, FilePiece] = {}
        #: files that were requested while no other file could be open
        self.opened_alone: set[str] = set()

    def is_open(self, path: str) -> bool:
        """Return whether the server has returned a handle for the file."""
        return bool(self.handles.get(path))

    def has_room(self) -> bool:
        """Return whether another piece can be requested."""
        return len(self.received) < TOGETHER and sum(piece.end - piece.start for piece in self.received) < AHEAD


class SftpSession:
    """One SFTP session. File errors raise OSError with the file's path.

    Connection errors raise :class:`ConnectionLost`, which the ``lost`` callback builds from the original exception.
    """

    def __init__(self, channel: t.Any, lost: t.Callable[[BaseException], ConnectionLost]) -> None:
        self._channel = channel
        self._lost = lost
        self._data = memoryview(b"")
        self._number = 0
        #: bytes that the server returns for one request: ``sftp-server`` before OpenSSH 8.6 has a limit of 64 KiB
        self._longest = LONGEST
        #: whether the server has refused to open a file, possibly because another file was open
        self._one_at_a_time = False
        channel.sendall(struct.pack(">IBI", 5, _INIT, 3))
        self._skip_banner()
        kind, body = self._packet()
        if kind != _VERSION or body.number() != 3:
            raise ProtocolError("the response is not from a server for SFTP version 3")
        self._extensions = bytes(body.rest)

    def forget(self) -> None:
        """Do nothing, because this session does not cache listings."""

    def close(self) -> None:
        """Close the connection."""
        self._channel.get_transport().close()

    # -- packets ----------------------------------------------------------------------------------------------------
    def _fill(self, count: int) -> None:
        parts = [self._data]
        have = len(self._data)
        while have < count:
            parts.append(self._channel.recv(1 << 20))
            if not parts[-1]:
                raise EOFError
            have += len(parts[-1])
        if len(parts) > 1:
            self._data = memoryview(b"".join(parts))

    def _skip_banner(self) -> None:
        """Discard any text that the user's shell prints before starting the server. Packets start with a zero byte."""
        self._fill(1)
        # If the session ends or stalls instead, the banner text explains why.
        with contextlib.suppress(Exception):
            while 0 not in self._data and len(self._data) < _LONGEST_BANNER:
                self._fill(len(self._data) + 1)
        banner, zero, _rest = bytes(self._data).partition(b"\0")
        if not zero:
            raise ProtocolError(f"the response is not from an SFTP server: {format_host_output(banner)}")
        self._data = self._data[len(banner) :]

    def _packet(self) -> tuple[int, _PacketBody]:
        self._fill(5)
        length, kind = struct.unpack_from(">IB", self._data)
        if not 1 <= length <= 1 << 28:
            raise ProtocolError(f"the response is not from an SFTP server: {format_host_output(bytes(self._data))}")
        self._fill(4 + length)
        body = self._data[5 : 4 + length]
        self._data = self._data[4 + length :]
        return kind, _PacketBody(body)

    def _send(self, kind: int, payload: bytes) -> int:
        """Send a request and return its ID."""
        self._number += 1
        try:
            self._channel.sendall(struct.pack(">IBI", len(payload) + 5, kind, self._number) + payload)
        except Exception as error:
            raise self._lost(error) from None
        return self._number

    def _receive(self, waiting: t.Container[int]) -> tuple[int, int, _PacketBody]:
        """Return the ID, type and fields of the next response to one of these requests, ignoring other responses."""
        try:
            while True:
                kind, body = self._packet()
                number = body.number()
                if number in waiting:
                    return number, kind, body
        except ConnectionLost:
            raise
        except Exception as error:
            raise self._lost(error) from None

    def _expect(self, expected: int, kind: int, body: _PacketBody, path: str) -> _PacketBody:
        """Return a response's body, or raise its error as :class:`EndOfFile`, OSError or :class:`ProtocolError`."""
        if kind == _STATUS:
            code = body.number()
            if code == _EOF:
                raise EndOfFile(errno.ENODATA, "unexpected end of file", path)
            if code or expected != _STATUS:
                number = _ERRORS.get(code, errno.EIO)
                raise OSError(number, format_host_output(body.text()) or os.strerror(number), path)
        elif kind != expected:
            raise ProtocolError(f"packet type {kind} instead of {expected}")
        return body

    def _call(self, kind: int, payload: bytes, expected: int, path: str) -> _PacketBody:
        number = self._send(kind, payload)
        return self._expect(expected, *self._receive((number,))[1:], path)

    # -- metadata ---------------------------------------------------------------------------------------------------
    def _lstat(self, path: str) -> FileAttributes:
        return self._call(_LSTAT, encode_string(path), _ATTRS, path).attributes()

    def lstat(self, path: str) -> FileAttributes:
        """Return a path's attributes without following a symbolic link."""
        found = self._lstat(path)
        above, name = posixpath.split(path.rstrip("/"))
        if stat.S_IFMT(found.mode) or not name:
            return found
        # This server reports file types only in directory listings.
        return next((attributes for entry, attributes in self.listdir(above or ".") if entry == name), found)

    def realpath(self, path: str) -> str:
        """Return the canonical path."""
        body = self._call(_REALPATH, encode_string(path), _NAME, path)
        body.number()
        return body.text().decode("utf-8", "surrogateescape")

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        """Return the names and attributes of a directory's entries, sorted by name. Links are not followed."""
        handle = self._call(_OPENDIR, encode_string(path), _HANDLE, path).text()
        found: list[tuple[str, FileAttributes]] = []
        waiting: set[int] = set()
        size = 0
        more = True
        while more or waiting:
            while more and len(waiting) < 4:
                waiting.add(self._send(_READDIR, encode_string(handle)))
            number, kind, body = self._receive(waiting)
            waiting.discard(number)
            try:
                self._expect(_NAME, kind, body, path)
            except EndOfFile:
                more = False
                continue
            count = body.number()
            if not count:
                raise ProtocolError("a directory listing packet contains no names")
            for _index in range(count):
                name = body.text()
                line = body.text()
                size += 64 + len(name)
                attributes = body.attributes()
                if not stat.S_IFMT(attributes.mode):
                    # Some servers report the file type only in the human-readable long name.
                    attributes = attributes._replace(mode=attributes.mode | _TYPES.get(line[:1], 0))
                found.append((name.decode("utf-8", "surrogateescape"), attributes))
            if size > LONGEST_LISTING:
                raise OSError(errno.EFBIG, f"the directory listing is larger than {LONGEST_LISTING >> 20} MiB", path)
        # Do not wait for the response, because an error would make no difference.
        self._send(_CLOSE, encode_string(handle))
        # Some servers list names without any attributes.
        return sorted(
            (name, attributes if attributes.mode else self._lstat(f"{path}/{name}"))
            for name, attributes in found
            if name not in (".", "..")
        )

    def mkdir(self, path: str) -> None:
        """Create a directory that only this user can access."""
        self._call(_MKDIR, encode_string(path) + struct.pack(">II", 4, 0o700), _STATUS, path)

    def remove(self, path: str) -> None:
        """Remove a file."""
        self._call(_REMOVE, encode_string(path), _STATUS, path)

    def rmdir(self, path: str) -> None:
        """Remove an empty directory."""
        self._call(_RMDIR, encode_string(path), _STATUS, path)

    def rename(self, old: str, new: str) -> None:
        """Rename a file or directory."""
        self._call(_RENAME, encode_string(old) + encode_string(new), _STATUS, new)

    def space(self, path: str) -> tuple[int, int] | None:
        """Return the free bytes and inodes available to this user, or None if the server does not report them."""
        if b"statvfs@openssh.com" not in self._extensions:
            return None
        body = self._call(_EXTENDED, encode_string("statvfs@openssh.com") + encode_string(path), _EXTENDED_REPLY, path)
        values = [body.number(8) for _index in range(8)]
        return values[1] * values[4], values[7]

    # -- files ------------------------------------------------------------------------------------------------------
    def read(self, path: str, limit: int, throttle: Throttle = UNLIMITED) -> bytes:
        """Read a small file. Raises OSError (EFBIG if it has more than ``limit`` bytes)."""
        size = self._call(_STAT, encode_string(path), _ATTRS, path).attributes().size
        if size > limit:
            raise OSError(errno.EFBIG, f"is larger than {limit} bytes", path)
        return b"".join(self.stream(path, size, throttle))

    def stream_whole(self, path: str, throttle: Throttle) -> t.Iterator[bytes]:
        """Yield a file's entire current content in order, whatever its size."""
        return self.stream(path, self._call(_STAT, encode_string(path), _ATTRS, path).attributes().size, throttle)

    def stream(self, path: str, size: int, throttle: Throttle = UNLIMITED) -> t.Iterator[bytes]:
        """Yield the first ``size`` bytes of a file, in order."""
        length = min(LONGEST, throttle.size_request(TOGETHER))

        def cut() -> t.Iterator[FilePiece]:
            for start in range(0, size, length):
                end = min(start + length, size)
                throttle.wait_for(end - start)
                yield FilePiece(path, start, end)

        pieces = cut()
        at = 0
        early = {}
        for piece, data in self.fetch(lambda _longest: next(pieces, None)):
            early[piece.start] = data
            while at in early:
                yield early[at]
                at += len(early.pop(at))

    def fetch(self, following: t.Callable[[int], FilePiece | None]) -> t.Iterator[tuple[FilePiece, bytes]]:
        """Read pieces of files and yield each with its data, not necessarily in order.

        Requests are pipelined, and files are opened while others are being read. ``following`` receives the preferred
        length and returns the next piece. Raises :class:`EndOfFile` if a file ends before its piece does.
        """
        reads = _PendingReads()
        while True:
            self._request_more(reads, following)
            self._close_finished(reads)
            if reads.received and not reads.handles:
                # These pieces had to wait until the previous file was closed.
                first, *_others = reads.received
                self._request_handle(reads, first)
            if not reads.requests:
                return
            number, kind, body = self._receive(reads.requests)
            piece = reads.requests.pop(number)
            if not reads.is_open(piece.path):
                self._take_handle(reads, piece.path, kind, body)
                continue
            data = self._expect(_DATA, kind, body, piece.path).text()
            reads.received[piece] += data
            reached = piece.start + len(reads.received[piece])
            if not data or reached > piece.end:
                raise ProtocolError("the data does not match the requested range")
            if reached == piece.end:
                yield piece, reads.received.pop(piece)
            else:
                # The server returned less than was requested, so limit later pieces to that length.
                self._longest = max(SHORTEST, len(data))
                self._request_data(reads, piece)

    def _request_more(self, reads: _PendingReads, following: t.Callable[[int], FilePiece | None]) -> None:
        """Request more pieces until the pipeline is full or none remain."""
        while reads.has_room():
            piece = following(self._longest)
            if piece is None:
                return
            reads.received[piece] = b""
            if reads.is_open(piece.path):
                self._request_data(reads, piece)
            else:
                self._request_handle(reads, piece)

    def _request_handle(self, reads: _PendingReads, piece: FilePiece) -> None:
        """Request a handle for a piece's file, unless already requested or another file must be closed first."""
        must_wait = self._one_at_a_time and reads.handles
        if piece.path in reads.handles or must_wait:
            return
        if self._one_at_a_time:
            reads.opened_alone.add(piece.path)
        reads.handles[piece.path] = b""
        reads.requests[self._send(_OPEN, encode_string(piece.path) + struct.pack(">II", 1, 0))] = piece

    def _request_data(self, reads: _PendingReads, piece: FilePiece) -> None:
        """Request a piece's remaining bytes."""
        offset = piece.start + len(reads.received[piece])
        request = reads.handles[piece.path] + struct.pack(">QI", offset, piece.end - offset)
        reads.requests[self._send(_READ, request)] = piece

    def _take_handle(self, reads: _PendingReads, path: str, kind: int, body: _PacketBody) -> None:
        """Process the response to :meth:`_request_handle` and request that file's pieces. Raises OSError."""
        try:
            reads.handles[path] = encode_string(self._expect(_HANDLE, kind, body, path).text())
        except OSError as error:
            if path in reads.opened_alone or error.errno == errno.ENOENT:
                raise
            # Some servers allow one open file in a session.
            self._one_at_a_time = True
            del reads.handles[path]
            return
        for piece in reads.received:
            if piece.path == path:
                self._request_data(reads, piece)

    def _close_finished(self, reads: _PendingReads) -> None:
        """Close the files that have no outstanding pieces."""
        for path in reads.handles.keys() - {piece.path for piece in reads.received}:
            self._send(_CLOSE, reads.handles.pop(path))

    def write(self, path: str, pieces: t.Iterable[bytes]) -> None:
        """Write a new file with mode 0600, and sync it to disk if the server supports this."""
        handle = encode_string(
            self._call(_OPEN, encode_string(path) + struct.pack(">III", 0x1A, 4, 0o600), _HANDLE, path).text()
        )
        waiting: set[int] = set()
        at = 0
        try:
            for piece in pieces:
                for start in range(0, len(piece), LONGEST):
                    part = piece[start : start + LONGEST]
                    waiting.add(self._send(_WRITE, handle + struct.pack(">Q", at) + encode_string(part)))
                    at += len(part)
                    while len(waiting) >= AHEAD // LONGEST:
                        self._written(waiting, path)
            while waiting:
                self._written(waiting, path)
            if b"fsync@openssh.com" in self._extensions:
                self._call(_EXTENDED, encode_string("fsync@openssh.com") + handle, _STATUS, path)
        finally:
            self._call(_CLOSE, handle, _STATUS, path)

    def _written(self, waiting: set[int], path: str) -> None:
        number, kind, body = self._receive(waiting)
        waiting.discard(number)
        self._expect(_STATUS, kind, body, path)


def format_host_output(data: bytes) -> str:
    """Format a host's output for inclusion in a sentence."""
    line = " ".join(data.decode("utf-8", "replace").split())[:300]
    return "".join(character for character in line if character.isprintable()).rstrip(".")
