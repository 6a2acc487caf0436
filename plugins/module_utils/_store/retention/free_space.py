# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates how many backups fit in a store's free bytes and inodes. No side effects."""

from __future__ import annotations

import math
from typing import Iterable, NamedTuple, Sequence


class DiskSpace(NamedTuple):
    """An amount of disk space in bytes and inodes."""

    bytes: int = 0
    files: int = 0

    def __str__(self) -> str:
        return " and ".join(f"{number} {unit}" for number, unit in zip(self, ("bytes", "inodes")) if number)


def sum_disk_space(rooms: Iterable[DiskSpace]) -> DiskSpace:
    return DiskSpace(*map(sum, zip(*rooms)))


def add_headroom(size: int, headroom: float) -> int:
    """Return the free space needed to store ``size`` bytes. ``headroom`` is a fraction of ``size``."""
    return size + math.ceil(size * headroom)


def count_fitting_backups(newest_first: Sequence[tuple[int, int]], room: int, inodes: int, headroom: float) -> int:
    """Return how many of these backups (bytes, files) fit in the store with headroom, starting from the newest.

    Counting stops at the first backup that does not fit, so that an older backup never displaces a newer one.
    """
    size = files = 0
    for number, (its_size, its_files) in enumerate(newest_first):
        size = size + its_size
        files = files + its_files
        if add_headroom(size, headroom) > room or files > inodes:
            return number
    return len(newest_first)
