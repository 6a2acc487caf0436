# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Handles SSTable component files, such as ``da-1-bti-Data.db``, and the ``TOC.txt`` listing them. No side effects."""

from __future__ import annotations

from typing import Mapping

CONTENTS = "TOC.txt"
#: Cassandra rebuilds these components if they are missing.
REBUILT = ("Summary.db", "Filter.db")
#: Size limit (bytes). Cassandra lists a dozen components.
LONGEST_CONTENTS = 64 << 10
#: Components that are never empty. Others, such as the index of wide partitions and the markers of a secondary index,
#: may be.
_NEVER_EMPTY = frozenset(
    ("CompressionInfo.db", "Data.db", "Digest.crc32", "Index.db", "Partitions.db", "Statistics.db", CONTENTS)
)


def find_toc_path(path: str) -> str:
    """Return the path of the ``TOC.txt`` to consult when the file at ``path`` is empty.

    An empty file is valid only if its SSTable's ``TOC.txt`` lists it. Return "" if the file is never allowed to be
    empty, either because it is not an SSTable component or because it is a component such as ``Data.db``.
    """
    table, dash, component = path.rpartition("-")
    return "" if not dash or "/" in component or component in _NEVER_EMPTY else f"{table}-{CONTENTS}"


def parse_toc(contents: bytes) -> list[str]:
    """Return the components that a ``TOC.txt`` lists, such as ``Data.db``."""
    return [line.strip() for line in contents.decode("ascii", "replace").split("\n") if line.strip()]


def toc_lists_all_files(contents: str, sizes: Mapping[str, int]) -> bool:
    """Return whether a ``TOC.txt`` is the right size to list every file in its table.

    :param sizes: file sizes in bytes, keyed by path
    """
    table = contents[: -len(CONTENTS)]
    return sizes.get(contents) == sum(len(path) - len(table) + 1 for path in sizes if path.startswith(table))
