# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)


"""Determines whether a host is a cluster member, using only the host's own observations. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

NONE = "none"
MEMBER = "member"
LEFTOVER = "leftover"
UNKNOWN = "unknown"
#: Values of ``answer`` that mean that the host is not in the cluster.
OUT = ("not_listed", "refused", "unauthorized", "no_kubeconfig")


def classify_own_membership(state_present: bool, answer: str, api_status: int | None) -> tuple[str, str]:
    """Return ``(membership, why)``.

    A host is a member if its control plane lists it or its health check returns 204. It is not a member if its control
    plane refuses the connection or returns 401.

    :param answer: the result of querying the host's control plane: ``listed``, ``not_listed``, ``no_kubeconfig`` or a
        :mod:`kubectl` failure kind
    :param api_status: the HTTP status of the plain health check at the host's address, or None
    """
    if answer == "listed":
        return MEMBER, "its own control plane lists it"
    # The API server also refuses connections while etcd has no quorum.
    doubt = ". Its cluster may only have lost its quorum" if answer == "refused" else ""
    if api_status == 204:
        if answer in OUT:  # a load balancer may have forwarded the health check to a member
            return MEMBER, (
                f"DSM is responding at its address{doubt}. If the node was removed, other nodes may be responding in "
                "its place: block its connections to them, then rerun"
            )
        return MEMBER, "its DSM service reports that it is healthy"
    if not state_present:
        return NONE, "it holds no cluster data"
    if answer in OUT:
        return LEFTOVER, f"it holds cluster data, but no control plane lists it ({answer}){doubt}"
    return UNKNOWN, f"it holds cluster data, but its control plane is not responding ({answer})"


@dataclass(frozen=True)
class ConnectionAttempt:
    """Result of a connection attempt: ``open``, ``refused`` (no service on the port), ``silent`` or ``unresolved``."""

    address: str
    port: int
    outcome: str
