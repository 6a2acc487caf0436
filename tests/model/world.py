# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The truth about a site: what steps and events do to it, and how much of it a run can observe.

Data are the numbers of the writes that clients made. A backup opens on a host if the host has the machine and the DSM
release that a copy of the master key in it was sealed for.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan import copies as database
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan import site as seen
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.backups import numbered
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.rules import lacking
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import NONE, RECOVERY, Seat
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.steps import Step

PRODUCTION, STANDBY = ("a1", "a2", "a3"), ("d1", "d2", "s1")
#: The data centre of each host
PLACE = dict.fromkeys(PRODUCTION, "A") | dict.fromkeys(STANDBY, "B")
#: What the commands of DSM do about the number of copies that a keyspace names
ADAPTS, LEAVES, FAILS = "adapts", "leaves", "fails"
OLD, NEXT = "5.4", "5.5"
#: More writes and backups make no new stories.
MOST_WRITES, MOST_BACKUPS = 5, 8
Writes = frozenset[int]
Copies = frozenset[tuple[Seat, int]]


class Host(NamedTuple):
    """``mark``: the generation that is noted on its disk. ``exchanged``: whether its hardware is new."""

    name: str
    up: bool = True
    release: str = OLD
    cluster: str = ""
    isolated: bool = False
    mark: int = 0
    exchanged: bool = False

    @property
    def machine(self) -> str:
        return f"{self.name}, new" if self.exchanged else self.name

    @property
    def seat(self) -> Seat:
        return Seat(self.machine, self.release)


class Cluster(NamedTuple):
    """``copies``: the sealed copies of master keys in its database, each for a seat and a key."""

    members: frozenset[str]
    guests: frozenset[str] = NONE
    data: Writes = frozenset()
    key: int = 1
    era: int = 0
    copies: Copies = frozenset()
    release: str = OLD
    generation: int = 0
    purpose: str = ""
    restored: str = ""
    replaces: int = 0
    proved: bool = False
    delivers: bool = False
    strange: bool = False  # somebody else's, without production's data
    named: tuple[tuple[str, int], ...] = ()  # copies of its keyspace by data centre
    empty: frozenset[str] = NONE  # members without any of its rows
    stale: frozenset[str] = NONE  # members that fetched their rows from a node that had missed some

    def at(self, place: str) -> frozenset[str]:
        return frozenset(name for name in self.members if PLACE[name] == place)

    def naming(self, place: str, count: int) -> Cluster:
        return self._replace(named=tuple(sorted((dict(self.named) | {place: count}).items())))


class Backup(NamedTuple):
    """``label``: what the store knows of it."""

    label: seen.Backup
    data: Writes
    key: int
    copies: Copies
    damaged: bool = False

    def opens_on(self, host: Host) -> bool:
        return not self.damaged and self.label.release == host.release and (host.seat, self.key) in self.copies


class Store(NamedTuple):
    """``disk``: what is missing here while the disk of the store is not mounted."""

    backups: tuple[Backup, ...] = ()
    accepted: tuple[seen.Accepted, ...] = ()
    up: bool = True
    pruned: frozenset[str] = NONE
    disk: Store | None = None
    full: bool = False


