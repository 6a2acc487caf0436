# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans data centre labels, and describes a cluster and its weak spots. No side effects."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from .._base import names
from .._base.output.playbook_commands import build_command, build_prepare_command
from .._base.problems import UNCHECKED, Problem, Problems, Way
from . import quorum
from .cluster_model import MEMBER_APPS, ClusterReading, Member
from .database import replication

_LABEL = re.compile(r"^[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?\Z")


_WHERE = Way("find out where an extra node would help most", build_command("simulate_quorum"))
_LABEL_NODES = build_command("label_datacenters")
#: What to do about a weak spot, by code. For all other codes, it is :data:`LOOK`.
REMEDIES = {
    "FEWER_THAN_THREE_NODES": _WHERE,
    "EVEN_COUNT": _WHERE,
    "FEWER_THAN_THREE_DATACENTERS": _WHERE,
    "ONE_SITE_DECIDES": _WHERE,
    "UNLABELLED": Way("set dsm_datacenter for each host in dsm_nodes, then label the nodes", _LABEL_NODES),
    "LABELLED_LATE": Way("set dsm_relabel_steps, then move the databases", _LABEL_NODES),
    **{code: Way(text) for code, text in replication.REMEDIES.items()},
    "MIXED_VERSIONS": Way("finish the upgrade, then prepare the DR node", build_prepare_command()),
}
LOOK = Way("check the cluster status for next steps", build_command("cluster_status"))


@dataclass(frozen=True)
class LabelPlan:
    """The labels to set. ``change`` maps nodes to new data centres. ``overwrite`` lists nodes being relabelled."""

    before: dict[str, str | None]
    after: dict[str, str | None]
    change: dict[str, str]
    overwrite: tuple[str, ...]
    reasons: tuple[Problem, ...]


def plan_labels(cluster: ClusterReading, labels: t.Mapping[str, str]) -> LabelPlan:
    """Return the labels to set. Relabelling a node that holds data requires an override."""
    nodes = {member.name: member for member in cluster.members if member.in_kubernetes}
    wanted, unclear = _match_labels_to_nodes(labels, nodes)
    reasons = Problems(unclear)
    reasons += check_label_syntax(labels.values())
    present = {member.datacenter for member in nodes.values() if member.datacenter}
    reasons += check_label_case(set(labels.values()) | present)
    change = {name: datacenter for name, datacenter in sorted(wanted.items()) if nodes[name].datacenter != datacenter}
    overwrite = tuple(name for name in change if nodes[name].datacenter)
    for name in overwrite:
        may_hold_data = nodes[name].ring is not None or not cluster.ring_known
        if may_hold_data:
            reasons.add(
                "RELABEL",
                f"{name} holds data in {nodes[name].datacenter!r} and would move to {change[name]!r}.",
                "Follow the vendor's article on data centre labelling, because this will change replica placement.",
                risk=UNCHECKED,
            )
    before = {name: member.datacenter for name, member in sorted(nodes.items())}
    after = {name: wanted.get(name, datacenter) for name, datacenter in before.items()}
    bare = sorted(name for name, datacenter in after.items() if not datacenter)
    if bare and any(after.values()):
        reasons.add(
            "PARTIAL_LABELS",
            f"these nodes would have no data centre label: {', '.join(bare)}.",
            "Label all nodes. Unlabelled nodes are placed in a default data centre, which breaks local quorum.",
            risk=UNCHECKED,
        )
    return LabelPlan(before, after, change, overwrite, tuple(reasons))


def _match_labels_to_nodes(
    labels: t.Mapping[str, str], nodes: t.Collection[str]
) -> tuple[dict[str, str], list[Problem]]:
    """Return the labels keyed by Kubernetes node name, and a reason for each unknown or ambiguous name."""
    wanted: dict[str, str] = {}
    unknown = []
    unclear = []
    for name, datacenter in sorted(labels.items()):
        found = names.find_matching_names(name, nodes)
        if not found:
            unknown.append(name)
        elif len(found) > 1 or wanted.setdefault(found[0], datacenter) != datacenter:
            unclear.append(f"{name} ({', '.join(found)})")
    reasons = Problems()
    if unknown:
        reasons.add(
            "NODE_NAME_UNKNOWN",
            f"no such node: {', '.join(unknown)}. Nodes: {', '.join(sorted(nodes))}.",
            "Use the names shown by kubectl get nodes. If a node is still joining, wait until it is listed there.",
        )
    if unclear:
        reasons.add(
            "NODE_AMBIGUOUS",
            "these names match several nodes, or a node that was already given a different label: "
            f"{', '.join(unclear)}.",
            "List each node once, using the name shown by kubectl get nodes.",
        )
    return wanted, reasons


def list_mislabelled_nodes(cluster: ClusterReading) -> list[str]:
    """Return the nodes whose label differs from their database's data centre."""
    return [
        member.name
        for member in cluster.members
        if member.in_kubernetes
        and member.datacenter
        and member.ring is not None
        and member.ring.datacenter != member.datacenter
    ]


def is_member_healthy(member: Member) -> bool:
    """Return whether a node is Ready, is up and normal in the ring, and has ready pods (inferred)."""
    return (
        member.ready is True
        and member.ring is not None
        and member.ring.normal
        and all(member.has_ready_pod(app) for app in MEMBER_APPS)
    )


