# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Handles SSTable component files, such as ``da-1-bti-Data.db``, and Cassandra's lists of them. No side effects.

An SSTable's ``TOC.txt`` lists its components. The ``manifest.json`` of a table's snapshot lists its SSTables.
"""

from __future__ import annotations

import collections
import json
import posixpath
import re
from typing import Iterable, Mapping, Sequence

CONTENTS = "TOC.txt"
DATA = "Data.db"
MANIFEST = "manifest.json"
#: Cassandra cannot load an SSTable that has lost one of these. It rebuilds or does without all other components.
ESSENTIAL = (DATA, "CompressionInfo.db", "Index.db", "Partitions.db", "Rows.db", "Statistics.db")
#: Size limit (bytes), enough for about 20,000 SSTables in one table
LONGEST_MANIFEST = 1 << 20
#: Size limit (bytes). Cassandra lists a dozen components.
LONGEST_CONTENTS = 64 << 10
#: Components that are never empty. Others, such as the index of wide partitions and the markers of a secondary index,
#: may be.
_NEVER_EMPTY = frozenset(
    ("CompressionInfo.db", "Data.db", "Digest.crc32", "Index.db", "Partitions.db", "Statistics.db", CONTENTS)
)
_COMPONENT = re.compile(r"-(?:[\w+]+\.db|Digest\.\w+|TOC\.txt)\Z")


def is_snapshot(paths: Iterable[str]) -> bool:
    """Return whether a backup's files include an unpacked SSTable."""
    return any(path.endswith(f"-{CONTENTS}") for path in paths)


def mark_components(paths: Sequence[str]) -> list[bool]:
    """Return, for each path, whether it is a component of an SSTable whose ``TOC.txt`` is among the paths."""
    tables = {path.rpartition("-")[0] for path in paths if path.endswith(f"-{CONTENTS}")}
    return [path.rpartition("-")[0] in tables and bool(_COMPONENT.search(path)) for path in paths]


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


def parse_manifest(contents: bytes) -> set[str] | None:
    """Return the data files that a ``manifest.json`` lists, or None if it is too large or not in Cassandra's format.

    The names come from an untrusted host. Compare them with other names, but never open or print them.
    """
    if len(contents) > LONGEST_MANIFEST:
        return None
    try:
        # Older Python versions take very long to convert a huge integer.
        document = json.loads(contents, parse_int=float)
    except (ValueError, RecursionError):
        return None
    files = document.get("files") if isinstance(document, dict) else None
    if not isinstance(files, list) or not all(isinstance(name, str) and name.endswith(f"-{DATA}") for name in files):
        return None
    return set(files)


def group_data_files(paths: Iterable[str]) -> dict[str, set[str]]:
    """Return the data files in each table's directory, named as in its ``manifest.json``.

    A secondary index keeps its SSTables in a subdirectory whose name begins with a dot.
    """
    tables = collections.defaultdict(set)
    for path in paths:
        if not path.endswith(f"-{DATA}"):
            continue
        directory, name = posixpath.split(path)
        parent, index = posixpath.split(directory)
        if index.startswith("."):
            directory, name = parent, f"{index}/{name}"
        tables[directory].add(name)
    return dict(tables)
