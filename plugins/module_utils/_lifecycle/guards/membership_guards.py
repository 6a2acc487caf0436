# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What a module checks on its host before it joins or removes a node, or creates a cluster. Pure.

Every function returns all reasons at once; an empty list allows the change. :mod:`reset_guards` checks a reset.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..._base.names import may_be_same_node
from ..._base.output.rerun_offers import build_offer
from ..._base.reasons import Reason, Reasons
from ..._base.settings.appliance import format_appliance_keys
from ..._cluster import quorum
from ..._cluster.cluster_model import ClusterReading, Member, NodeIdentity
from ..._cluster.own_membership import MEMBER, UNKNOWN
from ..._cluster.parsers import versions
from ..._cluster.parsers.kubeadm import TOKEN
from ..._cluster.peer_results import PeerResults
from .common import NEW_CLUSTER_ROLES, REMOVE_THERE, build_unknown_membership_reason, check_host_role, is_planned

#: etcd changes its members only while a majority of them works: https://etcd.io/docs/latest/op-guide/runtime-configuration
IF_NODETOOL_FAILS = (
    "If the database is up, "
    f"check {format_appliance_keys('database_pods', 'database_container', 'nodetool', 'nodetool_login')}."
)
NO_REMOVAL_WITHOUT_QUORUM = (
    "Removing a node changes etcd, the database of Kubernetes, which needs more than half of its members for that. "
    "Start other nodes first: they rejoin on reboot. If they are permanently lost, leave the read-only data centre "
    "serving, and fail over (docs/disaster-runbook.md) or call the vendor (Installation Guide, section 8)."
)


# -- removal -----------------------------------------------------------------------------------------------------------


def check_removal(
    cluster: ClusterReading,
    target: Member,
    here: NodeIdentity,
    also_dead: t.Sequence[str],
    minimum_size: int,
    observations: PeerResults,
) -> list[Reason]:
    """Return the reasons why ``target`` may not leave ``cluster`` now, as seen by the member ``here``."""
    reasons = Reasons()
    others = [member for member in cluster.members if member is not target]
    others_up = sum(member.up(cluster.ring_known) for member in others)
    size = len(cluster.members)
    target_is_up = target.up(cluster.ring_known)
    # The node that leaves only counts for the quorum of its own removal if the planner has chosen this step.
    target_votes = target_is_up and is_planned("remove", target.name, observations)
    if target.answers_to(here.names):
        reasons.add("SELF_REMOVAL", f"{target.name} is this host itself.", "Run this on another member.")
    if not others:
        reasons.add(
            "LAST_NODE",
            f"{target.name} is the only node of this cluster.",
            "The last node cannot be removed. To end a rehearsal or recovery, run cluster_reset with "
            "because: own_trial.",
        )
    elif not quorum.survives_removal(size, others_up, target_votes):
        reasons.add(
            "QUORUM_LOST",
            f"{others_up} of the {len(others)} other nodes are up; the quorum of {size} nodes is "
            f"{quorum.count_quorum_size(size)} and that of {size - 1} is {quorum.count_quorum_size(size - 1)}.",
            NO_REMOVAL_WITHOUT_QUORUM,
        )
    if not cluster.ring_known:
        reasons.add(
            "RING_UNKNOWN",
            f"the database ring could not be read: {cluster.ring_problem or 'no pod could be queried'}.",
            f"Without it, the existing replicas are unknown. {IF_NODETOOL_FAILS}",
        )
    reasons += _check_dead_nodes(others, also_dead, cluster.ring_known)
    for member in others:
        if member.ring is not None and member.ring.is_changing:
            reasons.add(
                "CHANGE_IN_PROGRESS",
                f"{member.name} is {member.ring.code} in the database ring: another change is in progress.",
                "Wait until every node is normal. One change at a time.",
            )
    if target_is_up and len(others) < minimum_size:
        reasons.add(
            "BELOW_MINIMUM",
            f"{target.name} is healthy, and without it {len(others)} nodes are left of at least {minimum_size}.",
            "Add a node first.",
            hard=False,
        )
    reasons += _check_member_lists(cluster, observations)
    return reasons


def _check_dead_nodes(others: t.Sequence[Member], also_dead: t.Sequence[str], ring_known: bool) -> list[Reason]:
    """Return reasons unless ``also_dead`` names all other nodes that are down, and none that is up."""
    reasons = Reasons()
    declared_dead = [member for member in others if _is_named(member, also_dead)]
    down = [member.name for member in others if not member.up(ring_known) and member not in declared_dead]
    if down:
        all_dead = ",".join([member.name for member in declared_dead] + down)
        give_up = build_offer("If it is permanently lost (option also_dead of the module), add", dsm_also_dead=all_dead)
        remedy = f"Repair it first: it rejoins when it boots. {give_up.text}."
        reasons.append(Reason("OTHER_NODE_DOWN", f"{', '.join(down)}: not healthy either.", remedy, offers=(give_up,)))
    alive = [member.name for member in declared_dead if member.up(ring_known)]
    if alive:
        reasons.add("ALSO_DEAD_ALIVE", f"{', '.join(alive)}: named in also_dead, but up.", "Remove it from also_dead.")
    return reasons


def _is_named(member: Member, names: t.Sequence[str]) -> bool:
    """Whether one of the names is a name, address or host id of the member, or its name with another domain."""
    return member.answers_to(names) or any(may_be_same_node(member.name, name) for name in names)