class World(NamedTuple):
    """Everything that is true."""

    hosts: dict[str, Host]
    clusters: dict[str, Cluster]
    stores: dict[str, Store]  # the store, and a copy of it if there is one
    service: frozenset[str]  # hosts that the service name leads to
    inventory: dict[str, str]  # name -> host
    landing: tuple[Backup, ...] = ()  # deliveries that wait on the delivery host
    landing_up: bool = True
    made: int = 0  # number of backups so far
    cut: frozenset[str] = NONE  # who cannot reach the site of the first production
    written: int = 0  # number of writes so far
    rotated: frozenset[tuple[int, Seat]] = frozenset()  # who was a member at each rotation that people noted
    given_up: Writes = frozenset()  # what production lacked when it was accepted
    forgets: bool = False  # whether this DSM deletes the key copy of a node that leaves
    unset: frozenset[str] = NONE  # vendor commands and files that are missing
    tells: bool = True  # whether an empty host can tell its DSM release
    habit: frozenset[str] | None = None  # what was accepted once and stays in a job template, None if nothing does
    replication: str = ADAPTS

    def key(self) -> tuple[object, ...]:
        """Return a value that is equal for equal worlds."""
        tables = (self.hosts, self.clusters, self.stores, self.inventory)
        # Everything after the tables, but for the counters.
        rest = self._replace(made=0, written=0)[5:]
        return (*(tuple(one.items()) for one in tables), self.service, *rest)

    def living(self, cluster: str) -> frozenset[str]:
        """Members of a cluster that are up."""
        members = self.clusters[cluster].members
        return frozenset(one.name for one in self.hosts.values() if one.up and one.cluster == cluster) & members

    def works(self, cluster: str) -> bool:
        """Whether a cluster has a majority."""
        return cluster in self.clusters and 2 * len(self.living(cluster)) > len(self.clusters[cluster].members)

    def has_copies(self, cluster: str) -> bool:
        """Whether more than half of the copies that the keyspace names are on living members."""
        one, living = self.clusters[cluster], self.living(cluster)
        found = sum(min(count, len(one.at(place) & living - one.empty)) for place, count in one.named)
        return 2 * found > sum(count for _place, count in one.named)

    def used(self) -> str:
        """The working cluster that clients reach through the service name, or ""."""
        for name in sorted(self.service):
            one = self.hosts[name]
            if one.up and not one.isolated and self.works(one.cluster) and name in self.clusters[one.cluster].members:
                return one.cluster
        return ""


def beginning() -> World:
    """The first day: three nodes serve clients, three empty hosts are out of region, and the store is new."""
    hosts = {name: Host(name, cluster="c1") for name in PRODUCTION} | {name: Host(name) for name in STANDBY}
    copies = frozenset((hosts[name].seat, 1) for name in PRODUCTION)
    cluster = Cluster(frozenset(PRODUCTION), copies=copies, delivers=True).naming("A", 3)
    return World(hosts, {"c1": cluster}, {"store": Store()}, cluster.members, {name: name for name in hosts})


# -- what a run observes ----------------------------------------------------------------------------------------------


def observe(world: World, store: str = "store") -> seen.Site:
    """Return what responds to the controller, which uses this store."""
    blind = "controller" in world.cut
    asked = {name: world.hosts[host] for name, host in world.inventory.items()}
    nodes = {
        name: seen.Node(
            one.name,
            one.machine,
            one.release if world.tells or one.cluster else "",
            one.cluster,
            one.isolated,
            PLACE[one.name],
        )
        for name, one in asked.items()
        if one.up and not (blind and one.name in PRODUCTION)
    }
    there = world.stores.get(store)
    there = there if there and there.up else None
    known = {one.name for one in asked.values()}.union(*(one.members for one in (there.accepted if there else ())))
    unheard = PRODUCTION if world.cut == {"controller", "store"} else ()
    heard = (one.name for one in world.hosts.values() if one.up and one.cluster and one.name not in unheard)
    return seen.Site(
        nodes,
        {name: _described(world, name, nodes) for name in {one.cluster for one in nodes.values()} if name},
        _read(there) if there else None,
        world.service,
        False,
        known.intersection(heard),
        tuple(one.label for one in world.landing) if world.landing_up else None,
        frozenset(asked.keys() - nodes.keys()),
        world.unset,
    )


def _read(store: Store) -> seen.Store:
    backups = tuple(one.label._replace(expired=not one.label.last) for one in store.backups)
    return seen.Store(backups, store.accepted, store.pruned, "its disk is full" if store.full else "")


