# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines a cluster's state from health checks that several hosts sent to its nodes.

No side effects. The input is each host's ``health_info`` result. A node counts as working only if it responds itself.
It counts as down only if two hosts cannot reach it, or one host and another node's database. The first result comes
from the host that sends the run's requests, usually the controller.
"""

from __future__ import annotations

import enum
import typing as t
from collections import Counter
from dataclasses import dataclass, replace

from ...module_utils._base import names
from ...module_utils._base.output.formatting import format_list
from ...module_utils._cluster import quorum
from .._common import host_access

FULL = "full"
READ_ONLY = "read_only"
LIKELY = "read_only_likely"
DOWN = "down"
UNKNOWN = "unknown"
#: Reads and writes work, but not on all nodes or not with all copies of the data.
DEGRADED = "degraded"
#: Verified states, the worst first. If a node responds differently to several hosts, the worst state counts.
_VERIFIED = ("down", "read_only", "degraded", "full")
#: Maximum number of nodes that repeat the health checks, one in each data centre.
MOST_PLACES = 2

CONTROLLER = "the controller"

Result = t.Mapping[str, t.Any]


class NodeFinding(enum.Enum):
    """A problem with an individual node. Each has its own advice. Loss of the global quorum is not included."""

    NONE = enum.auto()
    #: nothing shows that the host is up
    SILENT = enum.auto()
    #: the host is up, and something on it does not work
    DATABASE_DOWN = enum.auto()
    SERVICE_FAILS = enum.auto()
    API_SILENT = enum.auto()
    #: it may work, but could not be checked
    NOT_TRUSTED = enum.auto()
    NOT_LISTED = enum.auto()
    GUEST = enum.auto()
    NO_ADDRESS = enum.auto()
    UNCLEAR = enum.auto()

    @property
    def is_unchecked(self) -> bool:
        """Whether a node with this finding may nevertheless be operational."""
        return self.is_unlisted or self in (NodeFinding.NOT_TRUSTED, NodeFinding.NO_ADDRESS, NodeFinding.UNCLEAR)

    @property
    def is_unlisted(self) -> bool:
        """Whether the node is a member that the inventory does not list."""
        return self in (NodeFinding.NOT_LISTED, NodeFinding.GUEST)


class DatabasePod(t.NamedTuple):
    """The pod that runs a node's database."""

    namespace: str
    name: str
    ready: bool


@dataclass(frozen=True)
class DeclaredNode:
    """A node in the inventory. ``datacenter`` and ``service`` (the service name's address) are empty if unknown."""

    name: str
    address: str
    datacenter: str = ""
    service: str = ""


@dataclass(frozen=True)
class NodeStatus:
    """The state of one node.

    :param works: one of the states above, except ``degraded``
    :param all_copies_respond: whether the node reported that all database replicas are responding
    :param label: its data centre label in Kubernetes, or None if unknown
    :param heard: the hosts that it responded to
    :param unheard: the hosts that it did not respond to, if it responded to others
    :param problem: the problem with its certificate, if any
    :param remedy: the fix for that problem
    :param ring: its database's data centre, if known
    :param code: its database's state, if known
    :param kube: its Kubernetes name, if kubectl has worked on any member
    :param responds: whether DSM on the node handles requests, even without the global quorum
    """

    name: str
    datacenter: str
    works: str
    why: str
    all_copies_respond: bool = False
    label: str | None = None
    silent: bool = False
    heard: tuple[str, ...] = ()
    unheard: tuple[str, ...] = ()
    problem: str = ""
    remedy: str = ""
    ring: str = ""
    code: str = ""
    kube: str = ""
    responds: bool = False
    finding: NodeFinding = NodeFinding.NONE
    database_pod: DatabasePod | None = None

    @property
    def mislabelled(self) -> bool:
        """Whether the node's label differs from its database's data centre."""
        return bool(self.label and self.ring and self.label != self.ring)

    @property
    def place(self) -> str:
        """The data centre whose local quorum determines whether the node can serve reads, or "" if unknown."""
        return self.ring or self.label or ""


