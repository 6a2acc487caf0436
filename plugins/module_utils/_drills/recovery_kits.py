# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds a cluster's newest recovery kit in the backup store, and verifies it."""

from __future__ import annotations

import hashlib
import os
import re
import typing as t

from .._base.filesystem.disk import read_in_chunks
from .._base.filesystem.small_files import read_file_beginning
from .._base.parsers.json_documents import parse_utc_time
from .._store.store import ClusterStore

_CHECKSUM = ".sha256"
#: The archive of a recovery kit only counts if it has a checksum file, which is written last.
_KIT_CHECKSUM_FILE = re.compile(r"recovery-kit-(\d{4}-\d\d-\d\d)-[0-9a-f]+\.tar\.gz\.sha256")


class NewestKit(t.NamedTuple):
    """The kit that an operator would take."""

    #: In epoch seconds; 0 if no kit remains, and None if none was ever built
    built: float | None
    #: The archive's path if it does not match its checksum
    damaged: str = ""


def inspect_newest_kit(store: ClusterStore) -> NewestKit:
    directory = os.path.join(store.path, "recovery-kits")
    try:
        names = set(os.listdir(directory))
    except FileNotFoundError:
        return NewestKit(None)
    archives = (name for name in names if name + _CHECKSUM in names)
    built, name = max(((_read_build_time(directory, name + _CHECKSUM), name) for name in archives), default=(0.0, ""))
    archive = os.path.join(directory, name)
    is_damaged = bool(built) and not _matches_checksum(archive)
    return NewestKit(built, archive if is_damaged else "")


def _matches_checksum(archive: str) -> bool:
    digest = hashlib.sha256()
    try:
        recorded = read_file_beginning(archive + _CHECKSUM).data.split()[:1]
        for chunk in read_in_chunks(archive):
            digest.update(chunk)
    except OSError:
        return False
    return recorded == [digest.hexdigest().encode()]


def _read_build_time(directory: str, name: str) -> float:
    """Return when a kit was built: its file's timestamp, or the date in its name if it was copied later."""
    day = _parse_build_day(name)
    written = os.lstat(os.path.join(directory, name)).st_mtime
    return written if day <= written < day + 86400 else day


def _parse_build_day(name: str) -> float:
    found = _KIT_CHECKSUM_FILE.fullmatch(name)
    try:
        return parse_utc_time(f"{found[1]}T00:00:00Z") if found else 0.0
    except ValueError:
        return 0.0
