# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that a module may join a node, remove a node or create a cluster. No side effects.

Each check returns all of its reasons at once. An empty list allows the change. Resets are checked in
:mod:`reset_guards`.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..._base.names import may_be_same_node
from ..._base.output.playbook_commands import build_rerun
from ..._base.problems import DELAY, UNCHECKED, Problem, Problems, Way
from ..._base.settings.appliance import format_appliance_keys
from ..._cluster import quorum
from ..._cluster.cluster_model import ClusterReading, Member, NodeIdentity
from ..._cluster.own_membership import MEMBER, UNKNOWN
from ..._cluster.parsers import versions
from ..._cluster.parsers.kubeadm import TOKEN
from ..._cluster.peer_results import PeerResults
from .common import NEW_CLUSTER_ROLES, REMOVE_THERE, build_unknown_membership_reason, check_host_role, is_planned

#: etcd needs quorum to change its membership: https://etcd.io/docs/latest/op-guide/runtime-configuration
IF_NODETOOL_FAILS = (
    "If the database is up, "
    f"check {format_appliance_keys('database_pods', 'database_container', 'nodetool', 'nodetool_login')}."
)
NO_REMOVAL_WITHOUT_QUORUM = (
    "Start the other nodes first; they will rejoin when they boot. A removal updates etcd (the Kubernetes database), "
    "which requires more than half of its members to be up. If the nodes are permanently lost, keep the read-only "
    "data centre in service, and either fail over (docs/disaster-runbook.md) or call the vendor (Installation Guide, "
    "section 8)."
)


# -- removal -----------------------------------------------------------------------------------------------------------


def check_removal(
    cluster: ClusterReading,
    target: Member,
    here: NodeIdentity,
    also_dead: t.Sequence[str],
    minimum_size: int,
    observations: PeerResults,
) -> list[Problem]:
    """Return any reasons not to remove ``target`` from ``cluster``, based on the view from the member ``here``."""
    reasons = Problems()
    others = [member for member in cluster.members if member is not target]
    others_up = sum(member.up(cluster.ring_known) for member in others)
    size = len(cluster.members)
    target_is_up = target.up(cluster.ring_known)
    # The departing node counts towards the quorum for its own removal only if the planner chose this step.
    target_votes = target_is_up and is_planned("remove", target.name, observations)
    if target.answers_to(here.names):
        reasons.add("SELF_REMOVAL", f"{target.name} cannot remove itself.", "Run the removal on another member.")
    if not others:
        reasons.add(
            "LAST_NODE",
            f"{target.name} is the only node in this cluster.",
            "The last node cannot be removed. To end a rehearsal or recovery, run cluster_reset with "
            "'because: own_trial'.",
        )
    elif not quorum.survives_removal(size, others_up, target_votes):
        reasons.add(
            "QUORUM_LOST",
            f"{others_up} of the {len(others)} other nodes are up. Quorum requires {quorum.count_quorum_size(size)} "
            f"of {size} nodes before the removal and {quorum.count_quorum_size(size - 1)} of {size - 1} afterwards.",
            NO_REMOVAL_WITHOUT_QUORUM,
        )
    if not cluster.ring_known:
        reasons.add(
            "RING_UNKNOWN",
            f"the database ring could not be read: {cluster.ring_problem or 'no pod could be queried'}.",
            f"The ring is needed to determine which replicas exist. {IF_NODETOOL_FAILS}",
        )
    reasons += _check_dead_nodes(others, also_dead, cluster.ring_known)
    for member in others:
        if member.ring is not None and member.ring.is_changing:
            reasons.add(
                "CHANGE_IN_PROGRESS",
                f"another change is in progress: {member.name} has status {member.ring.code} in the database ring.",
                "Wait until every node is in the normal state. Make only one membership change at a time.",
            )
    if target_is_up and len(others) < minimum_size:
        reasons.add(
            "BELOW_MINIMUM",
            f"{target.name} is healthy, and removing it would reduce the cluster size to {len(others)} (minimum: "
            f"{minimum_size}).",
            "Add a node first.",
            risk=UNCHECKED,
        )
    reasons += _check_member_lists(cluster, observations)
    return reasons


def _check_dead_nodes(others: t.Sequence[Member], also_dead: t.Sequence[str], ring_known: bool) -> list[Problem]:
    """Check that ``also_dead`` lists all the other nodes that are down, and no others."""
    reasons = Problems()
    declared_dead = [member for member in others if _is_named(member, also_dead)]
    down = [member.name for member in others if not member.up(ring_known) and member not in declared_dead]
    if down:
        all_dead = ",".join([member.name for member in declared_dead] + down)
        give_up = build_rerun(dsm_also_dead=all_dead)
        ways = [
            Way("Repair the unhealthy node first; it will rejoin when it boots."),
            Way("If it is permanently lost, say so (module option also_dead)", give_up, is_override=True),
        ]
        reasons.add("OTHER_NODE_DOWN", f"other nodes are unhealthy: {', '.join(down)}.", ways)
    alive = [member.name for member in declared_dead if member.up(ring_known)]
    if alive:
        reasons.add(
            "ALSO_DEAD_ALIVE", f"also_dead lists nodes that are up: {', '.join(alive)}.", "Remove them from also_dead."
        )
    return reasons


def _is_named(member: Member, names: t.Sequence[str]) -> bool:
    """Return whether any of ``names`` is the member's name, address or host ID, allowing for a different domain."""
    return member.answers_to(names) or any(may_be_same_node(member.name, name) for name in names)