def _described(world: World, name: str, nodes: dict[str, seen.Node]) -> seen.Cluster:
    """A cluster as its nodes describe it. Without a majority nobody can list its members."""
    one, works = world.clusters[name], world.works(name)
    here = frozenset(node.name for node in nodes.values() if node.cluster == name)
    keyspace = database.Keyspace("keys", dict(one.named), one.members - one.empty)
    return seen.Cluster(
        name,
        one.members if works else here & one.members,
        world.living(name),
        seen.SERVING if works else seen.NO_MAJORITY,
        works,
        one.release,
        one.era,
        one.generation if works else max(world.hosts[host].mark for host in here),
        one.guests,
        one.purpose,
        one.restored,
        one.replaces,
        one.proved,
        one.delivers,
        copies=database.Copies({host: PLACE[host] for host in one.members}, (keyspace,)) if works else None,
    )


# -- what steps do ----------------------------------------------------------------------------------------------------


def act(world: World, step: Step, store: str = "store") -> World | None:
    """Return the world after a step, or None if the step fails and changes nothing."""
    there = world.stores.get(store)
    there = there if there and there.up else None
    what = str(step.what)
    if lacking(step, world.unset):
        return None
    if step.do in ("adopt", "remove", "back_up", "enrol", "repair", "salvage"):
        return _in_cluster(world, step, store, there) if what in world.clusters else None
    if step.do in ("ship", "verify", "prune"):
        return _in_store(world, step, store, there) if there and not there.full else None
    name = step.on if step.do == "replicate" else world.inventory.get(step.on, "")
    host = world.hosts.get(name)
    if not host or not host.up or ("controller" in world.cut and name in PRODUCTION):
        return None
    here = world.clusters.get(host.cluster)
    if step.do == "configure":
        return world._replace(unset=world.unset - {f"config.yaml on {step.on}"})
    if step.do in ("visit", "join") and not here:
        return _join(world, host, what, step.do == "visit")
    if step.do == "isolate" and not here:
        return _host(world, host._replace(isolated=True))
    if step.do == "connect":
        return _host(world, host._replace(isolated=False))
    if step.do == "create" and host.isolated and not here:
        new = f"c{len(world.clusters) + 1}"
        made = Cluster(frozenset({name}), release=host.release, purpose=what).naming(PLACE[name], 1)
        return _host(_cluster(world, new, made), host._replace(cluster=new))
    return _on_cluster(world, step, store, there, host, here) if here else None


def _on_cluster(world: World, step: Step, store: str, there: Store | None, host: Host, here: Cluster) -> World | None:
    """A step on a host that has a cluster."""
    if step.do == "restore" and host.isolated and there and not here.restored:
        return _restore(world, store, there, host, here, int(step.what))
    if step.do == "prove" and here.restored:
        told = _labelled(world, store, here.restored, "opened", host.seat)
        return _cluster(told, host.cluster, here._replace(proved=True))
    if step.do == "reset" and host.cluster == step.what:
        return _host(world, host._replace(cluster="", mark=0))
    if step.do == "accept":
        return _accept(world, store, there, host.cluster, int(step.what))
    if step.do == "redirect" and world.works(host.cluster):
        return world._replace(service=frozenset(str(step.what).split(",")))
    if step.do == "probe" and world.used() == host.cluster:
        return world
    if step.do == "lower" and world.works(host.cluster):
        return _cluster(world, host.cluster, here.naming(str(step.what), step.copies))
    if step.do == "replicate" and world.works(host.cluster):
        fetched = here._replace(empty=here.empty - {host.name}, stale=here.stale | {host.name})
        return _cluster(world, host.cluster, fetched.naming(str(step.what), step.copies))
    if step.do == "deliver" and world.works(host.cluster):
        return _cluster(world, host.cluster, here._replace(delivers=True))
    return None


