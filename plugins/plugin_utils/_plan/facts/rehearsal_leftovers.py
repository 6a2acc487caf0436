# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds what interrupted rehearsals have left on hosts other than a rehearsal's DR node. No side effects."""

from __future__ import annotations

from ..site import RECOVERING, UNKNOWN_CLUSTER, Site
from .site_facts import list_recovery_hosts


def list_leftover_hosts(dr_node: str, site: Site) -> list[str]:
    """Return the other responding hosts that hold a rehearsal's cluster or are still isolated for one.

    A machine with several inventory names is listed under each name.
    """
    if dr_node not in site.nodes:
        return []
    others = [host for host, node in site.nodes.items() if node.name != site.nodes[dr_node].name]
    return [host for host in others if _has_leftovers(host, site) and not _is_used_by_another_run(host, dr_node, site)]


def _has_leftovers(host: str, site: Site) -> bool:
    node = site.nodes[host]
    cluster = site.cluster_on(host)
    if cluster and cluster.is_rehearsal:
        return True
    # An interrupted join or wipe can leave data without a fingerprint.
    has_no_known_cluster = not node.cluster or node.cluster.startswith(UNKNOWN_CLUSTER)
    # A node does not record why it was isolated.
    may_be_for_a_failover = (
        bool(node.requested_backup) or bool(list_recovery_hosts(site, RECOVERING)) or not site.production_with_quorum()
    )
    return node.isolated and has_no_known_cluster and not may_be_for_a_failover


def _is_used_by_another_run(host: str, dr_node: str, site: Site) -> bool:
    """Return whether a host's cluster has appeared during this run, or another DR node's rehearsal is using it."""
    cluster = site.cluster_on(host)
    if cluster and cluster.is_of_another_run:
        return True
    return site.find_running_rehearsal(host) not in (None, site.nodes[dr_node].recorded_rehearsal)
