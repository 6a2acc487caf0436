# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats the state of a cluster for one screen: what works where, the cause, and the next step. Pure."""

from __future__ import annotations

import shlex
import typing as t

from .._base.playbooks import HOST, command
from . import quorum
from .layout_report import some, table
from .status import DEGRADED, DOWN, FULL, LIKELY, READ_ONLY, UNKNOWN, Node, Status

WORKS = {
    FULL: "reads and writes",
    READ_ONLY: "reads only",
    LIKELY: "reads only (likely)",
    DOWN: "nothing (down)",
    UNKNOWN: "unknown",
}
_WAIT = command("recover_nodes")
_COME_BACK = (
    f"Start these nodes, or repair the network to them, then wait until they have rejoined: {_WAIT}. Do not remove "
    "nodes. If they are lost for good, "
)
_KEEP_READING = "leave the read-only data centre serving, and "
_NOTHING = "nothing to do."
_LAST_RESORT = f"call the vendor or plan a failover: {command('fail_over', '--check', dsm_confirm=HOST)}."


def report(found: Status, urgent: str = "", alone: bool = False) -> list[str]:
    """Return the whole report as lines of text."""
    cause, following = advice(found, urgent, alone)
    return [headline(found), "", *_table(found.nodes), "", f"Cause: {cause}", f"Next: {following}"]


def headline(found: Status) -> str:
    """Return one or two sentences that say what works."""
    total = len(found.nodes)
    writing = found.working(FULL)
    reading = found.working(READ_ONLY, LIKELY)
    if found.state == FULL:
        return f"Reads and writes work. All {total} nodes are healthy."
    if found.state == DEGRADED:
        if reading:
            return f"Reads and writes work in {_where(writing)}, reads only in {_where(reading)}."
        return f"Reads and writes work, on {len(writing)} of {total} nodes."
    if found.state == READ_ONLY:
        return f"Read-only mode: only reads work, in {_where(found.working(READ_ONLY))}. Nothing can be written."
    if found.state == LIKELY:
        return f"Read-only mode is likely in {_where(reading)}. Nothing can be written."
    if found.state == DOWN:
        return "The cluster is down: nothing works."
    unclear = [node for node in found.working(UNKNOWN) if not node.responds]
    if not quorum.is_majority(len(unclear), total):
        return "Nothing can be written. Whether reads work is unknown."
    return "The state of the cluster is unknown."


def advice(found: Status, urgent: str = "", alone: bool = False) -> tuple[str, str]:
    """Return the cause and the next step. ``urgent``: what to do before it, or in its place if that comes ``alone``."""
    cause, following = _advice(found)
    if urgent and alone:
        return cause, urgent
    if urgent:
        following = urgent if following == _NOTHING else f"{urgent} {following}"
    stopped = [node for node in found.nodes if node.mislabelled and node.code.startswith("D")]
    if not stopped:
        return cause, following
    whose = f"The database of {some([node.name for node in stopped], 'and')} does not start"
    before: dict[str, list[str]] = {}
    for node in stopped:
        before.setdefault(node.ring, []).append(node.kube)
    commands = [
        shlex.join(["kubectl", "label", "node", *those, f"datacenter={ring}", "--overwrite"])
        for ring, those in before.items()
    ]
    return (
        f"{cause} {whose}: its label was changed to another data centre.",
        f"Set the label back: {'; '.join(commands)}. {following}",
    )


def _advice(found: Status) -> tuple[str, str]:
    """Return the cause and the next step that follow from the state of the cluster."""
    absent = [node for node in found.nodes if node.works in (DOWN, UNKNOWN)]
    if found.state == FULL:
        return _healthy(found)
    if found.state == DEGRADED:
        return _degraded(found, absent)
    if found.state == UNKNOWN and found.problems:
        return f"{found.problems[0].rstrip('.')}.", "Fix this, then run cluster_status again."
    distrusted = [node for node in absent if node.problem]
    if found.state == UNKNOWN and distrusted:
        return f"{distrusted[0].problem.rstrip('.')}.", distrusted[0].remedy
    cause, following = _without_quorum(found, absent)
    unlabelled = _without_read_only_mode(found)
    if unlabelled:
        label = f"When writes work again, label the nodes: {command('label_datacenters')}."
        return f"{cause} {unlabelled}", f"{following} {label}"
    return cause, following