def _in_cluster(world: World, step: Step, store: str, there: Store | None) -> World | None:
    """A step that a member carries out, or that is about the cluster as a whole."""
    name = str(step.what)
    one = world.clusters[name]
    if step.do == "back_up":
        return back_up(world, name)
    if step.do == "enrol":
        if not there or there.full:
            return None
        generation = one.generation or 1
        world = _marked(_cluster(world, name, one._replace(generation=generation)), name, generation)
        return _noted(world, store, there, name)
    if not world.works(name):
        return None
    if step.do == "adopt":
        return _cluster(world, name, one._replace(guests=one.guests - {step.on}))
    if step.do == "salvage":
        return _salvage(world, name, store, there) if there and not there.full else None
    if step.do == "repair":
        return _cluster(world, name, one._replace(stale=NONE)) if world.living(name) == one.members else None
    place = PLACE[step.on]
    counted = step.on in world.living(name) - one.guests and len(one.at(place)) <= dict(one.named).get(place, 0)
    if world.replication == FAILS and counted:
        return world
    gone = {world.hosts[step.on].machine} if world.forgets else set[str]()
    left = one._replace(
        members=one.members - {step.on},
        guests=one.guests - {step.on},
        copies=frozenset(copy for copy in one.copies if copy[0].machine not in gone),
        empty=one.empty - {step.on},
        stale=one.stale - {step.on},
    )
    if world.replication == ADAPTS:
        left = left.naming(place, len(left.at(place)))
    return _cluster(world, name, left)._replace(service=world.service - {step.on})


def _salvage(world: World, cluster: str, name: str, store: Store) -> World | None:
    """A backup is taken, shipped, verified and pinned."""
    taken = back_up(world, cluster)
    if not taken:
        return None
    *others, last = taken.landing
    last = last._replace(label=last.label._replace(whole=True, last=True))
    return ship(taken._replace(landing=(*others, last)), name, store, "")


def _in_store(world: World, step: Step, name: str, there: Store | None) -> World | None:
    if not there or (step.do == "ship" and not world.landing_up):
        return None
    if step.do == "ship":
        return ship(world, name, there, str(step.what))
    if step.do == "verify":
        read = tuple(
            one._replace(label=one.label._replace(whole=not one.damaged)) if one.label.number == step.what else one
            for one in there.backups
        )
        return _store(world, name, there._replace(backups=read))
    kept = tuple(one for one in there.backups if one.label.number != step.what)
    gone = {one.label.content for one in there.backups if one not in kept}
    return _store(world, name, there._replace(backups=kept, pruned=there.pruned | gone))


def ended(world: World, step: Step) -> bool:
    """Whether a step came to its end: DSM waits after a join until every member responds."""
    return step.do != "visit" or world.living(str(step.what)) == world.clusters[str(step.what)].members


def _host(world: World, host: Host) -> World:
    return world._replace(hosts={**world.hosts, host.name: host})


def _cluster(world: World, name: str, cluster: Cluster) -> World:
    return world._replace(clusters={**world.clusters, name: cluster})


def _store(world: World, name: str, store: Store) -> World:
    return world._replace(stores={**world.stores, name: store})


def _restore(world: World, name: str, store: Store, host: Host, here: Cluster, number: int) -> World | None:
    """If the master key does not open, the store notes it: the next plan takes another backup."""
    backup = next((one for one in store.backups if one.label.number == number), None)
    if backup is None:
        return None
    if not backup.opens_on(host):
        return _labelled(world, name, backup.label.content, "failed", host.seat)
    filled = here._replace(
        data=backup.data,
        key=backup.key,
        era=backup.label.era,
        copies=backup.copies | {(host.seat, backup.key)},
        restored=backup.label.content,
        replaces=max((one.generation for one in store.accepted), default=0),
    )
    return _cluster(world, host.cluster, filled)


def _labelled(world: World, store: str, content: str, result: str, seat: Seat) -> World:
    """Note in the store whether a backup opened."""
    there = world.stores.get(store)
    if not there or not there.up:
        return world
    backups = tuple(
        one._replace(label=one.label._replace(**{result: getattr(one.label, result) | {seat}}))
        if one.label.content == content
        else one
        for one in there.backups
    )
    return _store(world, store, there._replace(backups=backups))


