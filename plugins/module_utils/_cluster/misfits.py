# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds signs that a cluster is not as ``dsm_appliance`` says, and names the key. Pure.

Each of them would keep a join from ever counting as complete, and the removal after it from beginning.
"""

from __future__ import annotations

from .._base.appliance import Appliance, named
from .._base.playbooks import command
from .._base.reasons import Reason
from . import pod_roles
from .model import BACKEND, DATABASE, Cluster, Member

_NODETOOL_KEYS = ("database_container", "nodetool", "nodetool_login")


def remedy(*keys: str) -> str:
    """Return what to do about keys that may be wrong."""
    return f"set {named(*keys)}. This prints the value: {command('check_appliance')}"


def of_cluster(cluster: Cluster, settings: Appliance) -> list[Reason]:
    """Return why the pods or the database of a cluster cannot be read."""
    pods = [pod for member in cluster.members for pod in member.pods]
    database = [pod for pod in pods if pod.app == DATABASE]
    namespaces = sorted({pod.namespace for pod in database})
    where = f" in namespace {settings.namespace}" if settings.namespace else ""
    also = ("namespace",) if settings.namespace else ()
    found = []
    ready = [member for member in cluster.members if member.ready]
    most_have_none = 2 * len({pod.node for pod in database}) < len(ready)
    if not database or most_have_none:
        which = "most nodes have no pod" if database else "there is no pod"
        told = f"{which}{where} that is called {settings.database_pods}, so the database cannot be read"
        found.append(Reason("DATABASE_PODS_UNKNOWN", told, remedy("database_pods", *also)))
    elif len(namespaces) > 1:
        told = f"the namespaces {' and '.join(namespaces)} both have pods that look like the database"
        found.append(Reason("NAMESPACE_AMBIGUOUS", told, remedy("namespace")))
    elif not cluster.ring_known and any(pod.ready for pod in database):
        problem = cluster.ring_problem or "no response"
        keys = pod_roles.causes(problem) or _NODETOOL_KEYS
        found.append(Reason("NODETOOL_FAILS", f"nodetool fails in every database pod: {problem}", remedy(*keys)))
    if not any(pod.app == BACKEND for pod in pods):
        told = f"no pod{where} has the label {settings.backend_label}, so no node counts as healthy"
        found.append(Reason("BACKEND_PODS_UNKNOWN", told, remedy("backend_label", *also)))
    return found


def of_api(member: Member | None, port: int, is_connected: bool) -> list[Reason]:
    """Return a reason if the back end of a node is ready, and nothing listens on the port of its API."""
    is_ready = member is not None and any(pod.app == BACKEND and pod.ready for pod in member.pods)
    if is_connected or not is_ready:
        return []
    return [Reason("API_PORT_CLOSED", f"its back end is ready, and its port {port} is closed", remedy("api_port"))]
