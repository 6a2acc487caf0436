# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares a stored backup's files with its manifest. It uses no shared state, so several threads may do so at once."""

from __future__ import annotations

import hashlib
import os
import stat
import typing as t

from ..._base.filesystem.disk import read_in_chunks
from ..._base.problems import Problem
from .manifest import Manifest


def check_files_against_manifest(data: str, manifest: Manifest) -> list[Problem]:
    """Return any damage to the files that a manifest lists: missing files, wrong sizes or wrong SHA-256 hashes."""
    return list(FileComparison(data, manifest).list_damage())


class FileComparison:
    """One comparison of the directory ``data`` with a manifest."""

    def __init__(self, data: str, manifest: Manifest) -> None:
        self._data = data
        self._listed = {item.path: item for item in manifest.files}
        self.bytes_read = 0
        self.files_read = 0
        #: The paths of all other files. They are not damage, because only listed files are ever copied.
        self.extra: list[str] = []

    def list_damage(self, sizes_only: bool = False) -> t.Iterator[Problem]:
        unseen = dict(self._listed)
        try:
            for name, status in self._walk_files():
                item = unseen.pop(name, None)
                if item is None or status is None:
                    self.extra.append(name)
                elif not stat.S_ISREG(status.st_mode):
                    yield Problem("NOT_A_FILE", f"{name} is not a regular file")
                else:
                    if status.st_size != item.size:
                        yield Problem("WRONG_SIZE", f"{name} has {status.st_size} bytes, but {item.size} were stored")
                    if not sizes_only and self._hash_from_disk(name) != item.sha256:
                        yield Problem("CORRUPT", f"{name} is damaged: its SHA-256 differs from the manifest")
            yield from (Problem("MISSING_FILE", f"{name} is missing") for name in sorted(unseen))
        except OSError as error:
            yield Problem("UNREADABLE", f"{error.filename or self._data}: {error.strerror or error}")

    def _walk_files(self, below: str = "") -> t.Iterator[tuple[str, os.stat_result | None]]:
        """Yield everything in the tree except its directories. Links are not followed.

        An unreadable path raises an error if it is, or contains, a listed file. Otherwise, it has no status.
        """
        for name in sorted(os.listdir(f"{self._data}/{below}")):
            path = below + name
            try:
                status = os.lstat(f"{self._data}/{path}")
                yield from self._walk_files(f"{path}/") if stat.S_ISDIR(status.st_mode) else [(path, status)]
            except OSError:
                is_needed = any(f"{listed}/".startswith(f"{path}/") for listed in self._listed)
                if is_needed:
                    raise
                yield path, None

    def _hash_from_disk(self, name: str) -> str:
        """Hash a file from the disk rather than the page cache, which could hide damage to the disk."""
        path = f"{self._data}/{name}"
        with open(path, "rb", buffering=0) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        hasher = hashlib.sha256()
        for piece in read_in_chunks(path):
            hasher.update(piece)
            self.bytes_read += len(piece)
        self.files_read += 1
        return hasher.hexdigest()