def _check_member_lists(cluster: ClusterReading, observations: PeerResults) -> list[Reason]:
    """Return a reason for each member that lists other nodes, unless it reported before the last change."""
    reasons = Reasons()
    mine = {member.name for member in cluster.members}
    for report in observations.list_member_reports(cluster.fingerprint) if cluster.fingerprint else []:
        theirs = {entry.name for entry in report.listed}
        if theirs != mine and not report.outdated:
            reasons.add(
                "VIEWS_DIFFER",
                f"{report.host} lists different nodes than this member: {', '.join(sorted(theirs ^ mine))}.",
                "Wait until all members agree, then run this again.",
            )
    return reasons


# -- joining -----------------------------------------------------------------------------------------------------------


def check_join_arguments(
    token: str | None, peer: str, own_names: t.Iterable[str], members: t.Sequence[str] = ()
) -> list[Reason]:
    """Return the reasons against a join that follow from its arguments alone; they never contain the token.

    :param token: None if there is none yet
    :param members: names and addresses of the cluster's nodes, if they are known
    """
    reasons = Reasons()
    if token is not None and not TOKEN.match(token):
        reasons.add(
            "TOKEN_MALFORMED",
            "the token is not 6 plus 16 characters of a-z and 0-9 with a dot between.",
            "Use the token from join_token. The example in the vendor's article is not a valid token.",
        )
    if not re.match(r"^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}\Z", peer):
        reasons.add("PEER_MALFORMED", f"{peer!a} is neither an address nor a name.", "Set it to one address.")
    if peer in set(own_names):
        reasons.add("PEER_IS_SELF", "the peer is this host itself.", "Name a member of the cluster.")
    elif members and peer not in members:
        reasons.add(
            "PEER_NOT_MEMBER",
            f"{peer!a} is not a node of the cluster, which has {', '.join(members)}.",
            "Name one of those. If it is an address that they share, accept this.",
            hard=False,
        )
    return reasons


def check_token_expiry(expires: float | None, now: float) -> list[Reason]:
    """Return a reason if the token has expired by this host's clock; soft, because the cluster's clock decides.

    :param expires: seconds since the epoch, None if unknown
    """
    if expires is None or now < expires:
        return []
    return Reasons.of(
        "TOKEN_EXPIRED",
        f"the token expired {now - expires:.0f} s ago by the clock of this host.",
        "Create a new one with join_token and start again. This attempt left nothing behind.",
        hard=False,
    )


def check_dsm_versions(own: str | None, cluster: str | None) -> list[Reason]:
    """Return reasons if the host or the cluster is too old for disaster recovery, or if their releases differ."""
    reasons = Reasons()
    for whose, version in (("this host", own), ("the cluster", cluster)):
        if version and versions.is_unsupported_release(version):
            reasons.add(
                "DSM_TOO_OLD",
                f"{whose} runs DSM {version}; disaster recovery needs 3.15 or newer.",
                "Upgrade it with the vendor's procedure first.",
            )
    if versions.releases_differ(own, cluster):
        reasons.add(
            "VERSION",
            f"this host runs DSM {own}, the cluster runs {cluster}; the key copy is sealed for one release.",
            "Install the cluster's release on this host.",
            hard=False,
        )
    return reasons


# -- creating ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class CreateCase:
    """The facts that decide whether a cluster may be created on a host."""

    subject: NodeIdentity
    host_role: str
    membership: str
    membership_why: str
    state_paths: tuple[str, ...]
    marker: dict[str, t.Any] | None
    run_id: str
    fingerprint: str | None
    observations: PeerResults


def check_cluster_creation(case: CreateCase) -> list[Reason]:
    """Return the reasons against creating a cluster here. An interrupted creation of the same run may continue."""
    reasons = Reasons()
    marker = case.marker or {}
    # An earlier attempt of this run has left what is on this host.
    same_run = marker.get("host") == case.subject.name and marker.get("run_id") == case.run_id
    reasons += check_host_role(case.host_role, NEW_CLUSTER_ROLES)
    if case.fingerprint and case.fingerprint == case.observations.log.production:
        reasons.add("IS_PRODUCTION", "the state on this host belongs to production.", "Check it manually.")
    if case.membership == MEMBER and not same_run:
        reasons.add(
            "ALREADY_MEMBER",
            f"this host is in a cluster: {case.membership_why}.",
            "If that is production, this is the wrong host: correct the inventory. If it is an earlier cluster of "
            "this collection, reset it because of own_trial first.",
        )
    elif case.membership == UNKNOWN and not same_run:
        reasons.append(build_unknown_membership_reason(case.membership_why))
    if case.state_paths and not same_run and case.membership != MEMBER:
        reasons.add(
            "DATA_PRESENT",
            f"this host holds state that is not of this run: {', '.join(case.state_paths)}.",
            "Reset it first: because of own_trial for an earlier run, because of removed for a former member.",
        )
    for report in case.observations.list_member_reports(None):
        is_of_this_run = same_run and report.fingerprint == case.fingerprint
        if report.lists(case.subject) and not is_of_this_run:
            reasons.add("STILL_LISTED", f"{report.host} lists this host as a node of its cluster.", REMOVE_THERE)
    return reasons
