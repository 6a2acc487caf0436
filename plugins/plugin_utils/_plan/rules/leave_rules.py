# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a member is removed from its cluster. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import DATA_LOSS, DELAY
from ....module_utils._cluster.quorum import ENOUGH, is_majority, survives_removal
from ..facts.new_members import is_half_joined
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import Cluster, Site
from . import remedies


def clients_keep_a_node(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The departing node must not be the only node that the service name points to."""
    if site.service == {step.node}:
        why = f"the service name points only to {step.node}"
        yield Refusal("SERVICE_LEADS_HERE", step.node, why, remedies.lead_to_another(step.node))


def majority_stays(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster must have a quorum, and a majority of its members must be up both before and after the removal."""
    cluster = site.clusters[step.cluster]
    remaining = cluster.members - {step.node}
    up = remaining & cluster.up
    size = len(remaining) + 1
    if cluster.has_quorum and survives_removal(size, len(up), helps=step.node in cluster.up):
        return
    if cluster.has_quorum and is_majority(len(up), len(remaining)):
        why = f"only {len(up)} of {size} members are up, but removing {step.node} requires a majority"
    else:
        why = f"without {step.node}, {len(up)} of {len(remaining)} members would be up, and there would be no quorum"
    yield Refusal("QUORUM_LOST", step.cluster, why, remedies.start(join_names(remaining - up), site))


def enough_stay(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """At least three members must remain when a running member leaves.

    A smaller cluster cannot survive a node failure.
    """
    cluster = site.clusters[step.cluster]
    remaining = cluster.permanent_members - {step.node}
    if step.node in cluster.up and not _is_temporary(step.node, cluster, site) and len(remaining) < ENOUGH:
        why = f"{step.node} is up, and removing it would reduce the number of members to {len(remaining)}"
        yield Refusal("BELOW_MINIMUM", step.cluster, why, remedies.EXPAND, DELAY)


def _is_temporary(name: str, cluster: Cluster, site: Site) -> bool:
    """Return whether removing a member only undoes its join, because it is a guest or its join failed."""
    has_failed = any(node.name == name and is_half_joined(node, cluster) for node in site.nodes.values())
    return has_failed or name in cluster.guests


def replacement_is_up(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A member must not be replaced by another member that is down."""
    replacement = site.nodes.get(goal.host)
    if goal.kind != "replace" or not replacement or step.node == replacement.name:
        return
    cluster = site.clusters[step.cluster]
    # A wiped or partly joined node is listed as down until a later step completes its join.
    has_joined = replacement.cluster == cluster.name and not cluster.is_joined_by(replacement)
    if has_joined and replacement.name in cluster.members - cluster.up:
        why = f"{goal.host} cannot replace {step.node}, because DSM is down on {goal.host}"
        yield Refusal("NOT_SERVING", goal.host, why, remedies.check_pods(goal.host))


def copies_stay(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A majority of each keyspace's configured replicas must remain, even if the replica count is not adjusted."""
    cluster = site.clusters[step.cluster]
    copies = cluster.copies
    if not copies:
        if step.node in cluster.up and not _is_temporary(step.node, cluster, site):
            why = "cannot determine which nodes hold replicas of the data"
            wait = "wait until nodetool responds in every database pod. Cassandra before 4.0 never reports replicas"
            yield Refusal("COPIES_UNKNOWN", cluster.name, why, [wait, remedies.RERUN], DATA_LOSS)
        return
    remaining = cluster.up - {step.node}
    # A single node depends on a temporary member only if DSM adjusts the replica count automatically. DSM will then
    # also adjust it after the removal.
    if len(remaining) == 1 and _is_temporary(step.node, cluster, site):
        return
    for keyspace in copies.keyspaces:
        living = copies.count_living_copies(keyspace, remaining)
        loses_a_copy = living < copies.count_living_copies(keyspace, cluster.up)
        if loses_a_copy and living < keyspace.needed:
            why = (
                f"without {step.node}, keyspace {keyspace.name} would have only {living} of the {keyspace.needed} "
                "replicas that clients need"
            )
            yield Refusal("TOO_FEW_COPIES", step.node, why, remedies.CHANGE_COPIES, DATA_LOSS)