def _join(world: World, host: Host, cluster: str, guest: bool) -> World | None:
    """A node joins a cluster of its own release that works."""
    there = world.clusters.get(cluster)
    if there is None or not world.works(cluster) or there.release != host.release:
        return None
    if host.isolated != (there.purpose == RECOVERY and not there.generation):
        return None
    new = {host.name}
    grown = there._replace(
        members=there.members | new,
        guests=there.guests | new if guest else there.guests,
        copies=there.copies | {(host.seat, there.key)},
    )
    if world.replication == ADAPTS:
        grown = grown.naming(PLACE[host.name], len(grown.at(PLACE[host.name])))
    elif not dict(grown.named).get(PLACE[host.name]):
        grown = grown._replace(empty=grown.empty | new)
    return _host(_cluster(world, cluster, grown), host._replace(cluster=cluster, mark=there.generation))


def back_up(world: World, cluster: str) -> World | None:
    """The cluster delivers a backup into its own directory."""
    if not world.works(cluster) or not world.landing_up:
        return None
    one, made = world.clusters[cluster], world.made + 1
    seats = frozenset(
        host.seat for host in world.hosts.values() if host.name in one.members and host.cluster == cluster
    )
    label = seen.Backup(0, cluster, one.release, sealed=seats, content=f"b{made}", era=one.era)
    return world._replace(landing=(*world.landing, Backup(label, one.data, one.key, one.copies)), made=made)


def ship(world: World, name: str, store: Store, label: str) -> World:
    """The store takes all deliveries. ``label``: what it records as their cluster, by default that of the directory."""
    delivered = {one.label.content: one for one in world.landing}
    labels = tuple(one.label._replace(cluster=label or one.label.cluster) for one in world.landing)
    labels = numbered(tuple(one.label for one in store.backups), labels, store.pruned)
    # The event log tells who left after a rotation, and has the new key.
    there = {one.era: {seat for era, seat in world.rotated if era == one.era} for one in labels}
    labels = tuple(one._replace(copies=one.copies | there[one.era]) for one in labels)
    new = tuple(delivered[one.content]._replace(label=one) for one in labels)
    return _store(world, name, store._replace(backups=store.backups + new))._replace(landing=())


def _accept(world: World, name: str, store: Store | None, cluster: str, generation: int) -> World:
    """The number is noted in the cluster, on its living nodes and, if the store responds, in its event log."""
    there = world.clusters[cluster]
    given_up = frozenset(range(1, world.written + 1)) - there.data
    world = _marked(_cluster(world, cluster, there._replace(generation=generation)), cluster, generation)
    world = world._replace(given_up=given_up)
    return _noted(world, name, store, cluster) if store and not store.full else world


def _marked(world: World, cluster: str, generation: int) -> World:
    living = world.living(cluster)
    hosts = {name: one._replace(mark=generation) if name in living else one for name, one in world.hosts.items()}
    return world._replace(hosts=hosts)


def _noted(world: World, name: str, store: Store, cluster: str) -> World:
    one = world.clusters[cluster]
    others = tuple(other for other in store.accepted if other.cluster != cluster)
    now = seen.Accepted(one.generation, cluster, one.members - one.guests)
    return _store(world, name, store._replace(accepted=(*others, now)))


# -- what happens -----------------------------------------------------------------------------------------------------

Event = Callable[[World], "World | None"]


def _power(up: bool, *names: str) -> Event:
    def change(world: World) -> World | None:
        hosts = {name: one._replace(up=up) if name in names else one for name, one in world.hosts.items()}
        return world._replace(hosts=hosts)

    return change


def _burns(*names: str) -> Event:
    """New hardware comes in place of the old, switched off for now."""

    def change(world: World) -> World | None:
        if any(world.hosts[name].exchanged for name in names):
            return None
        return world._replace(hosts=world.hosts | {name: Host(name, up=False, exchanged=True) for name in names})

    return change


def _write(world: World) -> World | None:
    used = world.used()
    if not used or world.written >= MOST_WRITES:
        return None
    new, one = world.written + 1, world.clusters[used]
    return _cluster(world, used, one._replace(data=one.data | {new}))._replace(written=new)


