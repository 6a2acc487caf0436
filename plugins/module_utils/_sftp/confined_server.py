# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""An SFTP server confined to one directory, installed as a key's forced command in ``authorized_keys``.

Usage: python3 -I FILE read|write DIRECTORY

The sshd configuration can confine an account but not an individual key. This server needs neither a dedicated account
nor a change to sshd. It does not follow symbolic links below the directory, and cannot create links or set modes.
Removing this file ends any open sessions. It runs on Python 3.8 and imports only the standard library.
"""

from __future__ import annotations

import contextlib
import errno
import io
import itertools
import os
import stat
import struct
import sys
import typing as t

_INIT, _VERSION, _STATUS, _HANDLE, _DATA, _NAME, _ATTRS, _EXTENDED, _EXTENDED_REPLY = (
    1, 2, 101, 102, 103, 104, 105, 200, 201,
)  # fmt: skip
_OK, _EOF, _NO_SUCH_FILE, _DENIED, _FAILURE, _UNSUPPORTED = 0, 1, 2, 3, 4, 8
_CODES = {
    errno.ENOENT: _NO_SUCH_FILE,
    errno.ENOTDIR: _NO_SUCH_FILE,
    errno.EACCES: _DENIED,
    errno.EPERM: _DENIED,
}
#: SFTP open flags and their local equivalents
_WRITING = {0x02: os.O_RDWR, 0x04: os.O_APPEND, 0x08: os.O_CREAT, 0x10: os.O_TRUNC, 0x20: os.O_EXCL}
_EXTENSIONS = (b"statvfs@openssh.com", b"2", b"fsync@openssh.com", b"1")
#: Maximum packet size (as in OpenSSH) and maximum payload size, in bytes
_LONGEST_PACKET, _LONGEST_DATA = 256 << 10, 255 << 10
_NAMES_IN_A_PACKET = 100

Response = t.Tuple[int, bytes]


class _Fields(io.BytesIO):
    """The fields of a request."""

    def number(self, size: int = 4) -> int:
        return int.from_bytes(self.read(size), "big")

    def text(self) -> bytes:
        return self.read(self.number())


def _text(data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + data


def _status(code: int, message: str = "") -> Response:
    return _STATUS, struct.pack(">I", code) + _text(message.encode()) + _text(b"")


def _attributes(found: os.stat_result) -> bytes:
    times = (int(moment) & 0xFFFFFFFF for moment in (found.st_atime, found.st_mtime))
    return struct.pack(">IQIII", 0x0D, found.st_size, found.st_mode, *times)


def _entry(name: bytes, found: os.stat_result) -> bytes:
    line = f"{stat.filemode(found.st_mode)} {found.st_size:12} ".encode() + name
    return _text(name) + _text(line) + _attributes(found)


def _denied(why: str) -> OSError:
    return OSError(errno.EACCES, f"this key {why}")


def _resolve(path: bytes) -> list[bytes]:
    """Split an absolute path into components, resolving ``..`` here so that the kernel never sees it."""
    names: list[bytes] = []
    for name in path.split(b"/"):
        if name == b"..":
            del names[-1:]
        elif name not in (b"", b"."):
            names.append(name)
    return names


def _is_hidden(name: bytes) -> bool:
    """Return whether to hide a top-level entry, such as ``.ssh``. Unfinished copies remain visible."""
    return name.startswith(b".") and not name.endswith(b".incoming")


class Directory:
    """The directory being served. Every client path is checked by :meth:`locate`."""

    def __init__(self, path: bytes, is_writable: bool) -> None:
        self._path = path
        self._names = _resolve(path)
        self._is_writable = is_writable

    def make_absolute(self, path: bytes) -> bytes:
        return b"/" + b"/".join(self._names + self.split(path))

    def split(self, path: bytes) -> list[bytes]:
        """Return a path's components relative to this directory. Paths outside it and hidden paths are denied."""
        names = _resolve(path if path.startswith(b"/") else self._path + b"/" + path)
        above, below = names[: len(self._names)], names[len(self._names) :]
        if above != self._names or any(map(_is_hidden, below[:1])):
            raise _denied("is confined to the backups in one directory")
        return below

    @contextlib.contextmanager
    def locate(self, path: bytes, writes: bool = False) -> t.Iterator[tuple[bytes, int]]:
        """Yield a path's last component and a descriptor for its parent directory."""
        if writes and not self._is_writable:
            raise _denied("may only read")
        *directories, name = self.split(path) or [b"."]
        with contextlib.ExitStack() as opened:
            parent = os.open(self._path, os.O_RDONLY | os.O_DIRECTORY)
            opened.callback(os.close, parent)
            for directory in directories:
                parent = _open_entry(directory, parent, os.O_DIRECTORY)
                opened.callback(os.close, parent)
            yield name, parent

    def open(self, path: bytes, flags: int, writes: bool = False) -> int:
        with self.locate(path, writes) as (name, parent):
            return _open_entry(name, parent, flags)


