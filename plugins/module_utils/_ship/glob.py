# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the paths at a source that match a glob pattern.

Links at or below the first wildcard are not followed, because a delivered link could make any file on that host appear
to be a backup.
"""

from __future__ import annotations

import contextlib
import fnmatch
import posixpath
import stat
import typing as t

from .._base.errors import Refused
from .._sftp.endpoint import ReadSession, TransferFile
from .._sftp.sftp import FileAttributes
from .._store.archives.sidecar_files import find_exclude_pattern, is_sidecar

#: Wildcard characters, which make a path component a pattern
WILD = frozenset("*?[")


class GlobMatch(t.NamedTuple):
    """A path that matches all but the last ``left`` parts of a pattern. ``why`` holds any read error."""

    path: str
    left: int
    attributes: FileAttributes = FileAttributes(0, 0, 0)
    why: str = ""


def split_glob_pattern(pattern: str) -> tuple[str, list[str]]:
    """Split a pattern into the directory above its first wildcard (or above its last part) and the parts below."""
    parts = pattern.strip("/").split("/")
    fixed = next((index for index, part in enumerate(parts) if WILD & set(part)), len(parts) - 1)
    return "/" + "/".join(parts[:fixed]), parts[fixed:]


class Glob:
    """A pattern's ``matches``, including links and unreadable directories found along the way.

    Hidden names match only pattern components that start with a dot. Excluded names match only components that
    explicitly request them, such as ``*.tmp``.

    :param within: restricts wildcards to this path's components, so that its siblings are not listed
    """

    def __init__(self, session: ReadSession, pattern: str, exclude: tuple[str, ...], within: str = "") -> None:
        self._within = within
        self._session = session
        self._exclude = exclude
        self._top, parts = split_glob_pattern(pattern)
        self._seen: set[tuple[str, int]] = set()
        #: each excluded path with its pattern
        self.excluded: dict[str, str] = {}
        #: checksum files and signatures by directory and name, also those that do not match
        self.sidecars: dict[str, dict[str, TransferFile]] = {}
        self.matches = [match for match in list(self._below(self._top, *parts)) if not self._is_alias(match)]

    def _below(self, directory: str, part: str, *rest: str) -> t.Iterator[GlobMatch]:
        """Yield the matches for ``part/rest...`` in a directory, recording excluded paths and sidecar files."""
        try:
            entries = self._candidates(directory, part)
        except OSError as error:
            yield from self._unreadable(directory, part, len(rest), error)
            return
        # A pattern that explicitly selects excluded names, such as *.tmp, still matches them.
        exclude = tuple(pattern for pattern in self._exclude if not find_exclude_pattern(part, (pattern,)))
        for name, attributes in entries:
            is_hidden = name.startswith(".") and not part.startswith(".")
            if is_hidden:
                continue
            path = posixpath.join(directory, name)
            excluded_by = find_exclude_pattern(name, exclude)
            if is_sidecar(name, attributes.size) and not excluded_by:
                self.sidecars.setdefault(directory, {})[name] = TransferFile(path, name, attributes)
            # A directory may have brackets in its name.
            if name != part and not fnmatch.fnmatchcase(name, part):
                continue
            self._seen.add((posixpath.relpath(path, self._top), len(rest)))
            is_link_or_of_unknown_type = stat.S_IFMT(attributes.mode) in (stat.S_IFLNK, 0)
            if excluded_by:
                self.excluded[path] = excluded_by
            elif rest and stat.S_ISDIR(attributes.mode):
                yield from self._below(path, *rest)
            elif not rest or is_link_or_of_unknown_type:
                yield GlobMatch(path, len(rest), attributes)

    def _candidates(self, directory: str, part: str) -> list[tuple[str, FileAttributes]]:
        """Return the directory entries that may match a part. The directory is listed only for a wildcard."""
        if WILD & set(part):
            return self._entries(directory)
        return [(part, self._session.lstat(posixpath.join(directory, part)))]

    def _unreadable(self, directory: str, part: str, parts_below: int, error: OSError) -> list[GlobMatch]:
        """Convert an error from :meth:`_candidates` to a match that reports it, or to no match if the path is missing.

        An error in the source's top directory raises :class:`Refused`, unless a literal name is simply missing there.
        """
        has_wildcard = bool(WILD & set(part))
        is_missing = isinstance(error, (FileNotFoundError, NotADirectoryError))
        path = directory if has_wildcard else posixpath.join(directory, part)
        if directory == self._top and (has_wildcard or not is_missing):
            remedy = "Check that this directory exists on the delivery host, and that the store's login can read it."
            raise Refused(f"{path} cannot be checked: {error.strerror}.", "SOURCE_UNREADABLE", remedy) from None
        if is_missing:
            return []
        unmatched_parts = parts_below + 1 if has_wildcard else parts_below
        return [GlobMatch(path, unmatched_parts, why=str(error.strerror))]

    def _entries(self, directory: str) -> list[tuple[str, FileAttributes]]:
        above = posixpath.join(directory, "")
        if not self._within.startswith(above):
            return self._session.listdir(directory)
        name = self._within[len(above) :].partition("/")[0]
        return [(name, self._session.lstat(above + name))]

    def _is_alias(self, match: GlobMatch) -> bool:
        """Return whether this is a link (``latest -> sdkms_backup_...``) to another matching path."""
        with contextlib.suppress(OSError):
            if stat.S_ISLNK(match.attributes.mode):
                target = posixpath.relpath(self._session.realpath(match.path), self._session.realpath(self._top))
                return (target, match.left) in self._seen
        return False