def _scheduled(name: str) -> Event:
    def change(world: World) -> World | None:
        host = world.hosts[name]
        number = len(world.landing) + sum(len(one.backups) for one in world.stores.values())
        if not host.up or not host.cluster or not world.clusters[host.cluster].delivers or number >= MOST_BACKUPS:
            return None
        return back_up(world, host.cluster)

    return change


def _cut(who: str) -> Event:
    return lambda world: world._replace(cut=world.cut ^ {who})


def _led(name: str) -> Event:
    """People lead clients to a host by hand, and lift its isolation. They look first whether its cluster works."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        if not host.up or not world.works(host.cluster) or name not in world.clusters[host.cluster].members:
            return None
        one = world.clusters[host.cluster]
        if one.strange or (one.purpose and not one.generation and not one.proved):
            return None
        return _host(world, host._replace(isolated=False))._replace(service=frozenset({name}))

    return change


def _upgrade_production(world: World) -> World | None:
    """The cluster that clients use gets the next release, and seals the key of its members again."""
    used = world.used()
    if not used or world.clusters[used].release == NEXT or world.living(used) != world.clusters[used].members:
        return None
    one = world.clusters[used]
    new = {name: world.hosts[name]._replace(release=NEXT) for name in one.members}
    seats = {(host.seat, one.key) for host in new.values()}
    upgraded = one._replace(release=NEXT, copies=one.copies | seats)
    return _cluster(world, used, upgraded)._replace(hosts=world.hosts | new)


def _upgrade_host(name: str) -> Event:
    def change(world: World) -> World | None:
        host = world.hosts[name]
        return _host(world, host._replace(release=NEXT)) if not host.cluster else None

    return change


def _strange(name: str) -> Event:
    """Somebody else uses a host, and writes there."""

    def change(world: World) -> World | None:
        host, new = world.hosts[name], f"c{len(world.clusters) + 1}"
        if not host.up or host.cluster or name in world.service or world.written >= MOST_WRITES:
            return None
        made = Cluster(frozenset({name}), data=frozenset({world.written + 1}), release=host.release, strange=True)
        return _host(_cluster(world, new, made), host._replace(cluster=new))._replace(written=world.written + 1)

    return change


def _rotate(world: World) -> World | None:
    """The master key is rotated, and people note it."""
    used = world.used()
    if not used or world.clusters[used].key > 2:
        return None
    one = world.clusters[used]
    key = 1 + max(cluster.key for cluster in world.clusters.values())
    seats = {(host.seat, key) for host in world.hosts.values() if host.name in one.members and host.cluster == used}
    rotated = world.rotated | {(key, seat) for seat, _key in seats}
    return _cluster(world, used, one._replace(key=key, era=key, copies=one.copies | seats))._replace(rotated=rotated)


def _exchange(name: str) -> Event:
    """People exchange machines that are broken or unused."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        if host.exchanged or (host.up and host.cluster):
            return None
        return _host(world, Host(name, release=host.release, exchanged=True))

    return change


def _inventory(**entries: str) -> Event:
    """Some names in the inventory change their host; "" removes them."""

    def change(world: World) -> World | None:
        return world._replace(inventory={name: host for name, host in (world.inventory | entries).items() if host})

    return change


def _copy_store(world: World) -> World | None:
    """A second store follows the first one, or somebody keeps a copy of its disk."""
    return _store(world, "copy", world.stores["store"]) if world.stores["store"].up else None


def _store_is(**changes: bool) -> Event:
    return lambda world: _store(world, "store", world.stores["store"]._replace(**changes))


def _unmounted(world: World) -> World | None:
    """The disk of the store is missing, and an empty directory is in its place."""
    store = world.stores["store"]
    return _store(world, "store", Store(up=store.up, disk=store)) if store.backups else None


def _mounted(world: World) -> World | None:
    store = world.stores["store"]
    return _store(world, "store", store.disk._replace(up=store.up)) if store.disk else None


