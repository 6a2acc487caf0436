# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The truth about a site, of which a run only sees the answers of its hosts.

Data are the numbers of the writes that clients made. A backup opens on a host if the host has the machine and the DSM
release that a copy of the master key in it was sealed for. Worlds never change, so that results about them can be kept.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Any, NamedTuple, TypeVar

from model.log import Log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE, SealTarget

PRODUCTION, STANDBY = ("a1", "a2", "a3"), ("d1", "d2", "s1")
#: The data centre of each host
PLACE = dict.fromkeys(PRODUCTION, "A") | dict.fromkeys(STANDBY, "B")
ADDRESS = {name: f"192.0.2.{number}" for number, name in enumerate(PLACE, 1)}
#: What the commands of DSM do about the number of copies that a keyspace names
ADAPTS, LEAVES, FAILS = "adapts", "leaves", "fails"
VIRTUAL_ADDRESS, RECOVERY_ADDRESS = "198.51.100.60", "203.0.113.60"
OLD, NEXT = "5.4", "5.5"
#: Traits of a customer's site. Unlike a failure, a trait is nothing that people repair.
BALANCER = "a load balancer has the service name"
SELF_SIGNED = "new clusters have a self-signed certificate"
SLOW = "DSM needs minutes to start"
WALLED = "the store reaches no API"
NEIGHBOUR = "the isolation lets the store through"
ADMITTED = "the store sends the requests to DSM"
WORDLESS = "the restore does not say that a master key stays closed"
STRICT = "the target for data loss is two minutes"
#: What goes wrong each time that a run tries it, until people repair it
RESTORE_FAILS = "the restore command fails at its end"
START_OUTLASTS = "DSM starts later than a run waits"
REDIRECT_FAILS = "the command that redirects clients fails"
JOIN_FAILS_LATE = "the join command fails after the node has entered the ring"
JOIN_UNRECORDED = "runs die between a join and its record"
POD_FAILS = {name: f"the DSM pod of {name} fails" for name in PLACE}
NO_BALANCER = "the load balancer does not answer runs"
#: What a host notes before and after the commands that redirect clients
REDIRECTING, OPENED = "redirecting", "opened"
DAY = 86400
#: The beginning of each story, in seconds since 1970
EPOCH = 1_800_000_000
Writes = frozenset[int]
Copies = frozenset[tuple[SealTarget, int]]
Value = TypeVar("Value")


class Table(dict[str, Value]):
    """A dictionary that nobody changes, so that it has a hash."""

    def __hash__(self) -> int:  # type: ignore[override]
        return self._hash

    def __or__(self, other: Mapping[str, Value]) -> Table[Value]:  # type: ignore[override]
        return Table({**self, **other})

    @cached_property
    def _hash(self) -> int:
        return hash(frozenset(self.items()))


class Host(NamedTuple):
    """A machine, with what the collection has noted on its disk."""

    name: str
    up: bool = True
    release: str = OLD
    cluster: str = ""
    isolated: bool = False  # by the firewall
    exchanged: bool = False  # its hardware is new
    starting: bool = False  # Kubernetes runs, and the database does not yet
    join_failed: bool = False  # so it has no copy of the master key, and DSM never starts on it
    joined_at: str = ""  # if a run has joined it to its cluster
    left_token: bool = False  # the run that joined it has not deleted the join token
    noted_isolated: bool = False
    opened: str = ""  # REDIRECTING, then OPENED
    marker: Table[Any] | None = None  # of a cluster that the collection has created
    journal: Table[Any] | None = None  # of the last restore
    note: Table[Any] = Table()  # whether a person chose that backup, and whether it was proved
    staged: Table[Any] | None = None  # about the backup that was copied there
    limits: Table[Any] | None = None  # what commands have said about data loss
    staged_backup: Backup | None = None
    destination: str = "A"  # the site of the delivery host in its config.yaml
    inherited: bool = False  # it has joined a cluster since that file was applied
    kept: Writes = frozenset()  # in the copies that were put aside before its wipes and restores
    recovery_config: tuple[int, str] | None = None  # the edition and the virtual address of its file for a recovery

    @property
    def machine(self) -> str:
        return f"SN-{self.name}, new" if self.exchanged else f"SN-{self.name}"

    @property
    def seal_target(self) -> SealTarget:
        return SealTarget(self.machine, self.release)


