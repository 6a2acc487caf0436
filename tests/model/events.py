# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to a site besides the runs of the collection: its traits, failures, and what people do by hand."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from model.log import Log
from model.world import (
    ADMITTED,
    BALANCER,
    DAY,
    FAILS,
    JOIN_FAILS_LATE,
    JOIN_UNRECORDED,
    LEAVES,
    NEIGHBOUR,
    NEXT,
    NO_BALANCER,
    PLACE,
    POD_FAILS,
    PRODUCTION,
    REDIRECT_FAILS,
    RESTORE_FAILS,
    SELF_SIGNED,
    SLOW,
    STANDBY,
    START_OUTLASTS,
    STRICT,
    WALLED,
    WORDLESS,
    Cluster,
    Groups,
    Host,
    Store,
    Table,
    World,
    delivered,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.backup_config_rules import (
    has_to_be_applied,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NONE
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import config_selection

#: More writes and backups make no new stories.
MOST_WRITES, MOST_BACKUPS = 5, 8
Event = Callable[[World], "World | None"]


def _power(up: bool, *names: str) -> Event:
    def change(world: World) -> World | None:
        slowly = up and SLOW in world.traits
        hosts = (world.hosts[name] for name in names if world.hosts[name].up != up)
        return world.with_hosts(*(one._replace(up=up, starting=slowly and bool(one.cluster)) for one in hosts))

    return change


def _restarts(name: str) -> Event:
    """The database of a host restarts, and takes its time."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        return world.with_hosts(host._replace(starting=True)) if host.up and host.cluster else None

    return change


def _burns(*names: str) -> Event:
    """New hardware comes in place of the old, switched off for now."""

    def change(world: World) -> World | None:
        if any(world.hosts[name].exchanged for name in names):
            return None
        return world.with_hosts(*(Host(name, up=False, exchanged=True) for name in names))

    return change


def _write(world: World) -> World | None:
    used = world.used()
    if not used or world.written >= MOST_WRITES:
        return None
    new, one = world.written + 1, world.clusters[used]
    return world.with_cluster(used, one._replace(data=one.data | {new}, written=one.written | {new}))._replace(
        written=new
    )


def _scheduled(name: str) -> Event:
    def change(world: World) -> World | None:
        host = world.hosts[name]
        waiting = (*world.landing, *world.unread, *world.held_up)
        number = len(waiting) + sum(len(one.backups) for one in world.stores.values())
        if not host.up or not host.cluster or not world.clusters[host.cluster].delivers or number >= MOST_BACKUPS:
            return None
        return delivered(world, host.cluster) if world.works(host.cluster) and world.landing_up else None

    return change


def _configured(site: str) -> Event:
    """People change dsm_backup, which also tells the store where to read, and run configure_backup."""

    def change(world: World) -> World | None:
        used = world.used()
        hosts = [world.hosts[name] for name in sorted(world.living(used))] if used else []
        if not hosts or not world.clusters[used].delivers:
            return None
        files = [
            {
                "config": "config.yaml",
                "before": {"backup": one.destination, "auditBackup": None, "applied": True},
                "after": {"backup": site, "auditBackup": None},
                "inherited": one.inherited,
            }
            for one in hosts
        ]
        first = world.hosts[config_selection.choose_config_host(files, [one.name for one in hosts])]
        cluster = world.clusters[used]._replace(configured_for=site)
        world = world.with_hosts(*(one._replace(destination=site) for one in hosts))
        if has_to_be_applied(changed=first.destination != site, pending=False, inherited=first.inherited):
            cluster = cluster._replace(destination=site)
            world = world.with_hosts(first._replace(destination=site, inherited=False))
        return world.with_cluster(used, cluster).reading(frozenset(site))

    return change


def _site_of_store_lost(world: World) -> World | None:
    """The store loses its power together with the nodes beside it."""
    dark = _power(False, *(name for name, place in PLACE.items() if place == world.store_site))(world)
    return dark and _store_is(up=False)(dark)


def _cut(who: str) -> Event:
    return lambda world: world._replace(cut=world.cut ^ {who})


def _led(name: str) -> Event:
    """People lead clients to a host by hand, and lift its isolation. They look first whether its cluster works."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        if not world.answers(name):
            return None
        one = world.clusters[host.cluster]
        if one.strange or (one.purpose and not one.generation and not one.restored):
            return None
        return world.with_hosts(host._replace(isolated=False))._replace(service=frozenset({name}))

    return change


def _led_and_written(name: str) -> Event:
    """The same, and a client writes at once. So both can happen between two steps of a run."""

    def change(world: World) -> World | None:
        led = _led(name)(world)
        return led and _write(led)

    return change


def _connected(name: str) -> Event:
    """The network team lifts the isolation of a host that has a restored cluster. The note on the host stays."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        has_data = bool(host.cluster and world.clusters[host.cluster].restored)
        return world.with_hosts(host._replace(isolated=False)) if has_data else None

    return change


def _restored_by_hand(name: str) -> Event:
    """The vendor's support restores the newest backup into a cluster that a run has left. No note says so."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        one = world.clusters.get(host.cluster)
        opening = [backup for backup in world.stores["store"].backups if backup.opens_on(host)]
        if not host.up or not one or not one.purpose or one.restored or not opening:
            return None
        return world.with_cluster(host.cluster, one.filled_from(opening[-1], host))

    return change


def _fails(what: str) -> Event:
    return lambda world: world._replace(failing=world.failing | {what})


def _pointed(name: str) -> Event:
    """While clients get nothing, people point the load balancer to a DR node, whatever that has."""

    def change(world: World) -> World | None:
        early = BALANCER in world.traits and not any(world.hosts[one].up for one in world.service)
        return world._replace(service=frozenset({name})) if early else None

    return change


def _upgrade_production(world: World) -> World | None:
    """The cluster that clients use gets the next release, and seals the key of its members again."""
    used = world.used()
    if not used or world.clusters[used].release == NEXT or world.living(used) != world.clusters[used].members:
        return None
    one = world.clusters[used]
    new = {name: world.hosts[name]._replace(release=NEXT) for name in one.members}
    targets = {(host.seal_target, one.key) for host in new.values() if not host.join_failed}
    upgraded = one._replace(release=NEXT, upgraded_at=world.now, copies=one.copies | targets)
    return world.with_cluster(used, upgraded)._replace(hosts=world.hosts | new)


def _upgrade_host(*names: str) -> Event:
    def change(world: World) -> World | None:
        hosts = [world.hosts[name] for name in names]
        is_empty = not any(one.cluster for one in hosts)
        return world.with_hosts(*(one._replace(release=NEXT) for one in hosts)) if is_empty else None

    return change


def _demote_second_dr_node(world: World) -> World | None:
    """The site has only one DR node from the first day on."""
    return None if world.made else world._replace(groups=Groups(dr_nodes=("d1",), spare_nodes=("s1", "d2")))


def _strange(name: str) -> Event:
    """Somebody else uses a host, and writes there."""

    def change(world: World) -> World | None:
        host, new = world.hosts[name], f"c{len(world.clusters) + 1}"
        if not host.up or host.cluster or name in world.service or world.written >= MOST_WRITES:
            return None
        data = frozenset({world.written + 1})
        made = Cluster(frozenset({name}), data=data, release=host.release, api_key=0, strange=True)
        return world.with_cluster(new, made).with_hosts(host._replace(cluster=new))._replace(written=world.written + 1)

    return change


def _rotate(world: World) -> World | None:
    """The master key is rotated, and people note it."""
    used = world.used()
    if not used or world.clusters[used].key > 2:
        return None
    one, world = world.clusters[used], world.later()
    key = 1 + max(cluster.key for cluster in world.clusters.values())
    targets = {
        (host.seal_target, key) for host in world.hosts.values() if host.name in one.members and host.cluster == used
    }
    rotated = world.with_cluster(used, one._replace(key=key, copies=one.copies | targets))
    return rotated._replace(rotated_at=world.time).later()


def _rotate_api_key(world: World) -> World | None:
    """The app gets a new API key, and so does the inventory. The backups so far have the old one."""
    used = world.used()
    if not used or world.api_key > 1:
        return None
    return world.with_cluster(used, world.clusters[used]._replace(api_key=2))._replace(api_key=2)


def _exchange(name: str) -> Event:
    """People exchange machines that are broken or unused."""

    def change(world: World) -> World | None:
        host = world.hosts[name]
        if host.exchanged or (host.up and host.cluster):
            return None
        return world.with_hosts(Host(name, release=host.release, exchanged=True))

    return change


def _inventory(**entries: str) -> Event:
    """Some names in the inventory change their host; "" removes them."""

    def change(world: World) -> World | None:
        return world._replace(
            inventory=Table({name: host for name, host in (world.inventory | entries).items() if host})
        )

    return change


def _copy_store(world: World) -> World | None:
    """A second store follows the first one, or somebody keeps a copy of its disk."""
    return world.with_store("copy", world.stores["store"]) if world.stores["store"].up else None


def _store_is(**changes: bool) -> Event:
    return lambda world: world.with_store("store", world.stores["store"]._replace(**changes))


def _unmounted(world: World) -> World | None:
    """The disk of the store is missing, and an empty directory is in its place."""
    store = world.stores["store"]
    return world.with_store("store", Store(up=store.up, disk=store)) if store.backups and not store.disk else None


def _mounted(world: World) -> World | None:
    store = world.stores["store"]
    return world.with_store("store", store.disk._replace(up=store.up)) if store.disk else None


def _damaged(world: World) -> World | None:
    """The newest backup in the store becomes unreadable. Its verdict is old, so it does not count any more."""
    store = world.stores["store"]
    if not store.backups or store.backups[-1].damaged:
        return None
    damaged = store.backups[-1]._replace(damaged=True, verdict="unverified")
    return world.with_store("store", store._replace(backups=(*store.backups[:-1], damaged)))


def _again(world: World) -> World | None:
    """The oldest backup appears on the delivery host once more, for example from its own backup."""
    stored = world.stores["store"].backups
    if not stored or world.landing or not world.landing_up:
        return None
    return world._replace(landing=(stored[0]._replace(damaged=False, verdict="unverified", pinned=""),))


def _held_up(world: World) -> World | None:
    """The oldest delivery that waits cannot be read, so that later ones reach the store before it."""
    if not world.landing or world.held_up:
        return None
    return world._replace(landing=world.landing[1:], held_up=world.landing[:1])


def _readable_again(world: World) -> World:
    return world._replace(landing=(*world.held_up, *world.landing), held_up=())


def _named_by_hand(world: World) -> World | None:
    """People name a copy for each member in the keyspace, and forget that the nodes have to fetch the data."""
    one = world.clusters.get(world.used())
    return one and world.with_cluster(world.used(), one.naming("A", len(one.at("A"))).naming("B", len(one.at("B"))))


def _lost(what: str) -> Event:
    return lambda world: world._replace(unset=world.unset | {what})


def _trait(name: str) -> Event:
    return lambda world: world._replace(traits=world.traits | {name})


def _habit_of_dsm(**changes: Any) -> Event:
    """A release of DSM does that always or never."""
    return lambda world: None if world.made else world._replace(**changes)


#: How the sites of customers differ from the first day on
TRAITS: dict[str, Event] = {
    name: _trait(name) for name in (BALANCER, SELF_SIGNED, SLOW, WALLED, NEIGHBOUR, ADMITTED, WORDLESS, STRICT)
}
ALL = {name: name for name in (*PRODUCTION, *STANDBY)}
EVENTS: dict[str, Event] = {
    **TRAITS,
    "write": _write,
    "hours pass": lambda world: world._replace(now=world.now + DAY // 4),
    "weeks pass": lambda world: world._replace(now=world.now + 20 * DAY),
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
    **{f"database of {name} restarts": _restarts(name) for name in ("a1", "d1", "d2")},
    "DSM has started": World.started,
    **{f"new machine for {name}": _exchange(name) for name in ("a3", "d1")},
    "controller cut off from A": _cut("controller"),
    "store cut off from A": _cut("store"),
    **{f"clients led to {name}": _led(name) for name in ("a1", "d1", "d2", "s1")},
    "clients write to d1": _led_and_written("d1"),
    "isolation of d1 lifted by hand": _connected("d1"),
    "d1 restored by hand": _restored_by_hand("d1"),
    **{what: _fails(what) for what in (RESTORE_FAILS, START_OUTLASTS, REDIRECT_FAILS, NO_BALANCER, JOIN_FAILS_LATE)},
    JOIN_UNRECORDED: _fails(JOIN_UNRECORDED),
    **{POD_FAILS[name]: _fails(POD_FAILS[name]) for name in ("a1", "s1")},
    "what failed is repaired": lambda world: world._replace(failing=NONE),
    "load balancer pointed to d1": _pointed("d1"),
    "production upgraded": _upgrade_production,
    **{f"upgrade {name}": _upgrade_host(name) for name in ("d1", "d2", "s1")},
    "d2 is a spare node": _demote_second_dr_node,
    "upgrade A": _upgrade_host(*PRODUCTION),
    "key rotated": _rotate,
    "API key rotated": _rotate_api_key,
    "somebody uses d2": _strange("d2"),
    "inventory without A": _inventory(a1="", a2="", a3=""),
    "inventory without d1 and s1": _inventory(d1="", s1=""),
    "inventory complete": _inventory(**ALL),
    "d2 has the address of a3": _inventory(d2="a3"),
    **{f"backups configured for {site}": _configured(site) for site in "AB"},
    "store reads both delivery hosts": lambda world: world.reading(frozenset("AB")),
    "store moved to A": lambda world: world._replace(store_site="A"),
    "power lost at the site of the store": _site_of_store_lost,
    "store copied": _copy_store,
    "store dies": _store_is(up=False),
    "store returns": _store_is(up=True),
    "store full": _store_is(full=True),
    "store has room": _store_is(full=False),
    "store becomes read-only": _store_is(read_only=True),
    "store not mounted": _unmounted,
    "store mounted": _mounted,
    "newest backup damaged": _damaged,
    "a delivery is held up": _held_up,
    "the delivery can be read again": _readable_again,
    "delivery host dies": lambda world: world._replace(landing_up=False),
    "delivery host returns": lambda world: world._replace(landing_up=True),
    "this DSM deletes the copy of who leaves": _habit_of_dsm(forgets=True),
    "this DSM leaves replication as it is": _habit_of_dsm(replication=LEAVES),
    "this DSM removes no node with a copy": _habit_of_dsm(replication=FAILS),
    "copies named by hand": _named_by_hand,
    "no command to change replication": _lost("dsm_replication_steps"),
    "no command to redirect clients": _lost("dsm_open_service_steps"),
    "no source for the backups of a recovery": _lost("dsm_recovery_sources"),
    "d1 has no config.yaml": lambda world: None if world.hosts["d1"].cluster else _lost("config.yaml on d1")(world),
    "recovery_address is set": lambda world: world._replace(derives_config=True),
    "config.yaml changes": lambda world: world._replace(config_edition=2) if world.derives_config else None,
    "empty hosts tell no release": lambda world: world._replace(tells=False),
    "the job template keeps what is accepted": lambda world: world._replace(habit=world.habit or NONE),
}


def _log_damaged(store: Store, lost: float) -> Store:
    """No event counts after a damaged line. ``lost``: the share of the events that follow it."""
    kept = store.log.chain[: int(len(store.log.chain) * (1 - lost))]
    return store._replace(log=Log(kept), log_is_damaged=True) if store.log.chain else store


def _in_store(name: str, change: Callable[[Store], Store]) -> Event:
    return lambda world: world.with_store(name, change(world.stores[name])) if name in world.stores else None


_OF_RECORDS: dict[str, Callable[[Store], Store]] = {
    "falls silent": lambda store: store._replace(up=False),
    "hides its last events": lambda store: _log_damaged(store, 0.2),
    "hides half of its events": lambda store: _log_damaged(store, 0.5),
    "hides all events": lambda store: _log_damaged(store, 1),
    "hides its newest backup": lambda store: store._replace(backups=store.backups[:-1]),
    "hides all but its oldest backup": lambda store: store._replace(backups=store.backups[:1]),
}
#: After these, no promise is left but that of the gate about the age of the data.
HIDING: dict[str, Event] = {
    f"{name} {what}": _in_store(name, change) for name in ("store", "copy") for what, change in _OF_RECORDS.items()
}


def happen(world: World, event: str) -> World | None:
    """Return the world after an event, or None if it cannot happen now or changes nothing."""
    after = (EVENTS.get(event) or HIDING[event])(world)
    return None if after is None or after == world else after
