# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Deletes temporary files and lock files left in a store by killed runs."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import time

from ..store import ClusterStore, list_directory

#: A temporary file that was meant to replace the file named in the first group
_TEMPORARY = re.compile(r"\.(.+)\.[a-z0-9_]{8}")
#: Files that are written only while the store is locked
_UNDER_LOCK = re.compile(r"manifest\.json|source\.json|repeated\.json|other\.json.*")
#: Any other temporary file is considered abandoned after this many seconds.
_ABANDONED = 600
#: Directories with delivered files, which may have any name
_DELIVERED = ("data", "bad")


def delete_leftovers(store: ClusterStore) -> None:
    """Delete files that are no longer in use, ignoring failures. The caller must hold the store lock."""
    for directory, below, names in os.walk(store.path):
        below[:] = [name for name in below if name not in _DELIVERED]
        for name in names:
            path = os.path.join(directory, name)
            temporary = _TEMPORARY.fullmatch(name)
            with contextlib.suppress(OSError):
                if temporary:
                    is_ours_alone = _UNDER_LOCK.fullmatch(temporary[1]) or os.path.basename(directory) == "beside"
                    if is_ours_alone or _is_abandoned(path):
                        os.unlink(path)
                elif re.fullmatch(r"staging\.[0-9a-f]{64}|waiting\.[a-z]+", name):
                    _remove_unless_locked(path)


def delete_leftovers_beside(path: str) -> None:
    """Delete abandoned temporary copies of a file outside the store."""
    directory, own = os.path.split(path)
    with contextlib.suppress(OSError):
        for name in list_directory(directory):
            temporary = _TEMPORARY.fullmatch(name)
            if temporary and temporary[1] == own and _is_abandoned(os.path.join(directory, name)):
                os.unlink(os.path.join(directory, name))


def _is_abandoned(path: str) -> bool:
    return os.lstat(path).st_mtime < time.time() - _ABANDONED


def _remove_unless_locked(path: str) -> None:
    with open(path, "r+b") as file:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        os.unlink(path)
