# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Facts about the cluster that ``expand_cluster`` grows, and its replicas. No side effects."""

from __future__ import annotations

from ..plan_types import Goal
from ..site import Cluster, Site
from .site_facts import find_current_recovery, serves_clients


def find_expanded_cluster(goal: Goal, site: Site) -> Cluster | None:
    """Return the cluster that an expansion grows: the peer's cluster or, by default, the restored cluster."""
    return site.cluster_on(goal.peer) if goal.peer else find_current_recovery(site)


def find_cluster_to_replicate(goal: Goal, site: Site) -> Cluster | None:
    """Return the cluster whose replicas an expansion must check, if it has several members and a quorum."""
    cluster = find_expanded_cluster(goal, site) if goal.kind == "expand" else None
    if not cluster or not cluster.has_quorum or len(cluster.members) < 2:
        return None
    is_left_alone = goal.only_if_served and not serves_clients(cluster, site)
    return None if is_left_alone else cluster


def copies_can_wait(goal: Goal, site: Site) -> bool:
    """Return whether an expansion must succeed despite missing replicas.

    Until clients are served, a failure could stop the operator's playbook before it redirects them.
    """
    cluster = find_cluster_to_replicate(goal, site)
    return cluster is not None and not serves_clients(cluster, site)