@dataclass(frozen=True)
class ClusterStatus:
    """The state of a cluster.

    :param problems: messages about hosts that could not send health checks
    :param cut_off: the host that sends the run's requests, if it is the only host that cannot reach any node
    :param nothing_responds: true if no node or other host responded to the controller, which may itself be offline
    """

    state: str
    nodes: tuple[NodeStatus, ...]
    problems: tuple[str, ...] = ()
    cut_off: str = ""
    nothing_responds: bool = False

    def working(self, *works: str) -> list[NodeStatus]:
        return [node for node in self.nodes if node.works in works]

    @property
    def is_writable(self) -> bool:
        return self.state in (FULL, DEGRADED)

    @property
    def needed(self) -> int:
        """How many nodes must be up for writes."""
        return quorum.count_quorum_size(len(self.nodes))


def derive_cluster_status(declared: t.Sequence[DeclaredNode], results: t.Mapping[str, Result]) -> ClusterStatus:
    """Derive a cluster's state from the ``health_info`` results, which are keyed by host."""
    kubernetes = _read_kubernetes_nodes(results)
    ring = _read_ring(results)
    holders = Counter(names.normalise_name(node.address) for node in declared)
    nodes = []
    for node in declared:
        address = names.normalise_name(node.address)
        has_own_address = holders[address] == 1 and address != names.normalise_name(node.service)
        if has_own_address:
            nodes.append(_build_node_status(node, results, kubernetes, ring))
        else:
            why = "its dsm_address is missing, or points to other nodes as well"
            nodes.append(NodeStatus(node.name, node.datacenter, UNKNOWN, why, finding=NodeFinding.NO_ADDRESS))
    for name, seen in kubernetes.items():
        is_declared = any(not seen.known_as.isdisjoint(_list_aliases(node)) for node in declared)
        if not is_declared:
            nodes.append(_build_unlisted_status(name, seen, _find_ring_entry(seen.known_as, ring)))
    nodes = [_apply_local_quorum(node, nodes) for node in nodes]
    problems = tuple(
        f"{_format_host(place)} could not query the nodes: {result.get('msg') or 'no response'}"
        for place, result in results.items()
        if "endpoints" not in result and not any(map(result.get, ("unreachable", "no_response", "skipped")))
    )
    return ClusterStatus(
        _derive_cluster_state(nodes),
        tuple(nodes),
        problems,
        _find_cut_off_host(nodes, results),
        _nothing_responds(results),
    )


def _find_cut_off_host(nodes: t.Sequence[NodeStatus], results: t.Mapping[str, Result]) -> str:
    """Return the first checking host, if it is the only host that the nodes do not respond to."""
    first = _format_host(next(iter(results), ""))
    unheard = {node.unheard for node in nodes if node.heard}
    return first if unheard == {(first,)} else ""


def _nothing_responds(results: t.Mapping[str, Result]) -> bool:
    """Return whether the controller queried other hosts and none of them responded."""
    if any(_is_up(place, results) for place in results if _format_host(place) != CONTROLLER):
        return False
    checks = [check for result in results.values() for check in result.get("endpoints") or ()]
    answers = [answer for check in checks for answer in check["answers"].values()]
    has_sign_of_life = any(answer.get("connected") or answer["failure"] == "refused" for answer in answers)
    has_met_silence = bool(answers) or any(
        result.get("no_response") or result.get("unreachable") for result in results.values()
    )
    return has_met_silence and not has_sign_of_life


def _is_up(host: str, results: t.Mapping[str, Result]) -> bool:
    """Return whether a host responded, even if only to refuse the login."""
    result = results.get(host)
    if result is None:
        return False
    problem = host_access.diagnose_result(result)
    return problem.host_is_up if problem else not result.get("skipped")


def choose_checking_nodes(found: ClusterStatus, inventory: t.Collection[str]) -> list[str]:
    """Return the nodes that repeat the health checks: one in each data centre, responding nodes first."""
    ranked = sorted((node for node in found.nodes if node.name in inventory), key=lambda node: node.silent)
    if not list_uncertain_nodes(found):
        return [node.name for node in ranked[:1]]
    responding = [node for node in ranked if not node.silent] or ranked
    first = {node.datacenter: node.name for node in reversed(responding)}
    return [node.name for node in responding if first[node.datacenter] == node.name][:MOST_PLACES]


