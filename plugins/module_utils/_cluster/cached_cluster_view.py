# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a cluster's nodes from the API server's cache, which is quick, and the ring from this node's database.

The API server stops answering within 30 seconds after etcd has lost its quorum. The nodes and their labels are then
unknown, and the ring can be read only with a ``nodetool`` command that does not need Kubernetes.
"""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from .._base import names
from .._base.errors import DsmError
from .._base.process.runner import Runner
from .._base.process.site_commands import SiteCommand
from .._base.settings.appliance import ASSUMED, Appliance
from .cluster_model import DATABASE, Member, Pod, RingNode
from .cluster_reader import ClusterReader
from .parsers import kubectl, nodetool, pod_roles

_CACHED = "/api/v1/%s?resourceVersion=0"


def read_cached_cluster(
    runner: Runner,
    kubeconfig: str,
    nodetool_argv: t.Sequence[str],
    timeout: float,
    here: str,
    appliance: Appliance = ASSUMED,
) -> dict[str, t.Any]:
    """Return the Kubernetes ``nodes``, the database ``ring`` and any ``problems``. Unknown values are None.

    For each node, ``backend`` indicates whether its DSM back-end pod is ready, and ``database`` holds the database
    pod's ``namespace``, ``name`` and ``ready`` state. Each is None if the node has no such pod.

    :param nodetool_argv: the command that runs nodetool on this node without Kubernetes, if any
    :param timeout: the timeout for each request, in seconds
    :param here: the name of this host, whose database is queried first
    """
    with ThreadPoolExecutor(max_workers=2) as pool:
        own = pool.submit(_read_local_ring, runner, nodetool_argv, timeout) if nodetool_argv else None
        nodes, pods, problem = _read_nodes_and_pods(ClusterReader(runner, kubeconfig, timeout), appliance)
        ring, silence = own.result() if own else (None, None)
    if pods and not own:
        first = sorted((pod for pod in pods if pod.app == DATABASE), key=lambda pod: pod.node != here)[:1]
        ring, silence = ClusterReader(runner, kubeconfig, appliance=appliance).ring(first, here, timeout)
    return {
        "nodes": nodes
        and [
            {
                "name": node.name,
                "addresses": list(node.addresses),
                "datacenter": node.datacenter,
                "guest": node.guest,
                "backend": _is_backend_ready(node, pods),
                "database": _find_database_pod(node, pods),
            }
            for node in nodes
        ],
        "ring": ring
        and [
            {"address": entry.address, "code": entry.code, "datacenter": entry.datacenter}
            for entry in _map_to_node_addresses(ring, nodes or [], pods)
        ],
        "problems": [text for text in (problem, silence) if text],
    }


def _is_backend_ready(node: Member, pods: t.Iterable[Pod]) -> bool | None:
    ready = [pod.ready for pod in pods if pod.node == node.name and pod.app != DATABASE]
    return any(ready) if ready else None


def _find_database_pod(node: Member, pods: t.Iterable[Pod]) -> dict[str, t.Any] | None:
    pod = next((pod for pod in pods if pod.node == node.name and pod.app == DATABASE), None)
    return {"namespace": pod.namespace, "name": pod.name, "ready": pod.ready} if pod else None


def _map_to_node_addresses(
    ring: t.Iterable[RingNode], nodes: t.Sequence[Member], pods: t.Iterable[Pod]
) -> list[RingNode]:
    """Return the ring with any database pod addresses replaced by their nodes' addresses."""
    own = names.normalise_names(address for node in nodes for address in node.addresses)
    first = {node.name: node.addresses[0] for node in nodes if node.addresses}
    homes = {
        names.normalise_name(pod.address): first[pod.node]
        for pod in pods
        if pod.app == DATABASE and pod.address and pod.node in first
    }
    return [
        entry
        if names.normalise_name(entry.address) in own
        else replace(entry, address=homes.get(entry.address, entry.address))
        for entry in ring
    ]


def _read_nodes_and_pods(
    reader: ClusterReader, appliance: Appliance
) -> tuple[list[Member] | None, list[Pod], str | None]:
    """Return the nodes and pods from the API server's cache, and any error message."""
    nodes = None
    try:
        done = reader.kubectl("get", "--raw", _CACHED % "nodes")
        nodes = kubectl.parse_nodes(done.stdout, done.rc)
        done = reader.kubectl("get", "--raw", _CACHED % "pods")
        return nodes, pod_roles.select_dsm_pods(kubectl.parse_pods(done.stdout, done.rc), appliance), None
    except DsmError as error:
        return nodes, [], error.message


def _read_local_ring(runner: Runner, argv: t.Sequence[str], timeout: float) -> tuple[list[RingNode] | None, str | None]:
    try:
        return nodetool.parse_ring_status(
            runner.run(SiteCommand([*argv, "status"], own=["status"]), timeout=timeout, reading=True).stdout
        ), None
    except DsmError as error:
        return None, error.message
