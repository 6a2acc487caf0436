# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Selects a report's content on node locations and the backups that each node can decrypt. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import normalise_name
from ...module_utils._base.output.formatting import (
    Record,
    coerce_record,
    coerce_records,
    coerce_text,
    coerce_texts,
    format_count,
    format_size,
)
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._store.drill_kinds import is_rehearsal
from .heading import was_isolated

PAIRS = {
    "proved": ("good", "has restored the newest backup"),
    "golden": ("good", "can decrypt the newest backup, which was taken while the node was a cluster member"),
    "presumed": ("unknown", "is expected to decrypt the newest backup (not tested yet)"),
    "impossible": ("bad", "cannot decrypt the newest backup"),
}
ROLES = {"production": "production", "dr": "DR node", "spare": "spare", "former": "former production"}
_OUTSIDE = "Outside production"


class DecryptingNode(t.NamedTuple):
    """Whether a DR node can decrypt the newest backup, and how many stored backups it can decrypt."""

    name: str
    state: str
    ability: str
    decryptable: int


class StoredBackup(t.NamedTuple):
    id: str
    taken_at: str
    size: str
    integrity: str
    decrypts_on: str


class PlacedNode(t.NamedTuple):
    datacenter: str
    name: str
    state: str
    about: str


class NodeMap(t.NamedTuple):
    title: str
    nodes: list[PlacedNode]
    intro: str = ""
    differences: t.Sequence[str] = ()

    def group_by_datacenter(self, most: int) -> dict[str, list[PlacedNode]]:
        """Return the first nodes in groups: the data centres by name, and then a rehearsal's node."""
        nodes = sorted(self.nodes[:most], key=lambda node: (node.datacenter == _OUTSIDE, node.datacenter))
        return group_by_key((node.datacenter, node) for node in nodes)


class NodeTrouble(t.NamedTuple):
    """The worst problem of a node."""

    state: str
    #: The problem's code, or the requirement that has failed
    label: str


def _find_trouble(document: Record, name: object) -> NodeTrouble | None:
    """Return the worst of the failed checks, problems and failed failover requirements that concern a node."""
    node = normalise_name(coerce_text(name))

    def is_about_node(subject: object) -> bool:
        return bool(node) and node in map(normalise_name, coerce_text(subject).split(","))

    facts = [fact for fact in coerce_records(document.get("facts")) if is_about_node(fact.get("subject"))]
    problems = [
        problem for problem in coerce_records(document.get("problems")) if is_about_node(problem.get("subject"))
    ]
    needs = [need for need in coerce_records(document.get("needs")) if is_about_node(need.get("node"))]
    found = [
        *((state, fact.get("code")) for state in ("bad", "at_risk") for fact in facts if fact.get("state") == state),
        *(("at_risk", problem.get("code")) for problem in problems),
        *(("at_risk", need.get("what")) for need in needs if need.get("result") == "failed"),
    ]
    return NodeTrouble(found[0][0], coerce_text(found[0][1], "see above")) if found else None


def list_decrypting_nodes(document: Record) -> list[DecryptingNode]:
    """Return every node for which the report rates a backup."""
    backups = _list_oldest_first(document)
    rollback_facts = [fact for fact in coerce_records(document.get("facts")) if fact.get("code") == "ROLLBACK_NODE"]
    rollbacks = {coerce_text(fact.get("subject")): fact for fact in rollback_facts}
    nodes = []
    for name in dict.fromkeys(coerce_text(name) for backup in backups for name in coerce_record(backup.get("pairs"))):
        kinds = [coerce_text(coerce_record(backup.get("pairs")).get(name), "impossible") for backup in backups]
        state, ability = PAIRS.get(kinds[-1], PAIRS["impossible"])
        why = coerce_text(coerce_record(backups[-1].get("why")).get(name))
        if name in rollbacks:
            state = "good" if rollbacks[name].get("state") == "good" else "at_risk"
            ability = coerce_text(rollbacks[name].get("message")).removeprefix(f"{name} ")
        elif state == "bad" and why:
            ability += f": {why}"
        if state == "good" and (trouble := _find_trouble(document, name)):
            state, ability = trouble.state, f"{ability}, but needs attention ({trouble.label})"
        nodes.append(DecryptingNode(name, state, ability, len(kinds) - kinds.count("impossible")))
    return nodes