class Cluster(NamedTuple):
    """``copies``: the sealed copies of master keys in its database, each for a machine, a release and a key."""

    members: frozenset[str]
    guests: frozenset[str] = NONE
    data: Writes = frozenset()
    key: int = 1
    copies: Copies = frozenset()
    release: str = OLD
    upgraded_at: int = 0
    generation: int = 0  # that it got when it became production
    labels: Table[int] = Table()  # the generation that Kubernetes has for each node
    purpose: str = ""
    restored: str = ""  # the content of the backup that opened here
    spoiled: bool = False  # the master key of a backup did not open here
    proved: bool = False
    written: Writes = frozenset()  # the part of its data that clients have written here
    as_of: int = 0  # when its backup was taken
    given_up: bool = False  # a person has said so
    delivers: bool = False
    destination: str = "A"  # the site of the delivery host that DSM uses
    configured_for: str = ""  # what people have last asked configure_backup for
    api_key: int = 1  # that its app logs in with, 0 if it has no app
    strange: bool = False  # somebody else's, without production's data
    named: tuple[tuple[str, int], ...] = ()  # copies of its keyspace by data centre
    empty: frozenset[str] = NONE  # members without any of its rows
    stale: frozenset[str] = NONE  # members that fetched their rows from a node that had missed some

    def at(self, place: str) -> frozenset[str]:
        return frozenset(name for name in self.members if PLACE[name] == place)

    def filled_from(self, backup: Backup, host: Host) -> Cluster:
        """Return it with the data of a backup, whose master key has opened on a host."""
        copies = backup.copies | {(host.seal_target, backup.key)}
        return self._replace(
            data=backup.data,
            key=backup.key,
            copies=copies,
            api_key=backup.api_key,
            restored=backup.content,
            as_of=backup.taken,
            spoiled=False,
        )

    def naming(self, place: str, count: int) -> Cluster:
        return self._replace(named=tuple(sorted((dict(self.named) | {place: count}).items())))


class Backup(NamedTuple):
    """A delivery, and from ``number`` on what a store has added to it."""

    content: str
    cluster: str
    release: str
    taken: int
    data: Writes
    key: int
    copies: Copies
    api_key: int
    damaged: bool = False
    number: int = 0
    name: str = ""
    manifest: str = ""  # as JSON
    verdict: str = "unverified"
    pinned: str = ""  # why

    def opens_on(self, host: Host) -> bool:
        return not self.damaged and self.release == host.release and (host.seal_target, self.key) in self.copies


class Store(NamedTuple):
    """``disk``: what is missing here while the disk of the store is not mounted."""

    backups: tuple[Backup, ...] = ()
    log: Log = Log()
    up: bool = True
    pruned: frozenset[str] = NONE  # contents
    disk: Store | None = None
    full: bool = False
    read_only: bool = False
    log_is_damaged: bool = False

    @property
    def takes(self) -> bool:
        """Whether anything can be written."""
        return self.up and not self.full and not self.read_only and not self.log_is_damaged


class Groups(NamedTuple):
    """The inventory groups of DSM nodes. Only advice reads them, and only its follower changes them."""

    nodes: tuple[str, ...] = PRODUCTION
    dr_nodes: tuple[str, ...] = ("d1", "d2")
    spare_nodes: tuple[str, ...] = ("s1",)
    home_nodes: tuple[str, ...] = ()


