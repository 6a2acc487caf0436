# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the serial numbers that a run records with a cluster's members. No side effects."""

from __future__ import annotations

from ..site import Site


def list_member_serials(fingerprint: str, site: Site) -> dict[str, str]:
    """Return the serial numbers of a cluster's running members, keyed by node name.

    A host counts only if it holds the cluster's state, because a replacement may already have a dead member's name.
    """
    cluster = site.clusters.get(fingerprint)
    if not cluster or not cluster.has_quorum:
        return {}
    serials = {}
    for node in site.nodes.values():
        is_running_member = node.cluster == fingerprint and node.name in cluster.working
        has_serial = node.machine != node.name
        if is_running_member and has_serial:
            serials[node.name] = node.machine
    return serials