def _check_member_lists(cluster: ClusterReading, observations: PeerResults) -> list[Problem]:
    """Check that all members list the same nodes. Reports older than the last change are ignored."""
    reasons = Problems()
    mine = {member.name for member in cluster.members}
    for report in observations.list_member_reports(cluster.fingerprint) if cluster.fingerprint else []:
        theirs = {entry.name for entry in report.listed}
        if theirs != mine and not report.outdated:
            reasons.add(
                "VIEWS_DIFFER",
                f"{report.host} and this member disagree about these nodes: {', '.join(sorted(theirs ^ mine))}.",
                "Wait until all members agree, then rerun.",
            )
    return reasons


# -- joining -----------------------------------------------------------------------------------------------------------


def check_join_arguments(
    token: str | None, peer: str, own_names: t.Iterable[str], members: t.Sequence[str] = ()
) -> list[Problem]:
    """Validate the arguments for a join. The returned reasons never contain the token.

    :param token: None if no token has been created yet
    :param members: the names and addresses of the cluster's nodes, if known
    """
    reasons = Problems()
    if token is not None and not TOKEN.match(token):
        reasons.add(
            "TOKEN_MALFORMED",
            "the token is malformed: expected 6 characters, a dot and 16 characters, using only a-z and 0-9.",
            "Use the token from join_token. The example in the vendor's article is not a valid token.",
        )
    if not re.match(r"^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}\Z", peer):
        reasons.add(
            "PEER_MALFORMED",
            f"{peer!a} is not a valid address or host name.",
            "Set the 'peer' option to a single address.",
        )
    if peer in set(own_names):
        reasons.add(
            "PEER_IS_SELF", "the peer is this host itself.", "Set the 'peer' option to a member of the cluster."
        )
    elif members and peer not in members:
        reasons.add(
            "PEER_NOT_MEMBER",
            f"{peer!a} is not one of the cluster's nodes ({', '.join(members)}).",
            "Set the 'peer' option to one of these nodes. If the nodes share the current address, override this check.",
            risk=DELAY,
        )
    return reasons


def check_token_expiry(expires: float | None, now: float) -> list[Problem]:
    """Return a reason if the token has expired according to this host's clock.

    The reason can be overridden, because expiry is enforced by the cluster's clock.

    :param expires: seconds since the epoch, or None if unknown
    """
    if expires is None or now < expires:
        return []
    return Problems.of(
        "TOKEN_EXPIRED",
        f"the token expired {now - expires:.0f} s ago, according to this host's clock.",
        "Create a new token with join_token and try again. This attempt made no changes.",
        risk=DELAY,
    )


def check_dsm_versions(own: str | None, cluster: str | None) -> list[Problem]:
    """Check that the host and the cluster run the same DSM version, and that it supports disaster recovery."""
    reasons = Problems()
    for whose, version in (("this host", own), ("the cluster", cluster)):
        if version and versions.is_unsupported_release(version):
            reasons.add(
                "DSM_TOO_OLD",
                f"{whose} runs DSM {version}, but disaster recovery requires 3.15 or newer.",
                "Upgrade it first, following the vendor's procedure.",
            )
    if versions.releases_differ(own, cluster):
        reasons.add(
            "VERSION",
            f"this host runs DSM {own}, but the cluster runs {cluster}. A copy of the master key is sealed for one "
            "specific DSM version.",
            "Install the cluster's DSM version on this host.",
            risk=UNCHECKED,
        )
    return reasons


# -- creating ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class CreateCase:
    """The facts that determine whether a cluster may be created on a host."""

    subject: NodeIdentity
    host_role: str
    membership: str
    membership_why: str
    state_paths: tuple[str, ...]
    marker: dict[str, t.Any] | None
    run_id: str
    fingerprint: str | None
    observations: PeerResults


def check_cluster_creation(case: CreateCase) -> list[Problem]:
    """Return any reasons not to create a cluster on this host. A run may resume its own interrupted attempt."""
    reasons = Problems()
    marker = case.marker or {}
    # True if the data on this host was left by an earlier attempt in this run.
    same_run = marker.get("host") == case.subject.name and marker.get("run_id") == case.run_id
    reasons += check_host_role(case.host_role, NEW_CLUSTER_ROLES)
    if case.fingerprint and case.fingerprint == case.observations.log.production:
        reasons.add("IS_PRODUCTION", "the cluster data on this host belongs to production.", "Check the host manually.")
    if case.membership == MEMBER and not same_run:
        reasons.add(
            "ALREADY_MEMBER",
            f"this host is already in a cluster: {case.membership_why}.",
            "If that cluster is production, this is the wrong host: correct the inventory. If this collection created "
            "the cluster in an earlier run, first reset the host with 'because: own_trial'.",
        )
    elif case.membership == UNKNOWN and not same_run:
        reasons.append(build_unknown_membership_reason(case.membership_why))
    if case.state_paths and not same_run and case.membership != MEMBER:
        reasons.add(
            "DATA_PRESENT",
            f"this host holds cluster data that this run did not create: {', '.join(case.state_paths)}.",
            "Reset the host first. Use 'because: own_trial' for data from an earlier run, or 'because: removed' for a "
            "former member.",
        )
    for report in case.observations.list_member_reports(None):
        is_of_this_run = same_run and report.fingerprint == case.fingerprint
        if report.lists(case.subject) and not is_of_this_run:
            reasons.add("STILL_LISTED", f"{report.host} lists this host as a node of its cluster.", REMOVE_THERE)
    return reasons