class World(NamedTuple):
    """Everything that is true."""

    hosts: Table[Host]
    clusters: Table[Cluster]
    stores: Table[Store]  # the store, and a copy of it if there is one
    service: frozenset[str]  # hosts that the service name or its load balancer leads to
    inventory: Table[str]  # name -> host
    groups: Groups = Groups()
    traits: frozenset[str] = NONE
    failing: frozenset[str] = NONE
    landing: tuple[Backup, ...] = ()  # deliveries that wait on the delivery host
    landing_up: bool = True
    held_up: tuple[Backup, ...] = ()  # deliveries that the store cannot read for now, as in an archive tier
    sources: frozenset[str] = frozenset("A")  # the sites whose delivery hosts the store reads
    unread: tuple[Backup, ...] = ()  # deliveries at another one
    store_site: str = "B"
    made: int = 0  # number of backups so far
    cut: frozenset[str] = NONE  # who cannot reach the site of the first production
    written: int = 0  # number of writes so far
    now: int = EPOCH  # time only passes where the order matters: at joins, backups and rotations
    rotated_at: str = ""  # the last rotation of the master key, as people noted it
    api_key: int = 1  # that the inventory has
    given_up: Writes = frozenset()  # what production lacked when it was accepted
    forgets: bool = False  # whether this DSM deletes the key copy of a node that leaves
    unset: frozenset[str] = NONE  # vendor commands and files that are missing
    tells: bool = True  # whether an empty host can tell its DSM release
    habit: frozenset[str] | None = None  # what was accepted once and stays in a job template, None if nothing does
    replication: str = ADAPTS
    derives_config: bool = False  # config.yaml has a virtual address, and people have set recovery_address
    config_edition: int = 1  # of the config.yaml that the members have

    @property
    def time(self) -> str:
        return format_utc_time(self.now)

    @property
    def target_data_loss(self) -> int:
        return 120 if STRICT in self.traits else 3 * DAY

    @property
    def listed(self) -> Groups:
        """The groups without the hosts that have been deleted from the inventory."""
        return Groups(*(tuple(filter(self.inventory.__contains__, group)) for group in self.groups))

    def later(self) -> World:
        return self._replace(now=self.now + 60)

    def with_hosts(self, *hosts: Host) -> World:
        return self._replace(hosts=self.hosts | {one.name: one for one in hosts})

    def with_cluster(self, name: str, cluster: Cluster) -> World:
        return self._replace(clusters=self.clusters | {name: cluster})

    def with_store(self, name: str, store: Store) -> World:
        return self._replace(stores=self.stores | {name: store})

    def reading(self, sources: frozenset[str]) -> World:
        """Return the world in which the store reads the delivery hosts of these sites."""
        found = tuple(one for one in self.unread if self.clusters[one.cluster].destination in sources)
        unread = tuple(one for one in self.unread if one not in found)
        return self._replace(sources=sources, landing=(*self.landing, *found), unread=unread)

    def started(self) -> World:
        """Return the world some minutes later, when DSM has started everywhere."""
        starting = [one._replace(starting=False) for one in self.hosts.values() if one.starting]
        return self.with_hosts(*starting) if starting else self

    def living(self, cluster: str) -> frozenset[str]:
        """Members of a cluster that are up."""
        members = (self.hosts[name] for name in self.clusters[cluster].members)
        return frozenset(one.name for one in members if one.up and one.cluster == cluster)

    def running(self, cluster: str) -> frozenset[str]:
        """Living members whose database has started."""
        return frozenset(name for name in self.living(cluster) if not self.hosts[name].starting)

    def has_majority(self, cluster: str) -> bool:
        """Whether most members are up, so that Kubernetes responds."""
        return cluster in self.clusters and 2 * len(self.living(cluster)) > len(self.clusters[cluster].members)

    def works(self, cluster: str) -> bool:
        """Whether DSM runs on most members, and has opened its master key."""
        one = self.clusters.get(cluster)
        return one is not None and not one.spoiled and 2 * len(self.running(cluster)) > len(one.members)

    def answers(self, name: str) -> bool:
        """Whether DSM on a host handles the requests that reach it."""
        cluster = self.hosts[name].cluster
        return self.works(cluster) and name in self.running(cluster)

    def has_ready_pod(self, name: str) -> bool:
        """Whether the host's own DSM pod is ready. That of a permanent member needs copies in its data centre."""
        host, one = self.hosts[name], self.clusters[self.hosts[name].cluster]
        has_local_copies = name in one.guests or bool(dict(one.named).get(PLACE[name]))
        is_broken = host.join_failed or POD_FAILS[name] in self.failing
        return self.answers(name) and has_local_copies and not is_broken

    def has_copies(self, cluster: str) -> bool:
        """Whether more than half of the copies that the keyspace names are on living members."""
        one, living = self.clusters[cluster], self.living(cluster)
        found = sum(min(count, len(one.at(place) & living - one.empty)) for place, count in one.named)
        return 2 * found > sum(count for _place, count in one.named)

    def serving(self) -> str:
        """The host that handles the requests of clients, or ""."""
        return next((name for name in sorted(self.service) if not self.hosts[name].isolated and self.answers(name)), "")

    def used(self) -> str:
        """The working cluster that clients reach through the service name, or ""."""
        host = self.serving()
        return self.hosts[host].cluster if host else ""


def beginning() -> World:
    """The first day: three nodes serve clients, three empty hosts are out of region, and the store is new."""
    hosts = Table({name: Host(name, cluster="c1") for name in PRODUCTION}) | {name: Host(name) for name in STANDBY}
    copies = frozenset((hosts[name].seal_target, 1) for name in PRODUCTION)
    cluster = Cluster(frozenset(PRODUCTION), copies=copies, delivers=True).naming("A", 3)
    return World(hosts, Table(c1=cluster), Table(store=Store()), cluster.members, Table({name: name for name in hosts}))


def delivered(world: World, cluster: str) -> World:
    """Return the world after a cluster has delivered a backup into its own directory at its destination."""
    world, one, made = world.later(), world.clusters[cluster], world.made + 1
    backup = Backup(f"b{made}", cluster, one.release, world.now, one.data, one.key, one.copies, one.api_key)
    return world._replace(unread=(*world.unread, backup), made=made).reading(world.sources)
