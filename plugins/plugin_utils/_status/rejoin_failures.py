# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the nodes that did not rejoin their cluster, with the reasons. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._cluster.cluster_model import MEMBER_APPS
from .status import FULL

Result = t.Mapping[str, t.Any]


def list_nodes_not_rejoined(nodes: t.Iterable[Result], waits: t.Mapping[str, Result]) -> list[dict[str, str]]:
    """Return the ``name`` of each node that did not rejoin, and the reason (``why``).

    Nodes that respond without the global quorum have rejoined and are waiting for the others. They are returned only if
    no other node is missing.

    :param nodes: the nodes from ``build_cluster_status``
    :param waits: the results of ``cluster_wait_for`` with ``member_ready``, keyed by node name
    """
    found = []
    waiting = []
    for node in nodes:
        wait = waits.get(node["name"], {})
        reasons = [] if node["works"] == FULL else [str(node["why"])]
        reasons += [] if wait.get("met") or not wait else _list_unmet_conditions(wait)
        entry = {"name": str(node["name"]), "why": "; ".join(reasons)}
        if node["works"] != FULL and node.get("responds"):
            waiting.append(entry)
        elif reasons:
            found.append(entry)
    return found or waiting


def _list_unmet_conditions(wait: Result) -> list[str]:
    """Return the conditions that a node had not met when the wait ended."""
    last = (wait.get("details") or {}).get("last_state") or {}
    if "node" not in last:
        return [str(last.get("message") or wait.get("msg") or "its cluster could not be queried").rstrip(".")]
    node = last["node"]
    if node is None or not node["in_kubernetes"]:
        return ["not in Kubernetes"]
    lacking = [] if node["ready"] else ["not ready in Kubernetes"]
    if node["ring"] != "UN":
        lacking.append(f"{node['ring'] or 'missing'} in the database ring")
    for app in MEMBER_APPS:
        if not any(pod["app"] == app and pod["ready"] for pod in node["pods"]):
            lacking.append(f"no {app} pod is ready")
    return lacking
