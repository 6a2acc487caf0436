# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects a source path that merges several backups into one. No side effects.

An example is ``/production/`` instead of ``/production/*``. One backup's files are written together, whereas separate
backups are similar in size and far apart in time.
"""

from __future__ import annotations

import collections
import posixpath
import typing as t

from ..._base.problems import UNCHECKED, Problem

#: A gap of this many seconds between file writes separates two backups.
PAUSE = 1800
REMEDY = (
    "Make the source's path match each backup separately by adding /* for each directory level. If these files really "
    "are one backup, override STRAY_FILE."
)


class DeliveredFile(t.NamedTuple):
    """A file in a delivery."""

    path: str  # relative to the delivery
    size: int
    mtime: int


def check_single_backup(name: str, files: t.Sequence[DeliveredFile], is_named_by_wildcard: bool) -> list[Problem]:
    """Return a reason if a delivery should not be stored as a single backup."""
    found = find_separate_backups(files, is_named_by_wildcard)
    if not found:
        return []
    message = (
        f"{name} would be stored as one backup, but it appears to contain {len(found)}, from {found[0]!r} to "
        f"{found[-1]!r}."
    )
    return [Problem("STRAY_FILE", message, REMEDY, risk=UNCHECKED)]


def find_separate_backups(files: t.Sequence[DeliveredFile], is_named_by_wildcard: bool) -> list[str]:
    """Return the entries that look like separate backups, oldest first, or an empty list for a single backup.

    :param is_named_by_wildcard: whether the source path already separates backups. If so, three entries are required
        instead of two.
    """
    needed = 3 if is_named_by_wildcard else 2
    deepest = max((file.path.count("/") for file in files), default=0)
    # Backups may be sorted into directories, such as 2026/12/25.
    for depth in range(1, min(deepest, 3) + 2):
        found = _select_apart_in_time(_select_large_entries(_group_by_entry(files, depth)))
        if len(found) >= needed:
            return found
    return []


def _group_by_entry(files: t.Iterable[DeliveredFile], depth: int) -> dict[str, list[DeliveredFile]]:
    """Group files by their directory entry at the given depth, with paths relative to that entry."""
    entries = collections.defaultdict(list)
    for file in files:
        parts = file.path.split("/")
        entries["/".join(parts[:depth])].append(
            DeliveredFile("/".join(parts[depth:]) or parts[-1], file.size, file.mtime)
        )
    return entries


def _select_large_entries(entries: t.Mapping[str, list[DeliveredFile]]) -> dict[str, list[DeliveredFile]]:
    """Return the largest entry, and the entries that could be another backup of the same data."""
    sizes = {name: sum(file.size for file in files) for name, files in entries.items()}
    if not any(sizes.values()):
        return {}
    largest = max(sizes, key=lambda name: sizes[name])
    return {
        name: files
        for name, files in entries.items()
        if name == largest or (2 * sizes[name] >= sizes[largest] and _may_be_a_copy(files, entries[largest]))
    }


def _may_be_a_copy(files: t.Sequence[DeliveredFile], other: t.Sequence[DeliveredFile]) -> bool:
    """Whether two entries may hold the same database. Tables in one snapshot may keep their original timestamps."""
    tables, other_tables = (
        {posixpath.dirname(file.path) for file in entry if file.path.endswith("-Data.db")} for entry in (files, other)
    )
    if not tables and not other_tables:
        return True
    return any("/" in table for table in tables & other_tables)


def _select_apart_in_time(entries: t.Mapping[str, list[DeliveredFile]]) -> list[str]:
    """Return the first entry of each series that was written without a pause."""
    ends = sorted((max(file.mtime for file in files), name) for name, files in entries.items())
    firsts = [name for _end, name in ends[:1]]
    for (earlier, _other), (end, name) in zip(ends, ends[1:]):
        if end - earlier >= PAUSE:
            firsts.append(name)
    return firsts
