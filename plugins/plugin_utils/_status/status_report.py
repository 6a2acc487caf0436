# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats the state of a cluster: a headline that says what is working, and a row for each group of nodes.

No side effects.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.tables import group_by_key
from ...module_utils._cluster import quorum
from .layout_report import format_name_list, format_wrapped_table
from .status import CONTROLLER, DEGRADED, DOWN, FULL, LIKELY, READ_ONLY, UNKNOWN, ClusterStatus, NodeStatus
from .status_findings import format_datacenters

WORKS = {
    FULL: "reads and writes",
    READ_ONLY: "reads only",
    LIKELY: "reads only (likely)",
    DOWN: "nothing (down)",
    UNKNOWN: "unknown",
}


def format_node_rows(found: ClusterStatus) -> list[str]:
    """Return the table of responding nodes, followed by a line for each group of unreachable nodes."""
    return [*format_node_table(found), *_format_silent_nodes([node for node in found.nodes if node.silent])]


def format_headline(found: ClusterStatus) -> str:
    """Return one or two sentences that say what works."""
    total = len(found.nodes)
    writing = found.working(FULL)
    reading = found.working(READ_ONLY, LIKELY)
    if found.nothing_responds:
        return "No hosts are responding; this controller may be offline."
    if found.cut_off and writing:
        return _format_cut_off_headline(found)
    if found.state == FULL:
        nodes = "The only node is" if total == 1 else f"All {total} nodes are"
        return f"Reads and writes work. {nodes} healthy."
    if found.state == DEGRADED:
        if reading:
            return (
                f"Reads and writes work in {format_datacenters(writing)}, "
                f"but only reads work in {format_datacenters(reading)}."
            )
        at_least = "at least " if any(node.finding.is_unchecked for node in found.nodes) else ""
        return f"Reads and writes work, on {at_least}{len(writing)} of {total} nodes."
    if found.state == READ_ONLY:
        return f"Only reads work, in {format_datacenters(found.working(READ_ONLY))}. Nothing can be written."
    if found.state == LIKELY:
        return f"Read-only mode is likely in {format_datacenters(reading)}. Nothing can be written."
    if found.state == DOWN:
        return "Neither reads nor writes work."
    unclear = [node for node in found.working(UNKNOWN) if not node.responds]
    if not quorum.is_majority(len(unclear), total):
        return "Nothing can be written. Whether reads work is unknown."
    return "The health checks do not show whether production is operational."


def _format_cut_off_headline(found: ClusterStatus) -> str:
    """Return the headline for a cluster that accepts writes but is unreachable from the run's querying host."""
    total = len(found.nodes)
    writing = found.working(FULL)
    share = f"all {total}" if len(writing) == total else f"{len(writing)} of {total}"
    others = format_name_list(list(dict.fromkeys(place for node in writing for place in node.heard)), "and")
    who = "this controller" if found.cut_off == CONTROLLER else found.cut_off
    return f"Production works: {share} nodes respond to {others}. Only {who} cannot reach them."


def format_node_table(found: ClusterStatus) -> list[str]:
    """Return a table of the responding nodes. Nodes in one data centre with the same state and reason share a row."""
    nodes = [node for node in found.nodes if not node.silent]
    alike: dict[tuple[str, str, str], list[str]] = {}
    for node in sorted(nodes, key=lambda node: node.datacenter):
        alike.setdefault((node.datacenter or "not set", WORKS[node.works], node.why), []).append(node.name)
    rows = [(datacenter, works, f"{', '.join(named)}: {why}") for (datacenter, works, why), named in alike.items()]
    return format_wrapped_table(("DATA CENTRE", "WORKS", "NODES"), rows) if rows else []


def _format_silent_nodes(nodes: t.Sequence[NodeStatus]) -> list[str]:
    """Return a sentence for each group of nodes with the same state and reason.

    The reasons are too long for a table.
    """
    alike = group_by_key(((node.works, node.why), node) for node in nodes)
    lines = []
    for (works, why), group in alike.items():
        by_datacenter = group_by_key((node.datacenter, node.name) for node in group)
        named = [", ".join(names) + (f" ({place})" if place else "") for place, names in sorted(by_datacenter.items())]
        lines.append(f"{works.capitalize()}: {', '.join(named)}: {why}.")
    return lines
