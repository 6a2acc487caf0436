# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Endpoints from which backups are read: SFTP hosts and local directories (drop boxes)."""

from __future__ import annotations

import contextlib
import errno
import os
import random
import time
import typing as t

from .._base.errors import DsmError, Refused
from . import ssh
from .sftp import LONGEST, ConnectionLost, EndOfFile, FileAttributes, FilePiece, SftpSession
from .throttle import Throttle

_Answer = t.TypeVar("_Answer")


class TransferFile(t.NamedTuple):
    """One file in a backup. ``source`` is its path at the source, and ``path`` is its path in the stored copy."""

    source: str
    path: str
    attributes: FileAttributes


class ReadSession(t.Protocol):
    """Reads files at a source. File errors raise OSError; connection errors raise :class:`DsmError`."""

    def lstat(self, path: str) -> FileAttributes:
        """Return a path's attributes without following a symbolic link."""

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        """Return the names and attributes of a directory's entries, sorted by name."""

    def realpath(self, path: str) -> str:
        """Return the canonical path."""

    def read(self, path: str, limit: int) -> bytes:
        """Read a file of at most ``limit`` bytes."""

    def fetch(self, following: t.Callable[[int], FilePiece | None]) -> t.Iterator[tuple[FilePiece, bytes]]:
        """Yield each piece supplied by ``following`` with its data. A long piece may arrive in consecutive parts."""

    def forget(self) -> None:
        """Discard any cached listings."""

    def close(self) -> None:
        """Close the connection."""


class TransferEndpoint(t.Protocol):
    """A backup source.

    ``place`` identifies its deliveries and ``label`` is for messages. ``host`` is empty if local.
    """

    host: str
    place: str
    label: str
    #: the cost of requesting another file, in equivalent bytes; 0 if the session pipelines its requests
    cost_of_a_file: int

    @property
    def clock_skew(self) -> int | None:
        """How far the source's clock is ahead, in seconds, or None if its responses have not revealed its time."""

    def connect(self) -> ReadSession:
        """Open a session."""


class LocalSession:
    """Reads local files through the same interface as :class:`SftpSession`.

    A drop box may contain hostile entries, so reads never follow a link or block on a pipe.
    """

    def lstat(self, path: str) -> FileAttributes:
        found = os.lstat(path)
        return FileAttributes(found.st_size, found.st_mode, int(found.st_mtime), found.st_ctime_ns)

    def listdir(self, path: str) -> list[tuple[str, FileAttributes]]:
        found = []
        for name in sorted(os.listdir(path)):
            # Files may be deleted while the directory is listed.
            with contextlib.suppress(FileNotFoundError):
                found.append((name, self.lstat(os.path.join(path, name))))
        return found

    def realpath(self, path: str) -> str:
        real = os.path.realpath(path)
        os.lstat(real)
        return real

    def read(self, path: str, limit: int) -> bytes:
        with open(_open_for_reading(path), "rb") as file:
            data = file.read(limit + 1)
        if len(data) > limit:
            raise OSError(errno.EFBIG, f"is larger than {limit} bytes", path)
        return data

    def stream_whole(self, path: str, throttle: Throttle) -> t.Iterator[bytes]:
        with open(_open_for_reading(path), "rb") as file:
            while piece := file.read(LONGEST):
                throttle.wait_for(len(piece))
                yield piece

    def fetch(self, following: t.Callable[[int], FilePiece | None]) -> t.Iterator[tuple[FilePiece, bytes]]:
        while (piece := following(LONGEST)) is not None:
            with open(_open_for_reading(piece.path), "rb", buffering=0) as file:
                if os.readlink(f"/proc/self/fd/{file.fileno()}") != piece.path:
                    raise build_source_changed_error(piece.path, "a parent directory was replaced with a symbolic link")
                data = os.pread(file.fileno(), piece.end - piece.start, piece.start)
            if len(data) < piece.end - piece.start:
                raise EndOfFile(errno.ENODATA, "unexpected end of file", piece.path)
            yield piece, data

    def forget(self) -> None:
        return

    def close(self) -> None:
        return


def _open_for_reading(path: str) -> int:
    return os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC)


class LocalEndpoint:
    """The endpoint for directories on this host."""

    host = ""
    place = ""
    label = "this host"
    cost_of_a_file = 0
    clock_skew = None

    def connect(self) -> LocalSession:
        return LocalSession()


class SftpEndpoint:
    """The endpoint for a remote host, read over SFTP."""

    cost_of_a_file = 0
    clock_skew = None

    def __init__(self, target: ssh.SshTarget) -> None:
        self.target = target
        self.host = target.host
        self.place = target.place
        self.label = target.label

    def connect(self) -> SftpSession:
        return ssh.connect_ssh(self.target).open_sftp()


class ReconnectingLink:
    """A connection that is opened on demand and reopened after a failure."""

    def __init__(self, endpoint: TransferEndpoint, responded: bool = False) -> None:
        self.endpoint = endpoint
        self.responded = responded
        self._session: ReadSession | None = None

    @property
    def session(self) -> ReadSession:
        if self._session is None:
            self._session = self.endpoint.connect()
            self.responded = True
        return self._session

    def retry(self, act: t.Callable[[], _Answer], attempts: int = 3, progress: t.Callable[[], int] = int) -> _Answer:
        """Call ``act``, retrying after connection failures.

        Gives up after ``attempts`` consecutive failures during which the value of ``progress`` did not change.
        """
        failures = 0
        before = progress()
        while True:
            try:
                return act()
            except DsmError as error:
                self.close()
                failures = failures + 1 if progress() == before else 1
                before = progress()
                # A host that responded earlier may need a moment before it accepts another connection.
                again = isinstance(error, ConnectionLost) or (self.responded and error.code in ssh.TRANSIENT)
                if not again or failures == attempts:
                    raise
            time.sleep(random.uniform(0.05, 0.1) * 2**failures)

    def close(self) -> None:
        if self._session is not None:
            self._session.close()
        self._session = None


def build_source_changed_error(path: str, why: str) -> Refused:
    """Return the error for a file that changed after it was listed."""
    return Refused(
        f"{path} changed while it was being read ({why}).",
        "SOURCE_CHANGED",
        "Rerun when the delivery is complete. Make sure that backups are not replaced or deleted at the source before "
        "they are transferred.",
    )


def build_source_read_error(error: OSError) -> DsmError:
    """Return the error for a file at the source that cannot be read."""
    path = str(error.filename or "a file")
    if isinstance(error, EndOfFile):
        return build_source_changed_error(path, "unexpected end of file")
    if error.errno in (errno.ELOOP, errno.ENXIO, errno.ENOTDIR):
        return build_source_changed_error(path, "it is no longer a regular file")
    if error.errno == errno.ENOENT:
        return build_source_changed_error(path, "it no longer exists")
    return Refused(
        f"{path} cannot be read at the source: {error.strerror or error}.",
        "SOURCE_UNREADABLE",
        "Give the source's user read access to the delivered files (group or ACL). Write access is not required."
        if error.errno == errno.EACCES
        else "Check the source host's disk and sshd log, then rerun.",
    )