def list_uncertain_nodes(found: ClusterStatus) -> list[str]:
    """Return the nodes that another host must check as well before their state is certain."""
    return [node.name for node in found.nodes if node.silent or node.works == UNKNOWN]


def _list_aliases(node: DeclaredNode) -> frozenset[str]:
    return names.normalise_names(filter(None, (node.name, node.address)))


class _KubeNode(t.NamedTuple):
    """A Kubernetes node, with its names, addresses, label and pods."""

    known_as: frozenset[str]
    label: str
    backend: bool | None  # whether it is ready
    database_pod: DatabasePod | None
    is_guest: bool = False


def _read_kubernetes_nodes(results: t.Mapping[str, Result]) -> dict[str, _KubeNode]:
    """Return all Kubernetes nodes, keyed by Kubernetes name."""
    for result in results.values():
        nodes = (result.get("cluster_seen") or {}).get("nodes")
        if nodes:
            return {
                str(node["name"]): _KubeNode(
                    names.normalise_names([node["name"], *node["addresses"]]),
                    str(node["datacenter"] or ""),
                    node.get("backend"),
                    DatabasePod(**node["database"]) if node.get("database") else None,
                    bool(node.get("guest")),
                )
                for node in nodes
            }
    return {}


class _RingEntry(t.NamedTuple):
    """A database in the ring: its state, the host that reported it, and its data centre."""

    code: str
    reported_by: str
    datacenter: str


def _read_ring(results: t.Mapping[str, Result]) -> dict[str, _RingEntry]:
    """Return the ring entries, keyed by address."""
    found: dict[str, _RingEntry] = {}
    for place, result in results.items():
        for entry in (result.get("cluster_seen") or {}).get("ring") or ():
            database = _RingEntry(str(entry["code"]), place, str(entry.get("datacenter") or ""))
            found.setdefault(names.normalise_name(entry["address"]), database)
    return found


def _find_ring_entry(known: t.Iterable[str], ring: t.Mapping[str, _RingEntry]) -> _RingEntry:
    """Return the ring entry that matches one of a node's names or addresses."""
    return next((ring[name] for name in known if name in ring), _RingEntry("", "", ""))


def _build_unlisted_status(name: str, seen: _KubeNode, database: _RingEntry) -> NodeStatus:
    """Return the status of a member that is in Kubernetes but not in the inventory."""
    return NodeStatus(
        name,
        datacenter=seen.label,
        works=UNKNOWN,
        why="a temporary member, so it was not checked"
        if seen.is_guest
        else "not in the inventory, so it was not checked",
        label=seen.label,
        ring=database.datacenter,
        code=database.code,
        kube=name,
        finding=NodeFinding.GUEST if seen.is_guest else NodeFinding.NOT_LISTED,
    )


def _build_node_status(
    declared: DeclaredNode,
    results: t.Mapping[str, Result],
    kubernetes: t.Mapping[str, _KubeNode],
    ring: t.Mapping[str, _RingEntry],
) -> NodeStatus:
    """Return an inventory node's state, based on the checks from all hosts."""
    kube_name = _find_kubernetes_name(declared, kubernetes)
    kube_node = kubernetes.get(kube_name)
    label = kube_node.label if kube_node else None
    other_names = sorted(kube_node.known_as) if kube_node else []
    database = _find_ring_entry([names.normalise_name(declared.address), *other_names], ring)
    node = NodeStatus(
        declared.name,
        datacenter=label or declared.datacenter,
        works=UNKNOWN,
        why="",
        label=label,
        ring=database.datacenter,
        code=database.code,
        kube=kube_name,
        database_pod=kube_node.database_pod if kube_node else None,
    )
    checks = _select_node_checks(declared.name, results)
    if all(check["state"] == "unreachable" for check in checks.values()):
        works, why = _judge_silence(checks, database)
        node = replace(node, works=works, why=why, silent=True)
        return replace(node, finding=_classify_silent_node(node, _is_up(node.name, results)))
    node = _apply_health_checks(node, checks)
    # The cluster's load balancer may forward requests for this node to the back ends of other nodes.
    own_backend_is_down = kube_node is not None and kube_node.backend is False
    another_backend_is_up = any(other.backend for other in kubernetes.values())
    if node.works == FULL and own_backend_is_down and another_backend_is_up:
        why = "its DSM pod is not ready, so other nodes respond in its place"
        node = replace(
            node, works=UNKNOWN, why=why, all_copies_respond=False, responds=False, finding=NodeFinding.SERVICE_FAILS
        )
    if node.finding.is_unchecked or not _database_is_down(node):
        return node
    why = node.why if node.responds else f"its database is down, and {node.why}"
    return replace(node, why=why, finding=NodeFinding.DATABASE_DOWN)


