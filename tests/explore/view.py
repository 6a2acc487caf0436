# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a simulated site, read from its data and not from the output of playbooks."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from playbook_site import STORE, Site

#: Numbers of the values that clients wrote. The name of a key also tells in which cluster it was written.
Writes = frozenset[int]
NOTHING: Writes = frozenset()
WRITE = "write"


def key_of(number: int, cluster: str) -> str:
    """Return the name of the key that a client's write creates."""
    return f"{WRITE} {number} {cluster}"


def writes_of(keys: Iterable[str], only: str = "") -> Writes:
    """Return the numbers of the writes among these keys. ``only``: of those made in this cluster."""
    named = [key.split() for key in keys if key.startswith(f"{WRITE} ")]
    return frozenset(int(number) for _write, number, cluster in named if only in ("", cluster))


@dataclass(frozen=True)
class Machine:
    """A host. ``disk``: the cluster whose state it has. ``node_of``: the cluster of which it is a living node."""

    alive: bool = True
    isolated: bool = False
    disk: str = ""
    node_of: str = ""
    exchanged: int = 0


@dataclass(frozen=True)
class Group:
    """A cluster. ``works``: it can read and write. ``own``: writes that clients made in this cluster itself.

    ``filled``: it has production's data and can open them, unlike a new cluster or one whose restore has failed.
    """

    nodes: tuple[str, ...] = ()
    living: tuple[str, ...] = ()
    works: bool = False
    writes: Writes = NOTHING
    own: Writes = NOTHING
    filled: bool = True


@dataclass(frozen=True)
class Copy:
    """A backup: the cluster that made it, its writes, and the hosts whose current hardware can open it."""

    of: str
    writes: Writes
    opens: frozenset[str] = frozenset()


@dataclass(frozen=True)
class View:
    """A site at one moment. ``service`` is the cluster that clients use, ``stored`` are the published backups."""

    service: str
    machines: dict[str, Machine]
    clusters: dict[str, Group]
    stored: dict[str, Copy] = field(default_factory=dict)
    delivered: dict[str, Copy] = field(default_factory=dict)
    #: hosts by group in the inventory
    groups: dict[str, tuple[str, ...]] = field(default_factory=dict)
    #: kind, subject and cluster of each event in the log
    events: tuple[tuple[str, str, str], ...] = ()
    controller_cut_off: bool = False
    #: differs between sites with different traits
    traits: tuple[object, ...] = ()

    @property
    def served(self) -> Group:
        """The cluster that clients use."""
        return self.clusters[self.service]

    def filled_on(self, host: str) -> str:
        """Return the cluster with production's data that is on the disk of a host, if there is one."""
        disk = self.machines[host].disk
        return disk if disk and self.clusters[disk].filled else ""

    def best(self, host: str) -> Writes:
        """Return the writes of the served cluster that the best backup for a host can restore."""
        return max((one.writes & self.served.writes for one in self.openable(host)), key=len, default=NOTHING)

    def openable(self, host: str) -> list[Copy]:
        """Backups in the store that a host can open."""
        return [one for one in self.stored.values() if host in one.opens]

    def living_data(self) -> Writes:
        """Return the writes in all living clusters."""
        return NOTHING.union(*(one.writes for one in self.clusters.values() if one.living))

    def saved_data(self) -> Writes:
        """Return the writes that living hosts could restore."""
        living = {name for name, one in self.machines.items() if one.alive}
        copies = [*self.stored.values(), *self.delivered.values()]
        return NOTHING.union(*(one.writes for one in copies if one.opens & living))

    def shape(self) -> tuple[object, ...]:
        """Return a value that is equal for moments that differ only in names, times and numbers."""
        names = {one: number for number, one in enumerate(self._order())}
        order = sorted({number for one in self.clusters.values() for number in one.writes})
        rank = {number: place for place, number in enumerate(order)}

        def data(writes: Writes) -> int:
            # Writes are only added, so the last one and their number identify them well enough.
            return hash((max((rank.get(one, -1) for one in writes), default=-1), len(writes)))

        def copies(found: dict[str, Copy]) -> frozenset[object]:
            return frozenset((names.get(one.of, -1), data(one.writes), one.opens) for one in found.values())

        machines = tuple(
            (name, one.alive, one.isolated, names.get(one.disk, -1), one.node_of != "", one.exchanged)
            for name, one in sorted(self.machines.items())
        )
        clusters = tuple(
            (names[name], one.works, one.filled, data(one.writes))
            for name, one in self.clusters.items()
            if name in names
        )
        said = frozenset((kind, names.get(about, -1) if about else who) for kind, who, about in self.events)
        stored = copies(self.stored)
        told = (stored, copies(self.delivered) - stored, said, tuple(sorted(self.groups.items())))
        return (names.get(self.service), machines, clusters, *told, self.controller_cut_off, self.traits)

    def _order(self) -> list[str]:
        """Return the clusters that are served or on a disk, oldest first."""
        used = {self.service, *(one.disk for one in self.machines.values())}
        return [name for name in self.clusters if name in used]


#: Kinds of events from which playbooks derive the roles of nodes and clusters.
TELLING = ("accepted", "expanded", "fenced", "joined", "proved", "removed", "restored", "set_aside", "trial_reset")


def look(site: Site) -> View:
    """Read the current state of a site."""
    world, store = site.world, site.file("store1", STORE)
    machines = {
        name: Machine(host.alive, host.isolated, host.cluster, site.cluster_on(name), host.exchanged)
        for name, host in world.hosts.items()
        if name != "localhost"
    }
    clusters = {}
    for name, one in world.clusters.items():
        living = tuple(host.name for host in world.members(name))
        own = writes_of(one.keys, only=name)
        filled = one.has_apps and one.opens
        clusters[name] = Group(tuple(one.nodes), living, world.works(name), writes_of(one.keys), own, filled)
    events = []
    for path in store.glob("*/ledger.jsonl"):
        for event in map(json.loads, path.read_text("utf-8").splitlines()):
            if event["kind"] in TELLING:
                events.append((event["kind"], event["subject"], str(event["data"].get("fingerprint", ""))))
    return View(
        world.service,
        machines,
        clusters,
        {path.parents[1].name: _copy(site, path) for path in sorted(store.glob("*/backups/*/data/*")) if _whole(path)},
        {path.name: _copy(site, path) for path in site.deliveries() if not _is_lost(site, path)},
        {group: tuple(hosts) for group, hosts in site.groups.items()},
        tuple(events),
        world.cut_off,
        (*sorted(site.variables), *((host.production, host.clock_ahead) for host in world.hosts.values())),
    )


def _is_lost(site: Site, delivery: Path) -> bool:
    """Whether a delivery is on a host that went down with production."""
    host = site.world.hosts[delivery.relative_to(site.top / "hosts").parts[0]]
    return host.production and not host.alive


def _whole(path: Path) -> bool:
    """Whether the backup of this file is published."""
    return (path.parents[1] / "manifest.json").exists()


def _copy(site: Site, path: Path) -> Copy:
    keys, sealed_for, made = json.loads(path.read_text("utf-8"))
    opens = frozenset(host.name for host in site.world.hosts.values() if host.machine in sealed_for)
    return Copy(made["of"], writes_of(keys), opens)
