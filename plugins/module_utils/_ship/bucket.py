# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""A bucket of S3 or a container of Azure Blob Storage as a source. It is only listed and read.

Its keys are paths, and their common beginnings directories. Unfinished uploads are not listed. The time of an object
is the one that the server gave it. ETags are not used, because they are no checksums.
"""

from __future__ import annotations

import contextlib
import errno
import json
import os
import posixpath
import re
import shlex
import stat
import typing as t
from datetime import datetime

from .._base.errors import Refused
from .._sftp.sftp import Attributes, ConnectionLost, EndOfFile, Piece
from . import bucket_settings
from .bucket_settings import Bucket, Credentials
from .rclone import Rclone

#: Bytes that one run of rclone fetches, and bytes that are written at a time
STRETCH, PART = 64 << 20, 1 << 20
#: Limit for the objects below the path of a source: endless listings must not fill the memory.
MOST_OBJECTS = 1_000_000
_ARCHIVES = ("glacier", "deep_archive", "archive")
_DIRECTORY = Attributes(0, stat.S_IFDIR, 0)
_LIST = ("lsjson", "--no-mimetype")


class BucketEndpoint:
    """A bucket, and the options of the module that reads it."""

    def __init__(self, bucket: Bucket, options: t.Mapping[str, t.Any]) -> None:
        self.host = self.place = self.label = bucket_settings.place(bucket)
        self._bucket = bucket
        self._options = options

    def connect(self) -> BucketSession:
        timeouts = self._options["connect_timeout"], self._options["stall_timeout"]
        return BucketSession(Rclone(self._bucket, self._credentials(), *timeouts))

    def _credentials(self) -> Credentials:
        """Return the credentials from the options of the module, else from the file on the store."""
        if bucket_settings.uses_instance_role(self._bucket):
            return {}
        name = self._bucket["name"]
        found = (self._options["bucket_credentials"] or {}).get(name) or self._from_file().get(name)
        if lacking := bucket_settings.lacking(self._bucket, found):
            raise Refused(
                f"The store has no {' and no '.join(lacking)} for {self.label}.",
                "BUCKET_CREDENTIALS",
                f"Add them to dsm_bucket_credentials below {name}, and run ship_backups from a controller.",
            )
        return {key: str(value).strip() for key, value in t.cast(Bucket, found).items() if value}

    def _from_file(self) -> Bucket:
        path = self._bucket["credentials_file"]
        if not path or not os.path.exists(path):
            return {}
        with contextlib.suppress(OSError, ValueError), open(path, "rb") as file:
            if os.fstat(file.fileno()).st_mode & 0o077:
                remedy = f"chmod 0600 {shlex.quote(path)}, and consider new credentials."
                raise Refused(f"Others may read the credentials in {path}.", "KEY_PERMISSIONS", remedy)
            found = json.load(file)
            if isinstance(found, dict):
                return found
        remedy = "Run ship_backups from a controller, which writes it from dsm_bucket_credentials."
        raise Refused(f"{path} cannot be read, or is not a JSON object.", "BUCKET_CREDENTIALS", remedy)


class BucketSession:
    """Reads a bucket like a file system. Everything below a directory is listed at once, until :meth:`forget`."""

    def __init__(self, rclone: Rclone) -> None:
        self._rclone = rclone
        self._directories: dict[str, dict[str, Attributes]] = {}

    def forget(self) -> None:
        self._directories = {}

    def close(self) -> None:
        self.forget()

    def realpath(self, path: str) -> str:
        return path

    def listdir(self, path: str) -> list[tuple[str, Attributes]]:
        if path not in self._directories:
            self._list_below(path)
        return sorted(self._directories[path].items())

    def lstat(self, path: str) -> Attributes:
        above, name = posixpath.split(path)
        if above in self._directories:
            found = self._directories[above].get(name)
        else:
            with self._rclone.output([*_LIST, "--stat"], path) as output:
                text = output.read()
            found = _entry(text)[1]
            if found == _DIRECTORY and not self.listdir(path):
                found = None
        if found is None:
            raise FileNotFoundError(errno.ENOENT, "there is no such object", path)
        return found

    def _list_below(self, top: str) -> None:
        lines = []
        with self._rclone.output([*_LIST, "--recursive", "--files-only"], top) as output:
            # Each object has a line of its own.
            for line in output:
                if line.startswith(b"{"):
                    lines.append(line.rstrip(b",\n"))
                if len(lines) > MOST_OBJECTS:
                    raise OSError(errno.EFBIG, f"it has more than {MOST_OBJECTS} objects", top)
        directories: dict[str, dict[str, Attributes]] = {top: {}}
        for key, attributes in map(_entry, lines):
            directory = top
            (*parents, name) = key.split("/")
            for parent in parents:
                directories[directory][parent] = _DIRECTORY
                directory = posixpath.join(directory, parent)
                directories.setdefault(directory, {})
            directories[directory].setdefault(name, attributes)
        self._directories.update(directories)

    def read(self, path: str, limit: int) -> bytes:
        with self._rclone.output(["cat", "--no-traverse", f"--count={limit + 1}"], path) as output:
            data = output.read(limit + 1)
        if len(data) > limit:
            raise OSError(errno.EFBIG, f"has more than {limit} bytes", path)
        return data

    def fetch(self, following: t.Callable[[int], Piece | None]) -> t.Iterator[tuple[Piece, bytes]]:
        while (piece := following(STRETCH)) is not None:
            at = piece.start
            command = ["cat", "--no-traverse", "--buffer-size=0", f"--offset={at}", f"--count={piece.end - at}"]
            with self._rclone.output(command, piece.path) as output:
                while data := output.read(min(PART, piece.end - at)):
                    yield piece._replace(start=at, end=at + len(data)), data
                    at += len(data)
            if at < piece.end:
                raise EndOfFile(errno.ENODATA, "it ended early", piece.path)


def _entry(text: bytes) -> tuple[str, Attributes]:
    """Return the relative path and the attributes of an object, as ``rclone lsjson`` prints it."""
    try:
        entry = json.loads(text)
        if entry["IsDir"]:
            return entry["Path"], _DIRECTORY
        moment = datetime.fromisoformat(re.sub(r"\.\d+", "", entry["ModTime"]).replace("Z", "+00:00"))
        archived = str(entry.get("Tier")).lower() in _ARCHIVES
        return entry["Path"], Attributes(int(entry["Size"]), stat.S_IFREG, int(moment.timestamp()), archived=archived)
    except (ValueError, KeyError, TypeError):
        remedy = "Check that the store has rclone 1.60 or newer ('rclone version')."
        raise ConnectionLost("The listing that rclone has printed is not understood.", "", remedy) from None