def _classify_silent_node(node: NodeStatus, has_answered: bool) -> NodeFinding:
    """Return the finding for a node whose API did not respond to any host."""
    if has_answered and _database_is_down(node):
        return NodeFinding.DATABASE_DOWN
    is_up = has_answered or node.code.startswith("U")
    return NodeFinding.API_SILENT if is_up else NodeFinding.SILENT


def _database_is_down(node: NodeStatus) -> bool:
    """Return whether the database is down on a host that is up.

    If the node is handling requests, the ring is not sufficient evidence, because it may have been read from the other
    side of a network partition.
    """
    if node.all_copies_respond or node.code.startswith("U"):
        return False
    pod_is_down = node.database_pod is not None and not node.database_pod.ready
    return pod_is_down or (node.code.startswith("D") and not node.responds)


def _find_kubernetes_name(declared: DeclaredNode, kubernetes: t.Mapping[str, _KubeNode]) -> str:
    """Return an inventory node's Kubernetes name, or "" if it is not in Kubernetes."""
    return next(
        (name for name, node in kubernetes.items() if not node.known_as.isdisjoint(_list_aliases(declared))), ""
    )


def _select_node_checks(name: str, results: t.Mapping[str, Result]) -> dict[str, Result]:
    """Return a node's health checks, keyed by the host that sent them."""
    checks = {}
    for place, result in results.items():
        for endpoint in result.get("endpoints") or ():
            if endpoint["name"] == name:
                checks[place] = endpoint
    return checks


def _apply_health_checks(node: NodeStatus, checks: t.Mapping[str, Result]) -> NodeStatus:
    """Update a node's state from its health checks. At least one check must have received a response."""
    heard = {place: check for place, check in checks.items() if check["state"] != "unreachable"}
    unheard = [place for place in checks if place not in heard]
    worst = _choose_worst_check(list(heard.values()))
    works, why = _judge_response(worst)
    responds = works in (FULL, READ_ONLY, LIKELY) or bool(worst.get("reading"))
    if works == UNKNOWN and unheard:
        why = f"responds to {_format_hosts(list(heard))}, not to {_format_hosts(unheard)}"
    if works == FULL and node.code not in ("", "UN"):
        why = f"responds, but its database is {node.code} in the ring"
    finding = NodeFinding.NONE
    if not responds:
        finding = NodeFinding.SERVICE_FAILS if works == DOWN else NodeFinding.UNCLEAR
    node = replace(
        node,
        works=works,
        why=why,
        all_copies_respond=worst["state"] == "full",
        heard=tuple(map(_format_host, heard)),
        unheard=tuple(map(_format_host, unheard)),
        responds=responds,
        finding=finding,
    )
    # Even if another host trusts the node, other playbooks depend on the first one.
    first = next(iter(checks.values()))
    return _add_certificate_problem(node, worst if finding is NodeFinding.UNCLEAR else first)


def _choose_worst_check(checks: t.Sequence[Result]) -> Result:
    """Return the check with the worst verified state, or the first one if none is verified."""
    verified = [check for check in checks if check["state"] in _VERIFIED or check.get("reading")]
    return min(verified, key=_rank_check, default=checks[0])