def _open_entry(name: bytes, parent: int, flags: int) -> int:
    with contextlib.suppress(FileNotFoundError):
        mode = os.lstat(name, dir_fd=parent).st_mode
        if not (stat.S_ISREG(mode) or stat.S_ISDIR(mode)):
            raise _denied("opens neither symbolic links nor special files")
    # These flags protect against an entry that was replaced after it was checked.
    return os.open(name, flags | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600, dir_fd=parent)


class Requests:
    """Handles one client's requests, as specified in draft-ietf-secsh-filexfer-02 and OpenSSH's PROTOCOL file."""

    def __init__(self, directory: Directory) -> None:
        self._directory = directory
        self._handles = (b"%d" % number for number in itertools.count())
        self._descriptors: dict[bytes, int] = {}
        #: the names not yet sent to the client, keyed by directory handle
        self._listings: dict[bytes, t.Iterator[bytes]] = {}
        #: keyed by request type or extension name
        self._methods: dict[int | bytes, t.Callable[[_Fields], Response]] = {
            3: self._open,
            4: self._close,
            5: self._read,
            6: self._write,
            7: self._lstat,
            11: self._opendir,
            12: self._readdir,
            13: self._remove,
            14: self._mkdir,
            15: self._rmdir,
            16: self._realpath,
            17: self._lstat,
            18: self._rename,
            b"statvfs@openssh.com": self._statvfs,
            b"fsync@openssh.com": self._fsync,
        }

    def answer(self, kind: int, fields: _Fields) -> Response:
        method = self._methods.get(fields.text() if kind == _EXTENDED else kind)
        if method is None:
            return _status(_UNSUPPORTED, "not supported")
        try:
            return method(fields)
        except OSError as error:
            return _status(_CODES.get(error.errno or 0, _FAILURE), error.strerror or "")
        except (KeyError, OverflowError, ValueError):
            return _status(_FAILURE, "invalid handle, offset or name")

    def _hand_out(self, descriptor: int) -> bytes:
        handle = next(self._handles)
        self._descriptors[handle] = descriptor
        return handle

    def _open(self, fields: _Fields) -> Response:
        path, wanted = fields.text(), fields.number()
        writing = sum(flag for bit, flag in _WRITING.items() if wanted & bit)
        return _HANDLE, _text(self._hand_out(self._directory.open(path, writing, writes=bool(writing))))

    def _close(self, fields: _Fields) -> Response:
        handle = fields.text()
        self._listings.pop(handle, None)
        os.close(self._descriptors.pop(handle))
        return _status(_OK)

    def _read(self, fields: _Fields) -> Response:
        descriptor, offset, length = self._descriptors[fields.text()], fields.number(8), fields.number()
        data = os.pread(descriptor, min(length, _LONGEST_DATA), offset)
        return (_DATA, _text(data)) if data else _status(_EOF)

    def _write(self, fields: _Fields) -> Response:
        descriptor, offset, data = self._descriptors[fields.text()], fields.number(8), fields.text()
        written = 0
        while written < len(data):
            written += os.pwrite(descriptor, data[written:], offset + written)
        return _status(_OK)

    def _fsync(self, fields: _Fields) -> Response:
        os.fsync(self._descriptors[fields.text()])
        return _status(_OK)

    def _lstat(self, fields: _Fields) -> Response:
        with self._directory.locate(fields.text()) as (name, parent):
            return _ATTRS, _attributes(os.lstat(name, dir_fd=parent))

    def _realpath(self, fields: _Fields) -> Response:
        path = self._directory.make_absolute(fields.text())
        return _NAME, struct.pack(">I", 1) + _text(path) + _text(path) + struct.pack(">I", 0)

    def _opendir(self, fields: _Fields) -> Response:
        path = fields.text()
        handle = self._hand_out(self._directory.open(path, os.O_DIRECTORY))
        names = map(os.fsencode, os.listdir(self._descriptors[handle]))
        is_top = not self._directory.split(path)
        self._listings[handle] = itertools.filterfalse(_is_hidden, names) if is_top else names
        return _HANDLE, _text(handle)

    def _readdir(self, fields: _Fields) -> Response:
        handle = fields.text()
        entries = []
        for name in self._listings[handle]:
            # Files may be deleted while the directory is listed.
            with contextlib.suppress(FileNotFoundError):
                entries.append(_entry(name, os.lstat(name, dir_fd=self._descriptors[handle])))
            if len(entries) == _NAMES_IN_A_PACKET:
                break
        return (_NAME, struct.pack(">I", len(entries)) + b"".join(entries)) if entries else _status(_EOF)

    def _remove(self, fields: _Fields) -> Response:
        with self._directory.locate(fields.text(), writes=True) as (name, parent):
            os.unlink(name, dir_fd=parent)
        return _status(_OK)

    def _mkdir(self, fields: _Fields) -> Response:
        with self._directory.locate(fields.text(), writes=True) as (name, parent):
            os.mkdir(name, 0o700, dir_fd=parent)
        return _status(_OK)

    def _rmdir(self, fields: _Fields) -> Response:
        with self._directory.locate(fields.text(), writes=True) as (name, parent):
            os.rmdir(name, dir_fd=parent)
        return _status(_OK)

    def _rename(self, fields: _Fields) -> Response:
        source, target = (self._directory.locate(fields.text(), writes=True) for _path in range(2))
        with source as (old, old_parent), target as (new, new_parent):
            os.rename(old, new, src_dir_fd=old_parent, dst_dir_fd=new_parent)
        return _status(_OK)

    def _statvfs(self, fields: _Fields) -> Response:
        descriptor = self._directory.open(fields.text(), os.O_RDONLY)
        try:
            found = os.fstatvfs(descriptor)
        finally:
            os.close(descriptor)
        return _EXTENDED_REPLY, struct.pack(">11Q", *found[:8], 0, 0, found.f_namemax)


def _receive(stream: t.BinaryIO) -> t.Iterator[_Fields]:
    """Yield a client's packets until it disconnects or sends an invalid packet."""
    while True:
        length = int.from_bytes(stream.read(4), "big")
        packet = stream.read(length) if length <= _LONGEST_PACKET else b""
        if not packet or len(packet) < length:
            return
        yield _Fields(packet)


def main() -> None:
    program, access, path = sys.argv
    requests = Requests(Directory(os.fsencode(path), is_writable=access == "write"))
    for fields in _receive(sys.stdin.buffer):
        if not os.path.exists(program):
            return
        kind, number = fields.number(1), fields.number()
        if kind == _INIT:
            response = struct.pack(">BI", _VERSION, 3) + b"".join(map(_text, _EXTENSIONS))
        else:
            kind, body = requests.answer(kind, fields)
            response = struct.pack(">BI", kind, number) + body
        sys.stdout.buffer.write(_text(response))
        sys.stdout.buffer.flush()


if __name__ == "__main__":
    main()
