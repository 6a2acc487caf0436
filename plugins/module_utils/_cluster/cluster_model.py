# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Data classes for a cluster and its nodes. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from .._base import names
from . import quorum

#: Label key of the data centre of a node, from the article "Data Center Labeling".
DATACENTER_LABEL = "datacenter"
#: Label key of the number that a cluster got when it became production. The highest one is production.
GENERATION_LABEL = "kmsops-generation"
#: Label key of a member that only joined to be prepared as a DR node.
GUEST_LABEL = "kmsops-guest"
#: ``app`` of the pods that every healthy member runs, under any name (:mod:`pod_roles`)
DATABASE = "cassandra"
BACKEND = "sdkms"
MEMBER_APPS = (DATABASE, BACKEND)


@dataclass(frozen=True)
class NodeIdentity:
    """A node, identified by its name, addresses and database host ID."""

    name: str
    addresses: tuple[str, ...] = ()
    host_id: str | None = None

    @property
    def names(self) -> frozenset[str]:
        """The node's normalised name, addresses and host ID."""
        return names.normalise_names(part for part in (self.name, *self.addresses, self.host_id) if part)

    def is_same_as(self, other: NodeIdentity) -> bool:
        return not self.names.isdisjoint(other.names)


@dataclass(frozen=True)
class Pod:
    """A Kubernetes Pod."""

    name: str
    app: str
    node: str | None
    phase: str
    ready: bool
    address: str | None
    namespace: str = "default"
    #: each as ``key=value``
    labels: tuple[str, ...] = field(default=(), compare=False)

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for module results."""
        return {"name": self.name, "app": self.app, "phase": self.phase, "ready": self.ready, "address": self.address}


@dataclass(frozen=True)
class RingNode:
    """A node in the output of ``nodetool status``.

    ``code`` combines status and state, such as ``UN`` for up and normal. ``host_id`` is empty if the node has none.
    ``owns`` is the percentage of the data that the node holds, or None if unknown.
    """

    datacenter: str
    code: str
    address: str
    host_id: str
    rack: str
    owns: float | None = None

    @property
    def up(self) -> bool:
        return self.code[0] == "U"

    @property
    def normal(self) -> bool:
        return self.code == "UN"

    @property
    def is_changing(self) -> bool:
        """Whether the node is joining, leaving or moving."""
        return self.code[1:] != "N"


@dataclass(frozen=True)
class Member:
    """A cluster node, combining data from Kubernetes and the database ring.

    ``in_kubernetes`` is False if the node appears only in the ring, for example after an incomplete removal. In that
    case, ``name`` is its ring address. ``ring`` is None if the ring was not read or does not list the node.

    ``ready`` is None if the state is unknown. ``created`` is an ISO 8601 time in UTC. ``generation`` and ``guest`` are
    None if unknown, for example if this collection has not labelled the node.
    """

    name: str
    addresses: tuple[str, ...]
    ready: bool | None
    datacenter: str | None
    created: str
    ring: RingNode | None = None
    pods: tuple[Pod, ...] = ()
    in_kubernetes: bool = True
    kubelet: str = ""
    generation: int | None = None
    guest: bool | None = None

    def up(self, ring_known: bool) -> bool:
        """Whether the node counts towards quorum. It must be Ready and, if the ring was read, in the normal state."""
        if not self.in_kubernetes:
            return self.ring is not None and self.ring.normal
        return self.ready is True and (not ring_known or (self.ring is not None and self.ring.normal))

    def pods_of(self, app: str) -> list[Pod]:
        """Return the node's pods for the given app."""
        return [pod for pod in self.pods if pod.app == app]

    def has_ready_pod(self, app: str) -> bool:
        """Whether the node has a ready pod for the given app."""
        return any(pod.ready for pod in self.pods_of(app))

    @property
    def known_as(self) -> frozenset[str]:
        """The node's normalised name, addresses and host ID."""
        ring = (self.ring.address, self.ring.host_id) if self.ring is not None else ()
        return names.normalise_names(filter(None, (self.name, *self.addresses, *ring)))

    def answers_to(self, given: t.Iterable[str]) -> bool:
        """Whether any of the given names, addresses or host IDs matches this member after normalisation."""
        return not self.known_as.isdisjoint(names.normalise_names(given))

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for module results."""
        return {
            "name": self.name,
            "addresses": list(self.addresses),
            "ready": self.ready,
            "datacenter": self.datacenter,
            "created": self.created,
            "host_id": (self.ring.host_id or None) if self.ring else None,
            "ring": self.ring.code if self.ring else None,
            "ring_datacenter": self.ring.datacenter if self.ring else None,
            "pods": [pod.as_dict() for pod in self.pods],
            "in_kubernetes": self.in_kubernetes,
            "kubelet": self.kubelet,
            "guest": self.guest,
        }


@dataclass(frozen=True)
class ClusterReading:
    """A cluster as seen from one member. ``ring_known`` is False if no database pod could be queried.

    ``replication`` holds each keyspace's replica count per data centre. It is None if not requested, and empty if the
    database does not report it (:mod:`replication`).
    """

    members: tuple[Member, ...]
    ring_known: bool
    uid: str | None = None
    fingerprint: str | None = None
    ring_problem: str | None = None
    replication: t.Mapping[str, t.Mapping[str, int]] | None = None

    def find_matching_members(self, *given: str) -> list[Member]:
        """Return the member matching any of these names, addresses or host IDs, or else all similarly named members.

        An empty list means that there is no such member. If there are several, the name is ambiguous and callers must
        not choose between them.
        """
        found = next((member for member in self.members if member.answers_to(given)), None)
        if found is not None:
            return [found]
        known = [member.name for member in self.members]
        alike = {match for name in given for match in names.find_matching_names(name, known)}
        return [member for member in self.members if member.name in alike]

    def member(self, *given: str) -> Member | None:
        """Return the member matching any of these names, addresses or host IDs, or None unless exactly one matches."""
        found = self.find_matching_members(*given)
        return found[0] if len(found) == 1 else None

    @property
    def generation(self) -> int | None:
        """The number assigned to the cluster when it became production, or None if no node records it."""
        return max((member.generation for member in self.members if member.generation), default=None)

    def pods_of(self, app: str) -> list[Pod]:
        """Return the given app's pods across all members."""
        return [pod for member in self.members for pod in member.pods_of(app)]

    def count_quorum(self) -> quorum.ClusterQuorum:
        return quorum.build_cluster_quorum((member.datacenter, member.up(self.ring_known)) for member in self.members)


def build_members(
    nodes: t.Iterable[Member], pods: t.Iterable[Pod], ring: t.Sequence[RingNode] | None
) -> tuple[Member, ...]:
    """Combine the Kubernetes nodes with their pods and ring entries. ``ring`` is None if it was not read.

    The ring may list a node under either its own address or its database pod's address (inferred).
    """
    members = []
    left = list(ring or ())
    pods = list(pods)
    for node in nodes:
        own = tuple(pod for pod in pods if pod.node == node.name)
        known = names.normalise_names(
            [node.name, *node.addresses, *(pod.address for pod in own if pod.app == DATABASE and pod.address)]
        )
        found = next((entry for entry in left if names.normalise_name(entry.address) in known), None)
        if found is not None:
            left.remove(found)
        members.append(replace(node, ring=found, pods=own))
    for entry in left:
        members.append(Member(entry.address, (entry.address,), None, entry.datacenter, "", entry, in_kubernetes=False))
    return tuple(members)
