# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Summarises the responses from possible cluster members and selects a healthy member. No side effects.

The input is a list of ``cluster_info`` results, each with the host that has returned it.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import normalise_names

Result = t.Mapping[str, t.Any]

#: The key under which a result has its host
HOST = "inventory_host"


def summarise_member_responses(results: t.Sequence[Result]) -> dict[str, t.Any]:
    """Summarise the members' responses for use in playbooks.

    :returns: ``member`` (the first healthy member's host name, or empty), ``address`` (where other nodes reach that
        member), ``cluster`` (as reported by that member) and ``problems`` (the host, code and message for each host
        that is not a healthy member)
    """
    elected: Result = next(filter(is_healthy_member, results), {})
    return {
        "member": read_inventory_host(elected),
        "address": find_member_address(elected),
        "cluster": elected.get("cluster") or {},
        "problems": [_build_member_problem(result) for result in results if not is_healthy_member(result)],
    }


def is_healthy_member(result: Result) -> bool:
    """Return whether a host belongs to a cluster that has quorum."""
    return result.get("membership") == "member" and bool(result.get("cluster")) and has_quorum(result["cluster"])


def read_inventory_host(result: Result) -> str:
    """Return the inventory host that produced a result."""
    return str(result.get(HOST) or "")


def find_member_address(result: Result) -> str:
    """Return the member's address as registered in Kubernetes."""
    here = normalise_names((result.get("host") or {}).get("addresses") or ())
    known = [
        address for node in (result.get("cluster") or {}).get("nodes") or () for address in node.get("addresses") or ()
    ]
    return next((str(address) for address in known if not here.isdisjoint(normalise_names([address]))), "")


def has_quorum(cluster: Result) -> bool:
    """Return whether a cluster has quorum according to its API or, if the API was not queried, its node states."""
    quorum = (cluster.get("health") or {}).get("quorum")
    if quorum:
        return bool(quorum.get("status") == 204)
    return bool(cluster.get("state") == "full")


def list_changing_nodes(cluster: Result) -> list[str]:
    """Return the nodes with an unfinished join or removal.

    These nodes are either not in the normal ring state, or are missing from Kubernetes or the ring.
    """
    found = []
    for node in cluster.get("nodes") or ():
        only_in_ring = not node.get("in_kubernetes", True)
        only_in_kubernetes = node.get("ring") is None and cluster.get("ring_known")
        is_changing = str(node.get("ring") or "UN")[1:] != "N"
        if only_in_ring or only_in_kubernetes or is_changing:
            found.append(str(node["name"]))
    return found


def _build_member_problem(result: Result) -> dict[str, str]:
    """Explain why a host is not a healthy member."""
    host = read_inventory_host(result)
    membership = result.get("membership")
    if not membership:
        code = str(result.get("error_code") or "UNREACHABLE")
        text = str(result.get("msg") or "no response").strip().splitlines()[:1]
        if text and "requires a minimum of Python" in text[0]:
            code = "PYTHON_TOO_OLD"
            text = [
                text[0].split(" (")[0]
                + (". Install a newer Python there, or use ansible-core 2.19, which supports Python 3.8")
            ]
        return {"host": host, "code": code, "message": f"{host}: {' '.join(text)[:200]}"}
    failure = result.get("kubectl_failure")
    if membership == "member" and failure and failure["quorum"] is not False:
        return {"host": host, "code": "CLUSTER_UNAVAILABLE", "message": f"{host}: kubectl failed"}
    quorum = ((result.get("cluster") or {}).get("health") or {}).get("quorum") or {}
    if quorum.get("failure") == "tls":
        why = quorum.get("why") or "it cannot be verified"
        return {"host": host, "code": "API_CERTIFICATE", "message": f"{host}: API certificate problem: {why}"}
    if membership == "member":
        state = quorum.get("status") or quorum.get("failure") or (result.get("cluster") or {}).get("state")
        return {"host": host, "code": "NO_QUORUM", "message": f"{host}: no quorum ({state or 'unknown'})"}
    return {"host": host, "code": "NO_MEMBER", "message": f"{host}: not a member ({membership})"}
