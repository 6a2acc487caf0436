# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is true after a command that ended well. Each function returns what is not, or an empty text."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from model.answers import observe
from model.harm import Finding
from model.world import World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.steps import ANY, Goal

Accept = frozenset[str]


def untrue(goal: Goal, before: World, after: World, store: str, accept: Accept) -> Iterator[Finding]:
    """Say what is not true although a run ended well."""
    sentence = TRUTHS[goal.do](goal, before, after, store, accept)
    if sentence:
        yield Finding("green", sentence)


def _prepared(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host, production = after.hosts[after.inventory[goal.host]], after.used()
    if host.cluster:
        return "the host has a cluster"
    if not after.tells:
        return ""  # Nobody can know that it was upgraded.
    backups = [one for one in after.stores[store].backups if one.cluster == production and one.opens_on(host)]
    if not production:
        return ""
    if not backups:
        return "the host opens no backup of the cluster that clients use"
    one = after.clusters[production]
    opens = one.release == host.release and (host.seat, one.key) in one.copies
    known = production in observe(after, store).clusters and not after.forgets
    return "" if opens or not known else "the host does not open the next backup of the cluster that clients use"


def _recovered(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if not after.works(host.cluster):
        return "the cluster on the host does not work"
    there, stored = after.clusters[host.cluster].data, after.stores[store].backups
    if after.clusters[host.cluster].restored not in {one.content for one in stored} | after.stores[store].pruned:
        return ""  # It is unknown which one is newer, and the plan says so.
    if before.used() == host.cluster == after.used() and goal.before == ANY:
        return ""
    if not after.stores[store].up and after.clusters[host.cluster] == before.clusters.get(host.cluster):
        return ""  # Nobody can know whether the store has a newer one, and the plan says so.
    if f"STORE_UNREADABLE:{goal.host}" in accept:
        stored = ()  # A person went on without them.
    # After one that did not open, those come first that surely do.
    known = observe(after, store).backups
    tried = any(host.seat.among(one.failed) for one in known)
    sure = {one.number for one in known if host.seat.among(one.sealed | one.opened)}
    found = [
        one
        for one in stored
        if one.opens_on(host)
        and one.data - before.given_up > there
        and one.number < goal.before
        and (not tried or one.number in sure)
    ]
    if found:
        return f"it has {sorted(there)}, and a backup has {sorted(found[-1].data)}"
    asked = any(one.startswith(("REPLACED_DATA:", "IS_IT_OFF:unknown")) for one in accept)
    if goal.do == "open" and there & before.given_up and not asked:
        return f"people gave up {sorted(there & before.given_up)}, and clients get it again"
    restored = after.clusters[host.cluster].restored
    if any(one.number >= goal.before for one in stored if one.content == restored):
        return "it has a backup with the corrupted data"
    if goal.do == "open" and after.used() != host.cluster:
        return "clients are led elsewhere"
    return "" if goal.do != "open" or after.clusters[host.cluster].delivers else "it makes no backups"


def _expanded(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    one, other = (after.hosts[after.inventory[name]] for name in (goal.host, goal.peer))
    together = one.cluster == other.cluster and after.works(one.cluster)
    return "" if together else "the host is in no working cluster with its peer"


def _replaced(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    new, one = after.inventory[goal.host], after.clusters.get(after.used())
    if not one or new not in one.members - one.guests or goal.broken in one.members - {new}:
        return "clients do not use a cluster with the new node in place of the broken one"
    return f"{new} is still isolated" if after.hosts[new].isolated else ""


def _moved(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    wanted, used = {after.inventory.get(name, name) for name in goal.hosts}, after.used()
    if not used:
        return "clients reach nothing"
    one, old = after.clusters[used], before.clusters[used]
    staying, leaving = one.members & wanted, one.members - wanted
    if not goal.opens:
        tied = len(staying) == len(leaving) and one.members - old.members
        return "both sites are equal" if tied else "clients have moved" if after.service - before.service else ""
    if staying != wanted or not after.service <= wanted or len(leaving) >= (1 if goal.named else len(staying)):
        return "clients do not use a cluster with these members"
    if isolated := [name for name in after.living(used) if after.hosts[name].isolated]:
        return f"{', '.join(isolated)} is still isolated"
    if goal.named and any(count > len(one.at(place)) for place, count in one.named):
        return "the keyspace counts on nodes that have left"
    seen = {node.name for node in observe(after).nodes.values()}
    # A run that finds both sites equal waits for no backup.
    hurried = len(old.members & wanted) >= len(old.members - wanted - goal.lost) - 1
    for host in (after.hosts[name] for name in seen & before.living(used) - one.members):
        if host.cluster or not (hurried or any(backup.opens_on(host) for backup in after.stores[store].backups)):
            return f"{host.name} has left, and is no prepared DR node"
    return f"{', '.join(one.guests & wanted)} counts as a guest" if one.guests & wanted else ""


def _aborted(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    for name in observe(after).nodes:
        one = after.hosts[after.inventory[name]]
        there = after.clusters.get(one.cluster)
        if one.isolated and (not there or not there.generation):
            return f"{name} is still isolated"
        if there and there.purpose and not there.generation:
            return f"{name} still has the recovery"
    return ""


def _shipped(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    known = before.stores[store].log.folded["generations"]
    if after.stores[store].disk and not known and not accept:
        return "the disk of the store is not mounted, and nobody was asked"
    return "a delivery is not in the store" if after.landing else ""


def _rehearsed(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if host.cluster or host.isolated:
        return "the host is not clean"
    made = [one for one in after.clusters.values() if one.purpose and host.name in one.members]
    return "" if made and made[-1].proved else "nothing was proved"


def _pruned(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    """Retention keeps the newest backup, and for each host one that it opens."""
    old, new = before.stores[store].backups, after.stores[store].backups
    known = frozenset[object]().union(*(one.copies for one in observe(before, store).backups))
    for name, host in after.hosts.items():
        if host.seat not in known:
            continue
        lost = max((one.data - before.given_up for one in old if one.opens_on(host)), key=len, default=frozenset[int]())
        if not any(one.data >= lost for one in new if one.opens_on(host)) and any(one.opens_on(host) for one in old):
            return f"the newest backup that {name} opens is gone"
    mine = [one.number for one in old if one.cluster == after.used() and not one.damaged]
    left = [one.number for one in new]
    return "the newest backup of the cluster that clients use is gone" if mine and mine[-1] not in left else ""


def _declared(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    # A production that is down, and that the store does not know, is unknown.
    used, production = after.used(), observe(after, store).production().cluster
    if after.hosts[after.inventory[goal.host]].cluster != used:
        return "clients do not use the cluster on the host"
    return "" if used == production else "another cluster counts as production"


def _works(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    return "" if after.used() else "clients reach nothing"


TRUTHS: dict[str, Callable[[Goal, World, World, str, Accept], str]] = {
    "prepare": _prepared,
    "fail_over": _recovered,
    "open": _recovered,
    "expand": _expanded,
    "move": _moved,
    "replace": _replaced,
    "abort": _aborted,
    "ship": _shipped,
    "rehearse": _rehearsed,
    "prune": _pruned,
    "declare": _declared,
    "status": _works,
}