def check_label_syntax(names: t.Iterable[str]) -> list[Problem]:
    """Check that the names are valid Kubernetes label values."""
    invalid = sorted({name for name in names if not _LABEL.match(name)})
    if not invalid:
        return []
    return Problems.of(
        "NAME_INVALID",
        f"these names are not valid labels: {', '.join(map(repr, invalid))}.",
        "Use at most 63 letters, digits, hyphens, dots and underscores.",
    )


def check_label_case(names: t.Iterable[str]) -> list[Problem]:
    """Check for names that differ only in case, which the database treats as different data centres."""
    folded: dict[str, set[str]] = {}
    for name in names:
        folded.setdefault(name.casefold(), set()).add(name)
    return [
        Problem(
            "NAME_SPELLING",
            f"the same data centre is spelled in several ways: {', '.join(sorted(group))}.",
            "Use one spelling for each data centre, matching the existing node labels.",
        )
        for group in folded.values()
        if len(group) > 1
    ]


def list_weak_spots(cluster: ClusterReading) -> list[dict[str, str]]:
    """Return the weak spots of a cluster as ``{code, message}``."""
    return [{"code": code, "message": message} for code, message in _find_weak_spots(cluster)]


def _find_weak_spots(cluster: ClusterReading) -> t.Iterator[tuple[str, str]]:
    """Yield the code and message for each weak spot."""
    yield from _check_layout(cluster)
    for member in cluster.members:
        yield from _check_member(member, cluster.ring_known)
    for name in list_mislabelled_nodes(cluster):
        yield (
            "LABELLED_LATE",
            (
                f"{name} may fail to restart because it was labelled after its database had started in another data "
                "centre."
            ),
        )
    if not cluster.ring_known:
        yield "RING_UNKNOWN", f"the database ring could not be read: {cluster.ring_problem or 'no pod'}."
    missing_copies = replication.check_full_replication(cluster)
    if missing_copies:
        yield missing_copies
    kubelet_versions = {member.kubelet for member in cluster.members if member.kubelet}
    if len(kubelet_versions) > 1:
        yield "MIXED_VERSIONS", "nodes are running different versions: an upgrade is in progress or was interrupted."


def _check_layout(cluster: ClusterReading) -> t.Iterator[tuple[str, str]]:
    """Yield weak spots in the node count and in the distribution of nodes across data centres."""
    picture = cluster.count_quorum()
    size = picture.everything.size
    if size < 3:
        yield (
            "FEWER_THAN_THREE_NODES",
            f"a {size}-node cluster cannot tolerate any failure; at least 3 nodes are needed.",
        )
    elif size % 2 == 0:
        yield (
            "EVEN_COUNT",
            (
                f"{size} nodes tolerate no more failures than {size - 1} nodes would "
                f"({quorum.count_tolerated_failures(size)})."
            ),
        )
    has_labels = any(member.datacenter for member in cluster.members)
    if has_labels and len(picture.datacenters) < 3:
        yield (
            "FEWER_THAN_THREE_DATACENTERS",
            (
                f"there are fewer than three data centres ({len(picture.datacenters)}), so losing the largest will "
                "stop all writes."
            ),
        )
    bare = [member.name for member in cluster.members if not member.datacenter]
    if bare:
        yield "UNLABELLED", f"read-only mode is unavailable on nodes without a data centre label: {', '.join(bare)}."
    if len(picture.datacenters) > 1:
        name, largest = max(picture.datacenters.items(), key=lambda item: item[1].size)
        if not quorum.is_majority(size - largest.size, size):
            yield "ONE_SITE_DECIDES", f"losing {name} ({largest.size} of {size} nodes) will break the global quorum."


def _check_member(member: Member, ring_known: bool) -> t.Iterator[tuple[str, str]]:
    """Yield the code and message for each problem with a node."""
    if not member.in_kubernetes:
        yield "RING_WITHOUT_NODE", f"{member.name} is in the database ring, but not in Kubernetes."
        return
    if member.ready is not True:
        yield "NODE_NOT_READY", f"{member.name} is not ready."
    if ring_known and member.ring is None:
        yield "NODE_WITHOUT_RING", f"{member.name} is not in the database ring."
    elif member.ring is not None and not member.ring.normal:
        yield "RING_NOT_NORMAL", f"{member.name} has status {member.ring.code} in the database ring."
    for app in MEMBER_APPS:
        if not member.has_ready_pod(app):
            yield "POD_NOT_READY", f"{member.name} has no ready {app} pod."


def build_cluster_result(cluster: ClusterReading) -> dict[str, t.Any]:
    """Describe the cluster for module results, including its quorum and weak spots.

    ``version``, ``server_mode`` and ``health`` are left empty because they are only available from the DSM API.
    """
    nodes = [dict(member.as_dict(), up=member.up(cluster.ring_known)) for member in cluster.members]
    return {
        "uid": cluster.uid,
        "fingerprint": cluster.fingerprint,
        "version": None,
        "generation": cluster.generation,
        "server_mode": None,
        "nodes": nodes,
        "ring_known": cluster.ring_known,
        "quorum": cluster.count_quorum().as_dict(),
        "state": cluster.count_quorum().state()[0],
        "health": {},
        "copies": replication.count_copies(cluster),
        "thin_spots": list_weak_spots(cluster),
    }
