# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Steps that change a cluster's members or its data replicas. No side effects."""

from __future__ import annotations

from ..plan_types import ObservationScope, Step, StepKind
from ..rules import back_out_rules, host_rules, join_rules, leave_rules, new_member_rules, service_rules, setup_rules
from ..rules.rehearsal_rules import spare_is_isolated
from ..site import Site
from .common import CHECK_STORE, build_no_progress_refusal, leaves_no_trace, update_site_cluster, update_site_node

_CHECK_MEMBERS = "on a member, compare the output of kubectl get nodes and nodetool status"
_CHECK_COPIES = "check that dsm_replication_steps change every keyspace"


def _predict_join(step: Step, site: Site) -> Site:
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site
    node = site.nodes[step.host]
    grown = cluster._replace(
        members=cluster.members | {node.name},
        up=cluster.up | {node.name},
        changing=cluster.changing - {node.name},
        unready=cluster.unready - {node.name},
        unrecorded_joins=cluster.unrecorded_joins - {node.name},
        absent_guests=cluster.absent_guests - {node.name},
        # DSM is expected to adjust the keyspaces. The observation after the step shows whether it did.
        copies=cluster.copies and cluster.copies.with_member(node.name, node.inventory.datacenter),
    )
    # A join succeeds only if the node runs the cluster's DSM version.
    release = node.release if node.reports_release else cluster.release or node.release
    member = node._replace(cluster=cluster.name, release=release, is_joining=False, join_failure="")
    return update_site_cluster(update_site_node(site, member), grown)


JOIN = StepKind(
    name="join",
    summary="join {host} to the cluster",
    rules=(
        host_rules.is_the_right_host,
        host_rules.would_be_found_as_member,
        setup_rules.cluster_is_understood,
        join_rules.cluster_has_quorum,
        join_rules.all_members_up,
        join_rules.one_change_at_a_time,
        join_rules.host_can_join,
        join_rules.same_release,
        join_rules.has_label,
        join_rules.peer_stays,
        spare_is_isolated,
        join_rules.move_has_recent_backup,
    ),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_join,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should be a member", but="the cluster does not list it", remedy=_CHECK_MEMBERS
    ),
)


def _predict_guest_join(step: Step, site: Site) -> Site:
    site = _predict_join(step, site)
    cluster = site.clusters.get(step.cluster)
    if not cluster:
        return site
    return update_site_cluster(site, cluster._replace(guests=cluster.guests | {site.nodes[step.host].name}))


JOIN_AS_GUEST = StepKind(
    name="join_as_guest",
    summary="join {host} to production temporarily",
    rules=(
        host_rules.is_the_right_host,
        host_rules.has_the_expected_hostname,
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
    observe_before=ObservationScope.NOTHING,
    effect=_predict_guest_join,
    changes_backups=False,
    no_progress=JOIN.no_progress,
)


DELETE_JOIN_TOKEN = StepKind(
    name="delete_join_token",
    summary="delete the join token",
    rules=(join_rules.cluster_has_quorum, back_out_rules.no_join_is_running),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the token should be gone", but="the run has no record of that", remedy="on a member, run kubeadm token list"
    ),
)


def _predict_ready_pods(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    return update_site_cluster(site, cluster._replace(unready=cluster.unready - step.nodes))


AWAIT_PODS = StepKind(
    name="await_pods",
    summary="wait until DSM is ready on {nodes}",
    rules=(new_member_rules.waiting_may_help,),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_ready_pods,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the pods should be ready", but="they are not", remedy="on a member, check the output of kubectl get pods"
    ),
)


def _predict_kept_member(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    kept = cluster._replace(guests=cluster.guests - {step.node}, unrecorded=cluster.unrecorded - {step.node})
    return update_site_cluster(site, kept)


KEEP_MEMBER = StepKind(
    name="keep_member",
    summary="keep {node} as a member of the cluster",
    rules=(),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_kept_member,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should be recorded as a permanent member", but="it is not", remedy=CHECK_STORE
    ),
)


def _predict_removal(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster]
    gone = {step.node}
    smaller = cluster._replace(
        members=cluster.members - gone,
        up=cluster.up - gone,
        guests=cluster.guests - gone,
        listed=cluster.listed - gone,
        copies=cluster.copies and cluster.copies.without_member(step.node),
    )
    return update_site_cluster(site._replace(service=site.service - gone), smaller)


REMOVE = StepKind(
    name="remove",
    summary="remove {node} from the cluster",
    rules=(
        leave_rules.clients_keep_a_node,
        leave_rules.majority_stays,
        leave_rules.enough_stay,
        leave_rules.replacement_is_up,
        leave_rules.copies_stay,
        new_member_rules.failed_join_may_be_undone,
        new_member_rules.new_members_can_take_over,
    ),
    needs=(),
    observe_before=ObservationScope.NODES_AND_CLIENTS,
    effect=_predict_removal,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should have left the cluster", but="the cluster still lists it", remedy=_CHECK_MEMBERS
    ),
)


def _predict_changed_copies(step: Step, site: Site) -> Site:
    cluster = site.clusters[step.cluster or site.production().cluster]
    copies = cluster.copies and cluster.copies.with_copy_count(step.datacenter, step.copies, step.subject)
    return update_site_cluster(site, cluster._replace(copies=copies))


RAISE_COPIES = StepKind(
    name="raise_copies",
    summary="raise the replica count in data centre {datacenter} to {copies} and stream data to {node}",
    rules=(),
    needs=("dsm_replication_steps",),
    observe_before=ObservationScope.NOTHING,
    effect=_predict_changed_copies,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "{subject} should hold a replica of the data", but="the database does not list one there", remedy=_CHECK_COPIES
    ),
)

LOWER_COPIES = StepKind(
    name="lower_copies",
    summary="lower the replica count in data centre {datacenter} to {copies}",
    rules=(),
    needs=("dsm_replication_steps",),
    observe_before=ObservationScope.NODES,
    effect=_predict_changed_copies,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the keyspaces should have a lower replica count", but="the count is unchanged", remedy=_CHECK_COPIES
    ),
)

REPAIR = StepKind(
    name="repair",
    summary="run a full database repair",
    rules=(join_rules.cluster_has_quorum, join_rules.all_members_up),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "all replicas should be complete", but="the run has no record of the repair", remedy=_CHECK_MEMBERS
    ),
)

#: This step has no tasks and never runs. One of its rules always refuses and tells the operator what to do.
AWAIT_QUORUM = StepKind(
    name="await_quorum",
    summary="wait until the cluster has a majority",
    rules=(join_rules.cluster_has_quorum, join_rules.all_members_up, service_rules.quorum_is_what_lacks),
    needs=(),
    observe_before=ObservationScope.NOTHING,
    effect=leaves_no_trace,
    changes_backups=False,
    no_progress=build_no_progress_refusal(
        "the cluster should have a majority", but="it does not", remedy=_CHECK_MEMBERS
    ),
)
