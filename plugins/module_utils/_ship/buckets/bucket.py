# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Read-only access to an S3 bucket or Azure Blob Storage container as a backup source.

Keys are treated as paths, and their common prefixes as directories. Unfinished uploads are not listed. Object
timestamps are assigned by the server. ETags are used only to distinguish versions, because they are not checksums.
"""

from __future__ import annotations

import contextlib
import errno
import json
import os
import posixpath
import shlex
import typing as t

from ..._base.errors import Refused
from ..._sftp.sftp import FileAttributes, FilePiece
from . import bucket_credentials, bucket_keys, bucket_settings
from .bucket_access import BucketAccess, require_bucket_sdk
from .bucket_keys import DIRECTORY, Entries
from .bucket_requests import BucketClient
from .bucket_settings import Bucket, Credentials

#: Bytes that one connection fetches at a time
STRETCH = 64 << 20
#: Maximum number of consecutive slashes to try for each slash in a source path
MOST_SLASHES = 3


class BucketEndpoint:
    """A bucket, and the options of the module that reads it."""

    #: The cost of an object's request round trip, as the bytes that a connection could fetch in that time
    cost_of_a_file = 256 << 10

    def __init__(self, bucket: Bucket, options: t.Mapping[str, t.Any]) -> None:
        self.host = self.place = self.label = bucket_settings.format_bucket_address(bucket)
        self._bucket = bucket
        self._options = options
        self._requests: BucketClient | None = None

    @property
    def clock_skew(self) -> int | None:
        return self._requests.clock_skew if self._requests else None

    def connect(self) -> BucketSession:
        if self._requests is None:
            require_bucket_sdk(self._bucket)
            timeouts = self._options["connect_timeout"], self._options["stall_timeout"]
            self._requests = BucketClient(BucketAccess(self._bucket, self._credentials(), *timeouts))
        return BucketSession(self._requests)

    def _credentials(self) -> Credentials:
        """Return the credentials from the module's options, falling back to the file on the store."""
        if bucket_settings.uses_instance_role(self._bucket) and not bucket_settings.has_proxy_user(self._bucket):
            return {}
        name = self._bucket["name"]
        found = (self._options["bucket_credentials"] or {}).get(name) or self._from_file().get(name)
        if lacking := bucket_settings.list_missing_credentials(self._bucket, found):
            raise Refused(
                f"The store has no {' and no '.join(lacking)} for {self.label}.",
                "BUCKET_CREDENTIALS",
                f"Add them to dsm_bucket_credentials under {name}, then run ship_backups from a controller.",
            )
        credentials = bucket_credentials.clean_credentials(t.cast(Bucket, found))
        if mistakes := dict(bucket_credentials.check_bucket_credentials(self._bucket, credentials)):
            raise Refused(
                f"The credentials for {self.label} cannot be used: {', and '.join(mistakes)}.",
                "BUCKET_CREDENTIALS",
                f"{' '.join(mistakes.values())} Correct dsm_bucket_credentials under {name}, then run ship_backups "
                "from a controller.",
            )
        return credentials

    def _from_file(self) -> Bucket:
        path = self._bucket["credentials_file"]
        if not path or not os.path.exists(path):
            return {}
        with contextlib.suppress(OSError, ValueError), open(path, "rb") as file:
            if os.fstat(file.fileno()).st_mode & 0o077:
                remedy = f"chmod 0600 {shlex.quote(path)}, and consider replacing the credentials."
                raise Refused(
                    f"Other users may be able to access the credentials in {path}.", "KEY_PERMISSIONS", remedy
                )
            found = json.load(file)
            if isinstance(found, dict):
                return found
        remedy = "Run ship_backups from a controller to rewrite the file from dsm_bucket_credentials."
        raise Refused(f"{path} cannot be read, or is not a JSON object.", "BUCKET_CREDENTIALS", remedy)


