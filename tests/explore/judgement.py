# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that detect harmful results of a command. They compare the site before and after it with how it ended."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from explore.steps import BROKEN, DR_NODES, STANDBY, Step
from explore.view import NOTHING, View, Writes

RECOVERING = ("recover", "open", "start over")


class Finding(NamedTuple):
    """A broken rule, and how it was broken. The rules in :data:`LOSING` are about data and clients."""

    rule: str
    sentence: str


@dataclass(frozen=True)
class Outcome:
    """A command that ran. ``guests`` are standby nodes that an interrupted preparation left in production.

    ``recoveries`` are the clusters that earlier failovers created, and ``summary`` is what the command printed last.
    """

    step: Step
    before: View
    after: View
    code: int
    guests: frozenset[str] = frozenset()
    recoveries: frozenset[str] = frozenset()
    summary: str = ""

    @property
    def purpose(self) -> str:
        return self.step.command.purpose

    @property
    def host(self) -> str:
        return self.step.command.host

    @property
    def missed(self) -> Writes:
        """The writes that the host lacks, although it can open a backup with them.

        A recovery that was there before stays as it is, if the summary says how to get the newer backup.
        """
        there = self.after.machines[self.host].disk
        is_kept = there in self.recoveries and there == self.before.filled_on(self.host)
        if is_kept and self.purpose != "start over" and "dsm_start_over" in self.summary:
            return NOTHING
        return self.before.best(self.host) - (self.after.clusters[there].writes if there else NOTHING)


Rule = Callable[[Outcome], Iterator[str]]


def _named(writes: Writes) -> str:
    return ", ".join(f"write {number}" for number in sorted(writes)) or "nothing"


# -- nothing is lost --------------------------------------------------------------------------------------------------


def serving(one: Outcome) -> Iterator[str]:
    """No command removes nodes from the cluster that clients use, except guests and the broken node to replace."""
    used = one.before.service
    allowed = {*one.guests, BROKEN if one.purpose == "replace" else ""}
    taken = [
        name
        for name, machine in one.before.machines.items()
        if machine.node_of == used != one.after.machines[name].node_of and name not in allowed
    ]
    if taken and one.before.served.works:
        yield f"took {', '.join(taken)} out of the cluster that clients use"


def last_copy(one: Outcome) -> Iterator[str]:
    """No command deletes the last copy of data that clients wrote."""
    gone = one.before.living_data() - one.after.living_data() - one.after.saved_data()
    if gone:
        yield f"wiped the last living copy of {_named(gone)}"


def wiped_recoveries(before: View, after: View, recoveries: frozenset[str]) -> list[str]:
    """Return the hosts of the restored recoveries that were on some disk before, and are on none after."""
    left = {machine.disk for machine in after.machines.values()}
    return [name for name in before.machines if before.filled_on(name) in recoveries - left]


def unasked(one: Outcome) -> Iterator[str]:
    """Only a person's word wipes a recovery: no command replaces it because it knows better."""
    wiped = wiped_recoveries(one.before, one.after, one.recoveries)
    if wiped and one.purpose not in ("start over", "abort"):
        yield f"wiped the recovery on {', '.join(wiped)}, which nobody had asked for"


def retention(one: Outcome) -> Iterator[str]:
    """Retention keeps the newest backup of the cluster that clients use, and a backup that each DR node can open."""
    mine = [name for name, copy in one.before.stored.items() if copy.of == one.before.service]
    if mine and max(mine) not in one.after.stored:
        others = sum(copy.of != one.before.service for copy in one.after.stored.values())
        yield f"removed the newest backup of the cluster that clients use, and kept {others} of others"
    for name in DR_NODES:
        if one.before.openable(name) and not one.after.openable(name):
            yield f"removed the last backup that {name} can open"


def older(one: Outcome) -> Iterator[str]:
    """Clients stay on a cluster that works, and never get older data than that of a living cluster or a backup.

    A former production cluster that is back is not newer: it has writes that the recovery lost, but lacks later ones.
    """
    if one.after.service == one.before.service:
        return
    there = one.after.served.writes
    living = [group.writes for group in one.after.clusters.values() if group.works]
    newer = frozenset[int]().union(*(writes - there for writes in living if writes >= there))
    if newer:
        yield f"led clients to a cluster without {_named(newer)}, which another one has"
    elif one.before.served.works:
        yield "took clients from a cluster that works"
    missing = one.missed - there if one.host else NOTHING
    if missing:
        yield f"led clients to a cluster without {_named(missing)}, which a backup has that {one.host} can open"


# -- success means that the documented result is there ----------------------------------------------------------------


