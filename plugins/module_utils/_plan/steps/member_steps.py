# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that change the members of a cluster, or the copies of its data. Pure."""

from __future__ import annotations

from ..plan_types import Observe, Step, StepKind
from ..rules import host_rules, join_rules, leave_rules, service_rules, setup_rules
from ..site import Site
from .common import CHECK_STORE, expecting, leaves_no_trace, with_cluster, with_node

_CHECK_MEMBERS = "compare kubectl get nodes with nodetool status on a member"
_CHECK_COPIES = "check that dsm_replication_steps change every keyspace"


def _joined(step: Step, site: Site) -> Site:
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site
    node = site.nodes[step.host]
    grown = cluster._replace(
        members=cluster.members | {node.name},
        up=cluster.up | {node.name},
        changing=cluster.changing - {node.name},
        # DSM is expected to adapt the keyspaces. The observation after the step shows whether it did.
        copies=cluster.copies and cluster.copies.with_member(node.name, node.datacenter),
    )
    # A join only succeeds with the release of the cluster.
    release = node.release if node.reports_release else cluster.release or node.release
    member = node._replace(cluster=cluster.name, release=release, is_joining=False)
    return with_cluster(with_node(site, member), grown)


JOIN = StepKind(
    name="join",
    summary="join {host} to the cluster",
    rules=(
        host_rules.is_the_right_host,
        setup_rules.cluster_is_understood,
        join_rules.cluster_has_quorum,
        join_rules.all_members_up,
        join_rules.one_change_at_a_time,
        join_rules.host_can_join,
        join_rules.same_release,
        join_rules.has_label,
        join_rules.peer_stays,
        join_rules.move_has_recent_backup,
    ),
    needs=(),
    observe_before=Observe.NOTHING,
    effect=_joined,
    changes_backups=False,
    no_progress=expecting("{subject} should be a member", but="the cluster does not list it", remedy=_CHECK_MEMBERS),
)


def _joined_as_guest(step: Step, site: Site) -> Site:
    site = _joined(step, site)
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site
    return with_cluster(site, cluster._replace(guests=cluster.guests | {site.nodes[step.host].name}))


JOIN_AS_GUEST = StepKind(
    name="join_as_guest",
    summary="join {host} to production, only to prepare it",
    rules=(
        host_rules.is_the_right_host,
        setup_rules.guest_could_be_removed,
        join_rules.cluster_has_quorum,
        join_rules.all_members_up,
        join_rules.majority_needs_no_guest,
        join_rules.one_change_at_a_time,
        join_rules.can_leave_again,
        join_rules.host_can_join,
        join_rules.same_release,
        join_rules.has_label,
    ),
    needs=(),
    observe_before=Observe.NOTHING,
    effect=_joined_as_guest,
    changes_backups=False,
    no_progress=JOIN.no_progress,
)


def _kept(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    kept = cluster._replace(guests=cluster.guests - {step.node}, unrecorded=cluster.unrecorded - {step.node})
    return with_cluster(site, kept)


KEEP_MEMBER = StepKind(
    name="keep_member",
    summary="keep {node} as a member of the cluster",
    rules=(),
    needs=(),
    observe_before=Observe.NOTHING,
    effect=_kept,
    changes_backups=False,
    no_progress=expecting("{subject} should be recorded as a member that stays", but="it is not", remedy=CHECK_STORE),
)


def _removed(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    gone = {step.node}
    smaller = cluster._replace(
        members=cluster.members - gone,
        up=cluster.up - gone,
        guests=cluster.guests - gone,
        listed=cluster.listed - gone,
        copies=cluster.copies and cluster.copies.without_member(step.node),
    )
    return with_cluster(site._replace(service=site.service - gone), smaller)


REMOVE = StepKind(
    name="remove",
    summary="remove {node} from the cluster",
    rules=(
        leave_rules.clients_keep_a_node,
        leave_rules.majority_stays,
        leave_rules.enough_stay,
        leave_rules.copies_stay,
    ),
    needs=(),
    observe_before=Observe.NODES_AND_CLIENTS,
    effect=_removed,
    changes_backups=False,
    no_progress=expecting(
        "{subject} should have left the cluster", but="the cluster still lists it", remedy=_CHECK_MEMBERS
    ),
)


def _copies_changed(step: Step, site: Site) -> Site:
    production = site.clusters[site.production().cluster]
    copies = production.copies and production.copies.naming(step.datacenter, step.copies, step.subject)
    return with_cluster(site, production._replace(copies=copies))


RAISE_COPIES = StepKind(
    name="raise_copies",
    summary="raise the copies in data centre {datacenter} to {copies}, and let {node} fetch its data",
    rules=(),
    needs=("dsm_replication_steps",),
    observe_before=Observe.NOTHING,
    effect=_copies_changed,
    changes_backups=False,
    no_progress=expecting(
        "{subject} should have a copy of the data", but="the database lists none there", remedy=_CHECK_COPIES
    ),
)

LOWER_COPIES = StepKind(
    name="lower_copies",
    summary="lower the copies in data centre {datacenter} to {copies}",
    rules=(),
    needs=("dsm_replication_steps",),
    observe_before=Observe.NODES,
    effect=_copies_changed,
    changes_backups=False,
    no_progress=expecting(
        "the keyspaces should name fewer copies", but="they name as many as before", remedy=_CHECK_COPIES
    ),
)

REPAIR = StepKind(
    name="repair",
    summary="complete all copies with a full repair of the database",
    rules=(join_rules.cluster_has_quorum, join_rules.all_members_up),
    needs=(),
    observe_before=Observe.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=expecting("all copies should be complete", but="the run has no note of that", remedy=_CHECK_MEMBERS),
)

#: It is never carried out, and has no tasks. One of its rules always refuses, and says what people have to do.
AWAIT_QUORUM = StepKind(
    name="await_quorum",
    summary="wait until the cluster has a majority",
    rules=(join_rules.cluster_has_quorum, join_rules.all_members_up, service_rules.quorum_is_what_lacks),
    needs=(),
    observe_before=Observe.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=expecting("the cluster should have a majority", but="it has none", remedy=_CHECK_MEMBERS),
)
