# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines which database nodes hold each keyspace, based on the responses from all nodes. No side effects."""

from __future__ import annotations

import typing as t

#: Whether a node has data of each keyspace with tables, or None if its answer is missing
Filled = t.Optional[t.Mapping[str, bool]]


def find_keyspace_holders(
    replication: t.Mapping[str, t.Mapping[str, int]], nodes: t.Mapping[str, Filled]
) -> dict[str, dict[str, t.Any]]:
    """Return each keyspace's ``replication`` and ``holders``. Unknown values are None."""
    listed = {name for filled in nodes.values() for name in filled or ()}
    keyspaces = {}
    for name in sorted(listed | set(replication)):
        copies = {place or "*": number for place, number in replication.get(name, {}).items()}
        keyspaces[name] = {"replication": copies or None, "holders": _find_holders(name, nodes)}
    return keyspaces


def _find_holders(keyspace: str, nodes: t.Mapping[str, Filled]) -> list[str] | None:
    """Return the nodes that hold a keyspace's data. If it is empty or has no tables, every node counts as a holder."""
    answers = {node: filled for node, filled in nodes.items() if filled is not None}
    agree_on_tables = len({keyspace in filled for filled in answers.values()}) == 1
    if len(answers) < len(nodes) or not agree_on_tables:
        return None
    return sorted(node for node, filled in answers.items() if filled.get(keyspace)) or sorted(nodes)
