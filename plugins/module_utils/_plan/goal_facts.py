# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Questions about what a person has asked for, which goals and rules both ask. Pure."""

from __future__ import annotations

import typing as t

from .._cluster.quorum import is_majority
from .plan_types import Goal
from .site import NONE, RECOVERY, UNACCEPTED, Cluster, Site
from .site_facts import is_former_production, lacks_last_backup


def is_given_up(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether the command says to wipe a cluster that this collection created: it cancels or starts over."""
    is_on_host = goal.host in site.nodes and site.nodes[goal.host].cluster == cluster.name
    if goal.kind == "abort":
        # A cancellation that was interrupted has made the replaced cluster production again.
        was_taken_back = cluster.replaces == site.production().generation
        is_named_production = is_on_host and (site.is_production(cluster) or was_taken_back)
        return cluster.stage in UNACCEPTED or (bool(cluster.purpose) and is_named_production)
    if goal.is_failover and goal.start_over and is_on_host:
        return cluster.purpose == RECOVERY and (not cluster.generation or site.is_production(cluster))
    return False


def is_former_member(host: str, goal: Goal, site: Site) -> bool:
    """Return whether a host is a member of a former production, unless this run gives that up."""
    cluster = site.cluster_on(host)
    if not cluster or site.nodes[host].name not in cluster.members:
        return False
    return is_former_production(cluster, site) and not is_given_up(goal, cluster, site)


def holds_last_writes(host: str, goal: Goal, site: Site) -> bool:
    """Return whether a host is such a member, and the store has no last backup of its cluster."""
    cluster = site.cluster_on(host)
    return cluster is not None and is_former_member(host, goal, site) and lacks_last_backup(cluster, site)


class Sides(t.NamedTuple):
    """The present members of a production that moves."""

    staying: frozenset[str] = NONE
    leaving: frozenset[str] = NONE

    @property
    def are_equal(self) -> bool:
        """Whether both sites have as many members, so that losing either one stops writes."""
        return 0 < len(self.staying) == len(self.leaving)

    @property
    def new_site_has_majority(self) -> bool:
        return is_majority(len(self.staying), len(self.staying) + len(self.leaving))


def sides(goal: Goal, site: Site) -> Sides:
    """Return which members stay and which leave. Both are empty unless a production with a quorum moves."""
    production = site.production_with_quorum() if goal.kind == "move" else None
    if not production:
        return Sides()
    wanted = {site.nodes[host].name if host in site.nodes else host for host in goal.hosts}
    return Sides(staying=production.members & wanted, leaving=production.members - wanted)


def may_leave(goal: Goal, node: str, site: Site) -> bool:
    """Return whether a person has named a node as one that leaves, by any of its names."""
    if goal.may_leave is None:
        return True
    hosts = [host for host, other in site.nodes.items() if other.name == node]
    return not goal.may_leave.isdisjoint([node, *hosts])
