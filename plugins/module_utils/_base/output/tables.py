# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats tables, merging similar rows so that the important ones stand out. No side effects."""

from __future__ import annotations

import itertools
from typing import Iterable, NamedTuple, Sequence, TypeVar

#: Up to this number, similar rows are not merged.
FEW = 3
#: The number of hosts that a message lists in full
MOST_HOSTS = 8
Key = TypeVar("Key")
Item = TypeVar("Item")


class BackupTableRow(NamedTuple):
    """A backup's ID, size and remaining columns. If ``alone`` is set, the row is never merged."""

    id: str
    bytes: int
    said: tuple[str, ...]
    alone: bool = False


def group_by_key(pairs: Iterable[tuple[Key, Item]]) -> dict[Key, list[Item]]:
    """Group items by key, for example host names by the message that applies to them."""
    found: dict[Key, list[Item]] = {}
    for key, item in pairs:
        found.setdefault(key, []).append(item)
    return found


def format_hosts(hosts: Iterable[str]) -> str:
    """Return a list of hosts for a message, abbreviated if it is long. A step that acts on hosts lists all of them."""
    names = list(hosts)
    if len(names) <= MOST_HOSTS:
        return ", ".join(names)
    shown = MOST_HOSTS - 2
    return f"{', '.join(names[:shown])} and {len(names) - shown} other hosts"


def format_table(heading: Sequence[str], rows: Iterable[Sequence[str]]) -> list[str]:
    """Return the lines of a table, with columns aligned under their headings. The last column is not padded."""
    cells = [tuple(heading), *map(tuple, rows)]
    widths = [max(map(len, column)) for column in zip(*cells)][:-1]
    aligned = []
    for row in cells:
        padded = [cell.ljust(width) for cell, width in zip(row, widths)]
        aligned.append("  ".join([*padded, row[-1]]).rstrip())
    return aligned


def merge_similar_rows(rows: Iterable[BackupTableRow]) -> list[tuple[str, ...]]:
    """Return each row's ID, size and text, merging consecutive rows that have the same text.

    A merged row shows the first and last IDs, the number of backups and their total size.
    """
    found: list[tuple[str, ...]] = []
    for (said, alone), group in itertools.groupby(rows, key=lambda row: (row.said, row.alone)):
        alike = list(group)
        if alone or len(alike) <= FEW:
            found.extend((row.id, str(row.bytes), *said) for row in alike)
        else:
            name = f"{alike[0].id} to {alike[-1].id} ({len(alike)})"
            found.append((name, str(sum(row.bytes for row in alike)), *said))
    return found