def _add_certificate_problem(node: NodeStatus, check: Result) -> NodeStatus:
    """Return the node with its certificate problem, or unchanged if the certificate was not the cause."""
    for answer in check["answers"].values():
        if answer["failure"] == "tls":
            problem = str(answer["why"] or check["reason"])
            node = replace(node, problem=problem, remedy=str(answer["remedy"] or ""))
            if node.finding is NodeFinding.UNCLEAR:
                return replace(node, why="its certificate is not trusted", finding=NodeFinding.NOT_TRUSTED)
            return node
    return node


def _rank_check(endpoint: Result) -> int:
    """Rank a check by its position in the verified states.

    Any other state lacks the global quorum and ranks as ``read_only``.
    """
    return _VERIFIED.index(endpoint["state"] if endpoint["state"] in _VERIFIED else "read_only")


def _judge_silence(asked: t.Mapping[str, Result], database: _RingEntry) -> tuple[str, str]:
    """Return the state and reason for a node that no host could reach."""
    answers = [answer for check in asked.values() for answer in check["answers"].values()]
    what = "no response to"
    if answers and all(answer["failure"] == "refused" for answer in answers):
        what = "refused the connection from"
    elif any(answer.get("connected") for answer in answers):
        what = "connected, but no response to"
    why = f"{what} {_format_hosts(list(asked))}" if asked else "was not queried"
    if database.code.startswith("D"):
        return DOWN, f"{why}, and {database.reported_by} reports its database as down"
    if database.code:
        return UNKNOWN, f"{why}, but {database.reported_by} reports its database as up"
    return (DOWN, why) if len(asked) > 1 else (UNKNOWN, why)


def _judge_response(endpoint: Result) -> tuple[str, str]:
    """Return the state and reason for a node that responded."""
    state = endpoint["state"]
    reading = endpoint.get("reading")
    if state in ("full", "degraded"):
        return FULL, "healthy" if state == "full" else "healthy, but not all database replicas are responding"
    if state == "read_only" and endpoint["confirmed_by"] == "login":
        return READ_ONLY, "no global quorum; a login works"
    if state == "read_only" or reading == "refused":
        known = "the API key was refused" if reading == "refused" else "no API key was sent"
        return LIKELY, f"no global quorum; {known}"
    if reading == "blocked":
        return LIKELY, "no global quorum; a firewall or a proxy refused the read test"
    if reading == "late":
        return UNKNOWN, "no global quorum, and a login timed out"
    if reading == "failed":
        return DOWN, "no global quorum, and a login fails"
    return (DOWN if state == "down" else UNKNOWN), str(endpoint["reason"])


def _apply_local_quorum(node: NodeStatus, nodes: t.Sequence[NodeStatus]) -> NodeStatus:
    """Downgrade a node from ``read_only_likely`` to ``unknown`` unless it is known to have a local quorum.

    If a database started before its node was labelled, its data centre is not the one in the label. The inventory's
    ``dsm_datacenter`` does not show that a label was ever set.
    """
    if node.works != LIKELY:
        return node
    if node.label == "":
        return replace(node, works=UNKNOWN, why="no global quorum; reads need a data centre label")
    if not node.place:
        return replace(node, works=UNKNOWN)
    fellows = [other for other in nodes if other.place == node.place]
    up = sum(fellow.works in (LIKELY, READ_ONLY) for fellow in fellows)
    if not quorum.is_majority(up, len(fellows)):
        count = f"{up} of {len(fellows)} nodes"
        if node.place != node.datacenter:
            why = f"no global quorum; its database is in {node.place}, where {count} respond"
            return replace(node, works=UNKNOWN, why=why)
        return replace(node, works=UNKNOWN, why=f"no global quorum, and {count} here respond")
    return node


def _derive_cluster_state(nodes: t.Sequence[NodeStatus]) -> str:
    works = {node.works for node in nodes}
    if FULL in works:
        return FULL if works == {FULL} and all(node.all_copies_respond for node in nodes) else DEGRADED
    return next((state for state in (READ_ONLY, LIKELY) if state in works), DOWN if works == {DOWN} else UNKNOWN)


def _format_host(name: str) -> str:
    """Return a host's name for use in messages."""
    return CONTROLLER if name == "localhost" else name


def _format_hosts(found: t.Sequence[str]) -> str:
    return format_list(map(_format_host, found))
