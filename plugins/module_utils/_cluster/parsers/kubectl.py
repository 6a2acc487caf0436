# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses the output of ``kubectl get -o json`` and classifies kubectl errors. No side effects.

Without etcd quorum, ``kubectl get -o json`` prints an *empty list* and exits with code 1. The output is therefore
ignored unless the exit code is 0, and an empty node list is treated as an error.
"""

from __future__ import annotations

import json
import re
import typing as t

from ..._base.errors import Unreadable
from ..cluster_model import DATACENTER_LABEL, GENERATION_LABEL, GUEST_LABEL, Member, Pod

REFUSED = "refused"
UNAUTHORIZED = "unauthorized"
NOT_VERIFIED = "not_verified"
NO_ANSWER = "no_answer"
NO_QUORUM = "no_quorum"
NOT_FOUND = "not_found"
UNAVAILABLE = "unavailable"
OVERLOADED = "overloaded"
FULL = "full"
OTHER = "other"
#: Like ``unauthorized``, but the client certificate has expired, so the node may still be a member.
EXPIRED = "expired_certificate"

_FAILURES = (
    # "Forbidden" is missing here: an API server that was restarted without etcd quorum sends it to every client.
    # The text in brackets is "Unauthorized" or, since about Kubernetes 1.24, a sentence.
    (UNAUTHORIZED, r"You must be logged in to the server|\(Unauthorized\)"),
    (NOT_VERIFIED, r"x509: |tls: "),
    # An etcd that changes its leader, has too many requests or no space still has its quorum.
    (OVERLOADED, r"etcdserver: (leader changed|too many requests)"),
    (FULL, r"etcdserver: mvcc: database space exceeded"),
    (NO_QUORUM, r"etcdserver: |etcd cluster is unavailable"),
    (NOT_FOUND, r"\(NotFound\)"),
    (REFUSED, r"connection refused|was refused - did you specify"),
    (NO_ANSWER, r"i/o timeout|no route to host|network is unreachable|TLS handshake timeout|deadline exceeded|Timeout"),
    (UNAVAILABLE, r"\(ServiceUnavailable\)|currently unable to handle the request"),
    (OVERLOADED, r"\(TooManyRequests\)|too many requests"),
)
#: Log lines that kubectl prints before the error. They may be about an unrelated API.
_LOG_LINE = re.compile(r"^[IWEF]\d{4} \d\d:\d\d:\d\d.*\n?", re.MULTILINE)

_BY_HAND = "Run the command manually on that member with the same KUBECONFIG."
_REMEDIES = {
    NOT_VERIFIED: (
        "Check the system clock, and check for expired certificates: sudo kubeadm certs check-expiration. Before "
        "you restart any node, renew any expired certificates as advised by Fortanix support."
    ),
    UNAUTHORIZED: (
        "Kubernetes rejected the credentials in that kubeconfig. If it is a copy, it may be outdated or belong to "
        "another cluster. On a member, use /etc/kubernetes/admin.conf."
    ),
    UNAVAILABLE: (
        "The Kubernetes API server is returning 503, which is normal during startup. Wait a minute, then rerun. "
        "If the error persists, check the container's log: crictl ps -a --name kube-apiserver."
    ),
    OVERLOADED: "The Kubernetes API server or etcd is overloaded or still starting. Wait a minute, then rerun.",
    FULL: (
        "The etcd database is full, so no changes can be made. Compact and defragment it: "
        "https://etcd.io/docs/latest/op-guide/maintenance"
    ),
}


def classify_kubectl_failure(stderr: str) -> str:
    """Classify a kubectl error by its text, which is always in English. Unrecognised errors are ``other``."""
    error = _LOG_LINE.sub("", stderr)
    for kind, pattern in _FAILURES:
        if re.search(pattern, error if error.strip() else stderr):
            return kind
    return OTHER


def choose_kubectl_remedy(kind: str) -> str:
    """Return the suggested fix for this kind of failure."""
    return _REMEDIES.get(kind, _BY_HAND)


def parse_nodes(text: str, rc: int = 0) -> list[Member]:
    """Parse Node objects.

    :raises Unreadable: the exit code is non-zero, the output is not a JSON list, an object has no name, or there are no
        nodes
    """
    return _read_nodes(_parse_items(text, rc, "nodes", "Node"))


def _read_nodes(items: list[dict[str, t.Any]]) -> list[Member]:
    nodes = [_read_node(item) for item in items]
    if not nodes:
        raise _build_parse_error("nodes", "the list is empty, but a cluster always has at least one node")
    return nodes


def parse_pods(text: str, rc: int = 0) -> list[Pod]:
    """Parse Pod objects. The list may be empty."""
    return [_read_pod(item) for item in _parse_items(text, rc, "pods", "Pod")]


def parse_cluster_objects(text: str, rc: int = 0) -> tuple[list[Member], list[Pod], str]:
    """Parse a mixed list of nodes, pods and namespaces.

    :returns: the nodes, the pods and the ``kube-system`` namespace UID, which is fixed for the cluster's lifetime
    """
    what = "nodes,pods,namespaces"
    kinds: dict[str, list[t.Any]] = {"Node": [], "Pod": [], "Namespace": []}
    for item in _parse_items(text, rc, what, *kinds):
        kinds[item.get("kind", "Node")].append(item)
    uid = next(
        (
            _read_nested(namespace, "metadata", "uid")
            for namespace in kinds["Namespace"]
            if _read_nested(namespace, "metadata", "name") == "kube-system"
        ),
        None,
    )
    if not isinstance(uid, str) or not uid:
        raise _build_parse_error(what, "the kube-system namespace is missing or has no uid")
    return _read_nodes(kinds["Node"]), [_read_pod(item) for item in kinds["Pod"]], uid


def parse_running_jobs(text: str, rc: int = 0) -> list[str]:
    """Return the names of the running CronJobs and Jobs in a mixed list."""
    items = _parse_json(text, rc, "jobs")
    items = items.get("items") if isinstance(items, dict) and items.get("kind") == "List" else None
    if not isinstance(items, list):
        raise _build_parse_error("jobs", "it is not a list of objects")
    found = []
    for item in items:
        name = _read_nested(item, "metadata", "name")
        if _read_nested(item, "kind") not in ("CronJob", "Job") or not isinstance(name, str):
            raise _build_parse_error("jobs", "an item is neither a CronJob nor a Job, or has no name")
        # A CronJob lists its running Jobs, a Job counts its running pods; both leave the field out when there are none.
        if _read_nested(item, "status", "active"):
            found.append(name)
    return sorted(set(found))


def _parse_items(text: str, rc: int, what: str, *kinds: str) -> list[dict[str, t.Any]]:
    value = _parse_json(text, rc, what)
    items = value.get("items") if isinstance(value, dict) else None
    if not isinstance(items, list) or value.get("kind") not in ("List", f"{kinds[0]}List"):
        raise _build_parse_error(what, "it is not a list of objects")
    for item in items:
        if not isinstance(item, dict) or item.get("kind", kinds[0]) not in kinds:
            raise _build_parse_error(what, f"an item is not a {' or '.join(kinds)}")
    return items


def _parse_json(text: str, rc: int, what: str) -> t.Any:
    if rc != 0:
        raise _build_parse_error(what, f"kubectl ended with exit code {rc}, so its output was ignored")
    try:
        return json.loads(text)
    except ValueError:
        raise _build_parse_error(what, "it is empty, cut off, or not JSON") from None


def _read_node(item: dict[str, t.Any]) -> Member:
    name = _read_nested(item, "metadata", "name")
    created = _read_nested(item, "metadata", "creationTimestamp")
    addresses = _read_nested(item, "status", "addresses") or []
    conditions = _read_nested(item, "status", "conditions") or []
    if not isinstance(name, str) or not name or not isinstance(created, str):
        raise _build_parse_error("nodes", "a node has no name or no creation time")
    if not isinstance(addresses, list) or not isinstance(conditions, list):
        raise _build_parse_error("nodes", f"the status of {name} has an unexpected format")
    labels = _read_nested(item, "metadata", "labels") or {}
    label = labels.get(DATACENTER_LABEL)
    number = str(labels.get(GENERATION_LABEL))
    generation = int(number) if re.fullmatch(r"[1-9][0-9]{0,8}", number) else None
    return Member(
        name,
        tuple(
            str(entry["address"])
            for entry in addresses
            if entry.get("type") in ("InternalIP", "ExternalIP") and entry.get("address")
        ),
        _read_ready_condition(conditions),
        str(label) if label else None,
        created,
        kubelet=str(_read_nested(item, "status", "nodeInfo", "kubeletVersion") or ""),
        generation=generation,
        guest=_is_guest(labels, generation),
    )


def _is_guest(labels: t.Mapping[str, str], generation: int | None) -> bool | None:
    """Return whether a node is a guest, or None if this collection has not labelled it. Guests have no generation."""
    if GUEST_LABEL in labels:
        return True
    return False if generation else None


def _read_pod(item: dict[str, t.Any]) -> Pod:
    name = _read_nested(item, "metadata", "name")
    phase = _read_nested(item, "status", "phase")
    if not isinstance(name, str) or not name or not isinstance(phase, str):
        raise _build_parse_error("pods", "a pod has no name or no phase")
    node = _read_nested(item, "spec", "nodeName")
    address = _read_nested(item, "status", "podIP")
    conditions = _read_nested(item, "status", "conditions") or []
    if not isinstance(conditions, list):
        raise _build_parse_error("pods", f"the status of {name} has an unexpected format")
    # Set when the pod is being deleted: its conditions are no longer reliable.
    leaving = _read_nested(item, "metadata", "deletionTimestamp") is not None
    labels = _read_nested(item, "metadata", "labels") or {}
    return Pod(
        name,
        str(labels.get("app") or ""),
        str(node) if node else None,
        phase,
        phase == "Running" and _read_ready_condition(conditions) is True and not leaving,
        str(address) if address else None,
        str(_read_nested(item, "metadata", "namespace") or "default"),
        tuple(f"{key}={value}" for key, value in labels.items()),
    )


def _read_ready_condition(conditions: list[dict[str, t.Any]]) -> bool | None:
    """Return the ``Ready`` condition, or None if it is ``Unknown`` or the node has not reported yet."""
    for condition in conditions:
        if condition.get("type") == "Ready":
            return {"True": True, "False": False}.get(str(condition.get("status")))
    return None


def _read_nested(value: t.Any, *path: str) -> t.Any:
    for key in path:
        if not isinstance(value, dict):
            return None
        value = value.get(key)
    return value


def _build_parse_error(what: str, problem: str) -> Unreadable:
    return Unreadable(
        f"Cannot parse the output of kubectl get {what}: {problem}.",
        remedy=_BY_HAND,
        tool="kubectl",
    )
