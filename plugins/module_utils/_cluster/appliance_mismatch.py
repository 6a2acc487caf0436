# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects mismatches between a cluster and ``dsm_appliance``, and reports the key to correct. No side effects.

Any of these mismatches would prevent a join from being recognised as complete, so the subsequent removal would never
start.
"""

from __future__ import annotations

from .._base.output.playbook_commands import build_command
from .._base.problems import Problem, Way
from .._base.settings.appliance import Appliance, format_appliance_keys
from . import quorum
from .cluster_model import BACKEND, DATABASE, ClusterReading, Member
from .parsers import pod_roles

_NODETOOL_KEYS = ("database_container", "nodetool", "nodetool_login")


def _build_fix(*keys: str) -> Way:
    """Return the fix for ``dsm_appliance`` keys that may be wrong."""
    return Way(f"set {format_appliance_keys(*keys)}. To find the correct value", build_command("check_appliance"))


def check_pod_settings(cluster: ClusterReading, settings: Appliance) -> list[Problem]:
    """Return any reasons why a cluster's pods or database cannot be read."""
    found = _check_database_pods(cluster, settings)
    if not cluster.pods_of(BACKEND):
        message = (
            f"no pod{_describe_namespace(settings)} has the label {settings.backend_label}, "
            "so no node counts as healthy"
        )
        found.append(Problem("BACKEND_PODS_UNKNOWN", message, _build_pod_fix("backend_label", settings)))
    return found


def _check_database_pods(cluster: ClusterReading, settings: Appliance) -> list[Problem]:
    """Return the first reason why the database cannot be read, if there is one."""
    pods = cluster.pods_of(DATABASE)
    ready_nodes = sum(bool(member.ready) for member in cluster.members)
    nodes_without_pod = ready_nodes - len({pod.node for pod in pods})
    if not pods or quorum.is_majority(nodes_without_pod, ready_nodes):
        which = "most nodes have no pod" if pods else "there is no pod"
        where = _describe_namespace(settings)
        message = f"{which}{where} named {settings.database_pods}, so the database cannot be read"
        return [Problem("DATABASE_PODS_UNKNOWN", message, _build_pod_fix("database_pods", settings))]
    namespaces = sorted({pod.namespace for pod in pods})
    if len(namespaces) > 1:
        message = f"the namespaces {' and '.join(namespaces)} each contain what appear to be database pods"
        return [Problem("NAMESPACE_AMBIGUOUS", message, _build_fix("namespace"))]
    if not cluster.ring_known and any(pod.ready for pod in pods):
        problem = cluster.ring_problem or "no response"
        keys = pod_roles.find_keys_causing_error(problem) or _NODETOOL_KEYS
        return [Problem("NODETOOL_FAILS", f"nodetool fails in every database pod: {problem}", _build_fix(*keys))]
    return []


def _describe_namespace(settings: Appliance) -> str:
    """Return a phrase specifying the namespace to search for pods, or an empty string for any namespace."""
    return f" in namespace {settings.namespace}" if settings.namespace else ""


def _build_pod_fix(key: str, settings: Appliance) -> Way:
    """Return the suggested fix for a key that matches no pod. The namespace, if set, may also be wrong."""
    return _build_fix(key, "namespace") if settings.namespace else _build_fix(key)


def check_api_port(member: Member | None, port: int, is_connected: bool) -> list[Problem]:
    """Return a reason if a node's back end is ready but nothing is listening on its API port."""
    is_ready = member is not None and member.has_ready_pod(BACKEND)
    if is_connected or not is_ready:
        return []
    return [
        Problem(
            "API_PORT_CLOSED",
            f"its back end is ready, but port {port} is closed",
            _build_fix("api_port"),
        )
    ]
