# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Hashes files at a source and removes them if they have not changed since. Links are not followed."""

from __future__ import annotations

import contextlib
import hashlib
import os
import stat
import typing as t
from pathlib import Path

from .._base.problems import Problem
from .source_cleanup import SourceFile


class FileState(t.NamedTuple):
    """A file's identity, size and times in nanoseconds.

    Any write or replacement changes at least one of these, even if the size and mtime are preserved.
    """

    device: int
    inode: int
    size: int
    mtime: int
    ctime: int
    links: int


def read_file_state(path: str) -> FileState | None:
    """Return a file's current state, or None if it cannot be read."""
    try:
        found = os.lstat(path)
    except OSError:
        return None
    return FileState(found.st_dev, found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns, found.st_nlink)


def hash_source_file(path: str, size: int, mtime: int | None) -> str | Problem:
    """Return a file's hex SHA-256, or the reason why it could not be hashed.

    The file must be a regular file with the given size and mtime (in seconds, if given) before and after it is read.
    """

    def is_expected() -> bool:
        found = os.fstat(file)
        return stat.S_ISREG(found.st_mode) and found.st_size == size and mtime in (None, int(found.st_mtime))

    try:
        hasher = hashlib.sha256()
        file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            while (same := is_expected()) and (piece := os.read(file, 1 << 20)):
                hasher.update(piece)
            same = same and is_expected()
        finally:
            os.close(file)
    except FileNotFoundError:
        return Problem("GONE", f"{path} no longer exists")
    except OSError as error:
        return Problem("UNREADABLE", f"{path} cannot be read: {error.strerror}")
    return (
        hasher.hexdigest() if same else Problem("CHANGED", f"{path} has an unexpected type, size or modification time")
    )


def check_source_file(file: SourceFile) -> Problem | None:
    """Compare a file with its copy in the store. The host may report a different mtime after a clock change."""
    if _is_behind_link(file):
        return Problem("LINK", f"the path {file.path} goes through a symbolic link")
    found = hash_source_file(file.path, file.size, None)
    if isinstance(found, Problem):
        return found
    return None if found == file.sha256 else Problem("CHANGED", f"{file.path} differs from the transferred file")


def delete_delivery_files(name: str, files: t.Mapping[SourceFile, FileState | None], root: str) -> list[Problem]:
    """Remove the files of delivery ``name``, then its empty directories, and return any problems.

    ``files`` maps each file to its state before it was read. If a file has changed or cannot be removed, the remaining
    files are kept.
    """
    # The first pass only checks the files, so that nothing is deleted if any file has changed.
    for removing in (False, True):
        for file, before in files.items():
            now = read_file_state(file.path)
            if before is None or now is None or not _is_unchanged(before, now) or _is_behind_link(file):
                return [Problem("CHANGED", f"{file.path} has changed since it was read")]
            try:
                if removing:
                    os.unlink(file.path)
            except OSError as error:
                return [Problem("REMOVE_FAILED", f"{file.path} cannot be removed: {error.strerror or error}")]
    for directory in sorted({above for file in files for above in Path(file.path).parents}, reverse=True):
        if f"{directory}/".startswith(f"{name}/") and str(directory).startswith(f"{root}/"):
            with contextlib.suppress(OSError):
                directory.rmdir()
    return []


def _is_behind_link(file: SourceFile) -> bool:
    return os.path.realpath(os.path.dirname(file.path)) != os.path.dirname(file.path)


def _is_unchanged(before: FileState, now: FileState) -> bool:
    """Return whether a file is unchanged.

    Removing another hard link changes only the ctime. On some mounts the inode number can change at any time, so an
    equal ctime is sufficient. The exception is mounts that report the mtime as the ctime, since an mtime can be set.
    """
    if (before.device, before.size, before.mtime) != (now.device, now.size, now.mtime):
        return False
    if before.ctime == now.ctime:
        return before.inode == now.inode or now.ctime != now.mtime
    return before.inode == now.inode and now.links < before.links