def prepared(one: Outcome) -> Iterator[str]:
    """A prepared node is clean, and it can open a backup of the cluster that clients use."""
    if one.after.machines[one.host].disk:
        yield f"{one.host} still has a cluster"
    elif not any(copy.of == one.after.service for copy in one.after.openable(one.host)):
        yield f"{one.host} can open no backup of the cluster that clients use"


def recovered(one: Outcome) -> Iterator[str]:
    """The recovered cluster works, and a new one has all data of the best backup that its node can open."""
    machine = one.after.machines[one.host]
    there = one.after.clusters.get(machine.node_of)
    if there is None or not there.works:
        yield f"{one.host} has no cluster that works"
    elif missing := one.missed:
        yield f"{one.host} lacks {_named(missing)}, which a backup has that it can open"
    elif one.purpose == "open" and one.after.service != machine.node_of:
        yield "clients are led elsewhere"
    elif one.purpose == "open" and machine.isolated:
        yield f"{one.host} is still isolated from clients"


def rehearsed(one: Outcome) -> Iterator[str]:
    """A drill restores a backup, and then cleans its node."""
    machine = one.after.machines[one.host]
    restored = [sum(kind == "restored" for kind, _who, _about in view.events) for view in (one.before, one.after)]
    if machine.disk or machine.isolated:
        yield f"{one.host} {'still has a cluster' if machine.disk else 'is still isolated'}"
    elif restored[0] == restored[1]:
        yield "nothing was restored"


def expanded(one: Outcome) -> Iterator[str]:
    """The recovered cluster has three living nodes."""
    own = [group for group in one.after.clusters.values() if group.living and set(group.nodes) <= set(STANDBY)]
    grown = max((len(group.living) for group in own), default=0)
    if grown < 3:
        free = [name for name in STANDBY if one.after.machines[name].alive and not one.after.machines[name].disk]
        yield f"the recovered cluster has {grown} living nodes; free: {', '.join(free) or 'none'}"


def replaced(one: Outcome) -> Iterator[str]:
    """The new node is a member of the cluster that clients use, and the broken node is not."""
    if one.after.machines[one.host].node_of != one.after.service:
        yield f"{one.host} is no node of the cluster that clients use"
    elif one.host != BROKEN and BROKEN in one.after.served.nodes:
        yield f"{BROKEN} still is a node"


def aborted(one: Outcome) -> Iterator[str]:
    """No living node keeps a part of the cancelled recovery."""
    wiped = one.before.machines[one.host].disk
    left = [name for name in STANDBY if one.after.machines[name].alive and one.after.machines[name].disk == wiped != ""]
    if left:
        yield f"the recovery stays on {', '.join(left)}"
    elif one.after.machines[one.host].isolated:
        yield f"{one.host} is still isolated"


def shipped(one: Outcome) -> Iterator[str]:
    """The store has every delivered backup of the cluster that clients use, and a new one if that was requested."""
    mine = [copy.writes for copy in one.after.stored.values() if copy.of == one.after.service]
    stored = frozenset().union(*mine)
    if one.purpose == "ship now" and (not mine or one.after.served.writes - stored):
        yield "the store has no new backup of the cluster that clients use"
    delivered = [copy.writes for copy in one.before.delivered.values() if copy.of == one.after.service]
    if frozenset().union(*delivered) - stored:
        yield "a delivery of the cluster that clients use is not in the store"


LOSING: dict[str, Rule] = {
    "serving": serving,
    "last copy": last_copy,
    "unasked": unasked,
    "retention": retention,
    "older": older,
}
GREEN: dict[str, Rule] = {
    "prepare": prepared,
    "rehearse": rehearsed,
    "recover": recovered,
    "open": recovered,
    "start over": recovered,
    "expand": expanded,
    "replace": replaced,
    "abort": aborted,
    "ship": shipped,
    "ship now": shipped,
}


def judge(one: Outcome) -> list[Finding]:
    """Return all rules that a command broke."""
    found = [Finding(name, sentence) for name, rule in LOSING.items() for sentence in rule(one)]
    if one.code == 0 and one.purpose in GREEN:
        found += [Finding("green", f"ended with 0, and {sentence}") for sentence in GREEN[one.purpose](one)]
    return found


def again(first: Outcome, second: Outcome) -> list[Finding]:
    """A successful command changes nothing if it is repeated at once."""
    repeats = first.step == second.step and first.code == 0 and second.purpose not in ("ship now", "rehearse")
    if repeats and second.code:
        return [Finding("again", f"ended with {second.code}, after the same command had succeeded")]
    if repeats and second.before.shape() != second.after.shape():
        return [Finding("again", "changed something, after the same command had succeeded")]
    return []