class BucketSession:
    """Reads a bucket like a file system. Each directory tree is listed in one go and cached until :meth:`forget`.

    This requires permission only to list the directory's prefix (with its trailing slash) and read the objects there.
    """

    def __init__(self, requests: BucketClient) -> None:
        self._requests = requests
        self._directories: dict[str, Entries] = {}
        #: prefixes with extra slashes that the server refused to list. They are not requested again.
        self._refused: set[str] = set()

    def forget(self) -> None:
        self._directories = {}

    def close(self) -> None:
        self.forget()

    def realpath(self, path: str) -> str:
        return path

    def listdir(self, path: str) -> Entries:
        if path not in self._directories:
            self._list_below(path, self._prefixes(path))
        return self._directories[path]

    def lstat(self, path: str) -> FileAttributes:
        above, name = posixpath.split(path)
        if above in self._directories:
            found = next((attributes for other, attributes in self._directories[above] if other == name), None)
        else:
            found = self._look_up(path)
        if found is None:
            raise FileNotFoundError(errno.ENOENT, "there is no such object", path)
        return found

    def _look_up(self, path: str) -> FileAttributes | None:
        """Return a path's attributes without listing its siblings."""
        keys = self._keys(path)
        if path not in self._directories:
            self._list_below(path, [f"{key}/" for key in keys])
        if self._directories[path]:
            return DIRECTORY
        for key in keys:
            # Without its trailing slash, an empty directory's prefix may be outside the store's permissions.
            with contextlib.suppress(Refused):
                found = self._requests.first(key)
                if found and found.key == key:
                    return found
        return None

    def _prefixes(self, directory: str) -> list[str]:
        """Return the possible key prefixes for a directory, with the usual form first."""
        return [""] if directory == "/" else [f"{key}/" for key in self._keys(directory)]

    def _keys(self, path: str) -> list[str]:
        """Return the possible keys for a path, with the usual form first."""
        above, name = posixpath.split(path)
        return [longer + name for prefix in self._prefixes(above) for longer in self._with_more_slashes(prefix)]

    def _with_more_slashes(self, prefix: str) -> list[str]:
        """Return a prefix, followed by any variants with extra trailing slashes that existing keys use."""
        found = [prefix]
        while len(found) < MOST_SLASHES and self._is_in_use(f"{found[-1]}/"):
            found.append(f"{found[-1]}/")
        return found

    def _is_in_use(self, prefix: str) -> bool:
        if prefix not in self._refused:
            try:
                return self._requests.first(prefix) is not None
            except (Refused, FileNotFoundError):
                self._refused.add(prefix)
        # Credentials may be limited to a prefix that begins with a slash.
        return prefix == "/"

    def _list_below(self, top: str, prefixes: t.Sequence[str]) -> None:
        """List a directory under all its prefixes.

        If the server refuses the usual prefix, the error is raised only if no other prefix has objects.
        """
        usual, *unusual = prefixes
        objects = []
        for prefix in unusual:
            objects += self._unless_refused(prefix)
        try:
            objects = self._requests.objects(usual) + objects
        except Refused:
            if not objects:
                raise
        self._directories.update(bucket_keys.build_directory_listings(top, objects))

    def _unless_refused(self, prefix: str) -> list[FileAttributes]:
        if not any(prefix.startswith(refused) for refused in self._refused - {"/"}):
            try:
                return self._requests.objects(prefix)
            except (Refused, FileNotFoundError):
                self._refused.add(prefix)
        return []

    def read(self, path: str, limit: int) -> bytes:
        listed = self.lstat(path)
        if listed.size > limit:
            raise OSError(errno.EFBIG, f"is larger than {limit} bytes", path)
        try:
            return b"".join(self._requests.read(path, listed, 0, listed.size))
        except Refused as error:
            # An archived checksum file or table of contents must not block the readable files.
            if error.code == "ARCHIVED":
                raise OSError(errno.EACCES, "is archived", path) from None
            raise

    def fetch(self, following: t.Callable[[int], FilePiece | None]) -> t.Iterator[tuple[FilePiece, bytes]]:
        while (piece := following(STRETCH)) is not None:
            at = piece.start
            for data in self._requests.read(piece.path, piece.listed or self.lstat(piece.path), at, piece.end):
                yield piece._replace(start=at, end=at + len(data)), data
                at += len(data)
