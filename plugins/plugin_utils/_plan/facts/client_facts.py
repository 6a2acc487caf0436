# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether clients are using a cluster, and whether they may have reached it earlier. No side effects.

Operators can remove isolation and change DNS manually, so a note on a node is only a hint. A timeout or a failed read
proves nothing.
"""

from __future__ import annotations

import enum

from ..site import Cluster, Site
from .site_facts import serves_clients


class ClientUse(enum.Enum):
    """Whether clients are currently using a cluster."""

    YES = enum.auto()
    NO = enum.auto()
    UNKNOWN = enum.auto()


def judge_client_use(cluster: Cluster, site: Site) -> ClientUse:
    """Return whether the service name points to a cluster.

    The result is UNKNOWN unless this run observed the answer.
    """
    seen = frozenset() if site.service_is_assumed else site.service
    # A cluster still lists a member that was wiped while the cluster was off, and that now works in another cluster.
    reused = [other.up for other in site.clusters.values() if other.has_quorum and other.name != cluster.name]
    if seen & cluster.members.difference(*reused):
        return ClientUse.YES
    # The service name may also resolve to a responding address that belongs to no known node.
    has_another_address = not site.is_balanced and site.service_answers
    leads_elsewhere = site.served_elsewhere or (bool(seen) and not has_another_address)
    # If this operational cluster were behind the load balancer, the balancer would not report that it is down.
    is_not_behind_the_balancer = site.balancer_has_no_node and cluster.has_quorum
    return ClientUse.NO if leads_elsewhere or is_not_behind_the_balancer else ClientUse.UNKNOWN


def is_seen_to_serve(host: str, site: Site) -> bool:
    """Return whether this run has observed that clients are using only the cluster on a host."""
    cluster = site.cluster_on(host)
    return cluster is not None and serves_clients(cluster, site) and not site.service_is_assumed


def explain_client_reach(cluster: Cluster, site: Site) -> str:
    """Return the reason why clients may have reached a cluster, or "" if the cluster is confirmed to be
    still isolated.
    """
    use = judge_client_use(cluster, site)
    if use is ClientUse.YES:
        return "the service name points to it"
    if sign := find_sign_of_lifted_isolation(cluster, site):
        return sign
    for host in site.hosts_with(cluster.name):
        if site.nodes[host].name in site.reached_despite_isolation:
            return f"the backup store can reach the API on {host}"
    if use is ClientUse.NO or cluster.members <= site.seen_isolated:
        return ""
    return "cannot confirm that it is still isolated, or where the service name points"


def never_had_clients(recovery: Cluster, site: Site) -> bool:
    """Return whether no run has redirected clients to a restored cluster, and all its nodes are verifiably isolated.

    The isolation may let the store through, so this is not sufficient to wipe the cluster without a final backup.
    """
    if find_sign_of_lifted_isolation(recovery, site) or judge_client_use(recovery, site) is not ClientUse.NO:
        return False
    return recovery.members <= site.seen_isolated | site.cut_off_from_production


def find_sign_of_use(cluster: Cluster, site: Site) -> str:
    """Return evidence that clients are using an operational cluster, or that they were able to. Otherwise, return "".

    This requires stronger evidence than :func:`explain_client_reach`. It guards unattended actions, which must also
    work at a site whose isolation lets the store through.
    """
    if not cluster.has_quorum:
        return ""
    use = judge_client_use(cluster, site)
    if use is ClientUse.YES:
        return "the service name points to it"
    another_works = any(other.has_quorum for other in site.clusters.values() if other != cluster)
    if use is ClientUse.UNKNOWN and site.service_answers and not another_works:
        return "the service name is responding, and no other cluster is known to be operational"
    return find_sign_of_lifted_isolation(cluster, site)


def find_sign_of_lifted_isolation(cluster: Cluster, site: Site) -> str:
    """Return evidence that a cluster has lost its isolation, or "".

    It does not matter where the service name points now, because clients may have come and gone.
    """
    if cluster.was_opened:
        return "a run has already started redirecting clients to it"
    for host in site.hosts_with(cluster.name):
        if site.nodes[host].reaches_production:
            return f"{host} is no longer isolated from production"
        if not site.nodes[host].is_cut_off:
            return f"cannot confirm that {host} is isolated"
    return ""