def _damaged(world: World) -> World | None:
    """The newest backup in the store becomes unreadable. Its verdict is old, so it does not count any more."""
    store = world.stores["store"]
    if not store.backups or store.backups[-1].damaged:
        return None
    last = store.backups[-1]
    damaged = last._replace(damaged=True, label=last.label._replace(whole=None))
    return _store(world, "store", store._replace(backups=(*store.backups[:-1], damaged)))


def _again(world: World) -> World | None:
    """The oldest backup appears on the delivery host once more, for example from its own backup."""
    stored = world.stores["store"].backups
    if not stored or world.landing or not world.landing_up:
        return None
    return world._replace(landing=(stored[0]._replace(label=stored[0].label._replace(number=0, whole=None)),))


def _named_by_hand(world: World) -> World | None:
    """People name a copy for each member in the keyspace, and forget that the nodes have to fetch the data."""
    one = world.clusters.get(world.used())
    return one and _cluster(world, world.used(), one.naming("A", len(one.at("A"))).naming("B", len(one.at("B"))))


def _lost(what: str) -> Event:
    return lambda world: world._replace(unset=world.unset | {what})


ALL = {name: name for name in (*PRODUCTION, *STANDBY)}
EVENTS: dict[str, Event] = {
    "write": _write,
    **{f"backup of {name}": _scheduled(name) for name in ("a1", "d1", "d2")},
    "power lost at A": _power(False, *PRODUCTION),
    "power back at A": _power(True, *PRODUCTION),
    "power lost at B": _power(False, *STANDBY),
    "power back at B": _power(True, *STANDBY),
    "A burns": _burns(*PRODUCTION),
    **{f"{name} burns": _burns(name) for name in ("d1", "d2")},
    "old backup delivered again": _again,
    **{f"{name} dies": _power(False, name) for name in ("a3", "d1", "d2", "s1")},
    **{f"{name} returns": _power(True, name) for name in ("a3", "d1", "d2", "s1")},
    **{f"new machine for {name}": _exchange(name) for name in ("a3", "d1")},
    "controller cut off from A": _cut("controller"),
    "store cut off from A": _cut("store"),
    **{f"clients led to {name}": _led(name) for name in ("a1", "d1", "d2", "s1")},
    "production upgraded": _upgrade_production,
    **{f"upgrade {name}": _upgrade_host(name) for name in ("d1", "d2", "s1")},
    "key rotated": _rotate,
    "somebody uses d2": _strange("d2"),
    "inventory without A": _inventory(a1="", a2="", a3=""),
    "inventory without d1 and s1": _inventory(d1="", s1=""),
    "inventory complete": _inventory(**ALL),
    "d2 has the address of a3": _inventory(d2="a3"),
    "store copied": _copy_store,
    "store dies": _store_is(up=False),
    "store returns": _store_is(up=True),
    "store full": _store_is(full=True),
    "store has room": _store_is(full=False),
    "store not mounted": _unmounted,
    "store mounted": _mounted,
    "newest backup damaged": _damaged,
    "delivery host dies": lambda world: world._replace(landing_up=False),
    "delivery host returns": lambda world: world._replace(landing_up=True),
    # A release of DSM does that always or never.
    "this DSM deletes the copy of who leaves": lambda world: None if world.made else world._replace(forgets=True),
    "this DSM leaves replication as it is": lambda world: None if world.made else world._replace(replication=LEAVES),
    "this DSM removes no node with a copy": lambda world: None if world.made else world._replace(replication=FAILS),
    "copies named by hand": _named_by_hand,
    "no command to change replication": _lost("dsm_replication_steps"),
    "no command to redirect clients": _lost("dsm_open_service_steps"),
    "d1 has no config.yaml": _lost("config.yaml on d1"),
    "empty hosts tell no release": lambda world: world._replace(tells=False),
    "the job template keeps what is accepted": lambda world: world._replace(habit=world.habit or NONE),
}


def happen(world: World, event: str) -> World | None:
    """Return the world after an event, or None if it cannot happen now or changes nothing."""
    after = EVENTS[event](world)
    return None if after is None or after == world else after
