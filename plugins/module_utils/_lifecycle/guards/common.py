# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Data and checks shared by the guards for resets, removals and cluster creation. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._base.names import may_be_same_node
from ..._base.problems import DATA_LOSS, Problem, Problems
from ..._cluster.cluster_model import NodeIdentity
from ..._cluster.peer_results import PeerResults

#: The inventory roles that may be reset after removal, and the roles on which a cluster may be created.
SET_ASIDE_ROLES = ("dr", "spare", "rollback", "retired")
NEW_CLUSTER_ROLES = ("dr", "spare", "rollback")

REMOVE_THERE = (
    "First remove this host by running the removal on another member of that cluster. If that cluster has been "
    "replaced, power that cluster off instead. If this is the wrong host, correct the inventory."
)


@dataclass(frozen=True)
class ResetCase:
    """The facts that determine whether a host may be reset."""

    #: this host
    subject: NodeIdentity
    host_role: str
    membership: str
    membership_why: str
    #: the fingerprint of this host's cluster; None if it cannot be read
    fingerprint: str | None
    #: the marker showing that this collection created this host's cluster; None if there is none
    marker: dict[str, t.Any] | None
    #: whether clients were redirected to this host's cluster
    opened: bool
    #: the members listed by this host's control plane
    own_listed: tuple[NodeIdentity, ...]
    #: the DR, spare and rollback hosts in the inventory
    declared_hosts: tuple[str, ...]
    approval: dict[str, t.Any] | None
    observations: PeerResults
    #: whether this host's journal records a successful restore into this cluster
    restored: bool = False

    @property
    def approved(self) -> bool:
        """Whether the approval includes both a name and a reason."""
        approval = self.approval or {}
        return bool(approval.get("by") and approval.get("reason"))


def build_unknown_membership_reason(why: str, hard: bool = True) -> Problem:
    """Build the refusal reason for a host whose cluster membership cannot be determined."""
    remedy = "Find out why its control plane is neither responding nor refusing connections."
    return Problem(
        "MEMBERSHIP_UNKNOWN",
        f"cannot determine whether this host is a cluster member: {why}.",
        remedy,
        risk=None if hard else DATA_LOSS,
    )


def check_host_role(role: str, allowed: t.Sequence[str]) -> list[Problem]:
    """Check that the host has one of the allowed roles in the inventory."""
    if role in allowed:
        return []
    return Problems.of(
        "ROLE_FORBIDS",
        f"the inventory gives this host the role {role}, but this operation is allowed only on "
        f"{', '.join(allowed)} hosts.",
        "Check this host's inventory groups. Do not change them just to avoid this refusal.",
    )


def is_planned(step: str, node: str, observations: PeerResults) -> bool:
    """Return whether this step on this node is the next step in the run's latest plan."""
    return observations.planned.name == step and may_be_same_node(observations.planned.node, node)
