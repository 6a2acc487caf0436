# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The facts about a reset, and the checks that the guards of resets, removals and new clusters share. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._base.names import may_be_same_node
from ..._base.reasons import Reason, Reasons
from ..._cluster.cluster_model import NodeIdentity
from ..._cluster.peer_results import PeerResults

#: Inventory roles of hosts that may be reset after their removal, and on which a cluster may be created.
SET_ASIDE_ROLES = ("dr", "spare", "rollback", "retired")
NEW_CLUSTER_ROLES = ("dr", "spare", "rollback")

REMOVE_THERE = (
    "First remove this host by running the removal on another member of that cluster. If that cluster has been "
    "replaced, power it off instead. If this is the wrong host, correct the inventory."
)


@dataclass(frozen=True)
class ResetCase:
    """The facts that decide whether a host may be reset."""

    #: this host
    subject: NodeIdentity
    host_role: str
    membership: str
    membership_why: str
    #: of the cluster on this host; None if it cannot be read
    fingerprint: str | None
    #: says that this collection created the cluster on this host; None if there is none
    marker: dict[str, t.Any] | None
    #: whether clients were redirected to that cluster
    opened: bool
    #: the members that the control plane of this host lists
    own_listed: tuple[NodeIdentity, ...]
    #: the DR, spare and rollback hosts of the inventory
    declared_hosts: tuple[str, ...]
    approval: dict[str, t.Any] | None
    observations: PeerResults
    #: whether the journal of this host says that a restore into this cluster succeeded
    restored: bool = False

    @property
    def approved(self) -> bool:
        """Whether a person gave a name and a reason."""
        return bool((self.approval or {}).get("by")) and bool((self.approval or {}).get("reason"))


def build_unknown_membership_reason(why: str, hard: bool = True) -> Reason:
    """Return the reason for a host that may be a member."""
    remedy = "Find out why its control plane is neither responding nor refusing connections."
    return Reason("MEMBERSHIP_UNKNOWN", f"cannot determine whether this host is a cluster member: {why}.", remedy, hard)


def check_host_role(role: str, allowed: t.Sequence[str]) -> list[Reason]:
    """Return a reason unless the inventory gives the host one of the allowed roles."""
    if role in allowed:
        return []
    return Reasons.of(
        "ROLE_FORBIDS",
        f"the inventory gives this host the role {role}, but this operation is allowed only on {', '.join(allowed)} "
        "hosts.",
        "Check this host's inventory groups. Do not change them just to avoid this refusal.",
    )


def is_planned(step: str, node: str, observations: PeerResults) -> bool:
    """Whether this step on this node comes next in the last plan of this run."""
    return observations.planned.name == step and may_be_same_node(observations.planned.node, node)