def list_stored_backups(document: Record) -> list[StoredBackup]:
    """Return all backups, newest first."""
    return [
        StoredBackup(
            id=coerce_text(backup.get("id"), "unnamed"),
            taken_at=coerce_text(backup.get("taken_at")),
            size=format_size(backup.get("bytes")),
            integrity=_describe_integrity(backup),
            decrypts_on=_describe_pairs(coerce_record(backup.get("pairs"))),
        )
        for backup in reversed(_list_oldest_first(document))
    ]


def _list_oldest_first(document: Record) -> list[Record]:
    return sorted(coerce_records(document.get("backups")), key=lambda backup: coerce_text(backup.get("taken_at")))


def _describe_pairs(pairs: Record) -> str:
    able = [
        f"{name} (not tested yet)" if kind == "presumed" else name
        for name, kind in pairs.items()
        if kind != "impossible"
    ]
    if len(able) >= 4:
        return f"{len(able)} of {len(pairs)} nodes"
    return ", ".join(able) or "no node"


def _describe_integrity(backup: Record) -> str:
    found = backup.get("verified")
    if not isinstance(found, bool):
        return "not verified"
    if not found:
        return "damaged"
    return "checksums only" if backup.get("not_checked") else "verified"


def build_node_map(document: Record) -> NodeMap | None:
    """Return the nodes with their data centres: the current ones, or those before and after a drill."""
    now, before, after = (coerce_records(document.get(name)) for name in ("nodes", "nodes_before", "nodes_after"))
    if now:
        return NodeMap("Nodes", [_place_node(node, *_describe_health(document, node)) for node in now])
    if not after:
        return None
    old, new = ([node.get("name") for node in side] for side in (before, after))
    nodes = [
        *(_place_node(node, "good", "before and after") for node in after if node.get("name") in old),
        *(_place_node(node, "gone", "only before") for node in before if node.get("name") not in new),
        *(_place_node(node, "new", "only after") for node in after if node.get("name") not in old),
    ]
    if is_rehearsal(document):
        nodes.append(_place_rehearsing_node(document))
    intro = f"Production had {format_count(len(before), 'node')} before and {format_count(len(after), 'node')} after."
    return NodeMap("Nodes before and after", nodes, intro, coerce_texts(document.get("differences")))


def _place_rehearsing_node(rehearsal: Record) -> PlacedNode:
    """Return the rehearsal node, which is drawn in a separate box."""
    version = coerce_record(rehearsal.get("versions")).get("node")
    node = {"name": rehearsal.get("node"), "role": "dr", "version": version, "datacenter": _OUTSIDE}
    if was_isolated(rehearsal):
        return _place_node(node, "good", "isolated")
    return _place_node(node, "unknown", "isolation not proved")


def _describe_health(document: Record, node: Record) -> tuple[str, str]:
    """Return a node's state and its description. Only a responding node without problems is good."""
    alive = node.get("alive")
    if alive is False:
        return "bad", "not responding"
    if trouble := _find_trouble(document, node.get("name")):
        return trouble.state, f"needs attention ({trouble.label})"
    return ("good", "responding") if alive is True else ("unknown", "not checked")


def _place_node(node: Record, state: str, words: str) -> PlacedNode:
    role = coerce_text(node.get("role"))
    version = coerce_text(node.get("version"))
    about = ", ".join(filter(None, (ROLES.get(role, role), words, version and f"DSM\u00a0{version}")))
    datacenter = coerce_text(node.get("datacenter"), "Unknown data centre")
    return PlacedNode(datacenter, coerce_text(node.get("name"), "unnamed"), state, about)