def _healthy(found: Status) -> tuple[str, str]:
    """Return the cause and the next step if all nodes work."""
    cut_off = {place for node in found.working(FULL) for place in node.unheard}
    if cut_off:
        return f"{some(sorted(cut_off), 'and')} does not reach all nodes.", "Check the network from there."
    return "none, all copies of the data respond.", _NOTHING


def _without_quorum(found: Status, absent: t.Sequence[Node]) -> tuple[str, str]:
    """Return the cause and the next step if no node can write."""
    total = len(found.nodes)
    responding = sum(node.responds for node in found.nodes)
    if quorum.is_majority(responding, total):
        return (
            f"{responding} of {total} nodes respond, but the database has no global quorum.",
            "Check the database with kubectl get pods -o wide and nodetool status. Do not remove nodes.",
        )
    unclear = [node for node in absent if node.works == UNKNOWN and not node.responds]
    if not unclear:
        state = "down"
    elif all(node.silent for node in unclear):
        state = "down or cannot be reached"
    else:
        state = "down or in an unknown state"
    keep_reading = _KEEP_READING if found.working(READ_ONLY, LIKELY) else ""
    cause = f"{total - responding} of {total} nodes are {state}. Writes need {found.needed}."
    return cause, _COME_BACK + keep_reading + _LAST_RESORT


def _without_read_only_mode(found: Status) -> str:
    """Return why a node that responds cannot serve reads if labels are the cause, else ""."""
    if all(node.works in (READ_ONLY, LIKELY) for node in found.nodes if node.responds):
        return ""
    bare = [node.name for node in found.nodes if node.label == ""]
    if len(bare) == len(found.nodes):
        return "There is no read-only mode, because no node has a data centre label."
    if bare:
        verb = "has" if len(bare) == 1 else "have"
        return f"{some(bare, 'and')} {verb} no data centre label, which read-only mode needs."
    late = [node.name for node in found.nodes if node.mislabelled]
    if late:
        return (
            "The labels were set too late for read-only mode: databases already run in another data centre "
            f"({some(late, 'and')})."
        )
    return ""


def _degraded(found: Status, absent: t.Sequence[Node]) -> tuple[str, str]:
    reading = found.working(READ_ONLY, LIKELY)
    if reading:
        return (
            f"{_where(reading)} has no global quorum, but the other nodes do: the network between them is down.",
            f"Repair the network between the data centres, then wait for the nodes: {_WAIT}. Do not remove nodes.",
        )
    if not absent:
        return (
            "all nodes respond, but not all copies of the data.",
            f"Check the database (nodetool status), or wait until it is complete: {_WAIT}.",
        )
    spare = len(found.working(FULL)) - found.needed
    margin = "no other node can fail"
    if spare > 0:
        margin = "one more node can fail" if spare == 1 else f"{spare} more nodes can fail"
    verb = "does not work" if len(absent) == 1 else "do not work"
    following = list(dict.fromkeys(node.remedy for node in absent if node.remedy))
    if not all(node.remedy for node in absent):
        following.append(
            f"Start the nodes that are down, then wait for them: {_WAIT}. "
            "Replace only permanently broken nodes (replace_node)."
        )
    return f"{some([node.name for node in absent], 'and')} {verb}. {margin.capitalize()} before writes stop.", " ".join(
        following
    )


def _where(nodes: t.Sequence[Node]) -> str:
    """Return the data centres of the nodes, and the names of nodes whose data centre is unknown."""
    return some(list(dict.fromkeys(node.datacenter or node.name for node in nodes)), "and")


def _table(nodes: t.Sequence[Node]) -> list[str]:
    """Return the lines of a table. Nodes of one data centre with the same state and reason share a row."""
    alike: dict[tuple[str, str, str], list[str]] = {}
    for node in sorted(nodes, key=lambda node: node.datacenter):
        alike.setdefault((node.datacenter or "(no label)", WORKS[node.works], node.why), []).append(node.name)
    rows = [(datacenter, works, f"{', '.join(named)}: {why}") for (datacenter, works, why), named in alike.items()]
    return table(("DATA CENTRE", "WORKS", "NODES"), rows)
