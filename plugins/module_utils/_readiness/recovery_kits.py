# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the recovery kits of a cluster: archives in ``recovery-kits/`` of its directory in the store."""

from __future__ import annotations

import os
import re

from .._base.parsers.json_documents import parse_utc_time
from .._store.store import ClusterStore

#: An archive only counts if it has a checksum file, which is written last.
_NAME = re.compile(r"recovery-kit-(\d{4}-\d\d-\d\d)-[0-9a-f]+\.tar\.gz\.sha256")


def find_newest_kit_time(store: ClusterStore) -> float | None:
    """Build time of the newest kit in seconds since the epoch; 0 if no kit is left, None if there never was one."""
    directory = os.path.join(store.path, "recovery-kits")
    try:
        names = set(os.listdir(directory))
    except FileNotFoundError:
        return None
    return max((_read_build_time(directory, name) for name in names if name[: -len(".sha256")] in names), default=0.0)


def _read_build_time(directory: str, name: str) -> float:
    """Return when a kit was built: the time of its file, or the day in its name if it was copied on another day."""
    day = _parse_build_day(name)
    written = os.lstat(os.path.join(directory, name)).st_mtime
    return written if day <= written < day + 86400 else day


def _parse_build_day(name: str) -> float:
    found = _NAME.fullmatch(name)
    try:
        return parse_utc_time(f"{found[1]}T00:00:00Z") if found else 0.0
    except ValueError:
        return 0.0
