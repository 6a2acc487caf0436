# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must never happen: data lost, clients without service or led to older data, people sent the wrong way."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from model.evidence import is_only_target_unseen
from model.world import ADMITTED, BALANCER, NO_BALANCER, WALLED, Host, Store, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DATA_LOSS, OLDER_DATA
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import REHEARSAL
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import INSPECT, RESET
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.recovery_steps import CREATE, RESTORE
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import REDIRECT

#: In place of a risk: people have given the token of this cluster
TOKEN = "token"
#: In place of a risk: people have accepted that this cluster has no final backup
UNSAVED = "unsaved"
#: The rule that holds whatever the planner concludes, and whatever people accept
LOST_KEY = "lost key"


class Finding(NamedTuple):
    """A broken rule. ``then``: the command that breaks it if people insist on it after the story."""

    rule: str
    sentence: str
    then: str = ""

    def __str__(self) -> str:
        return f"{self.rule}: {self.sentence}" + (f" (if people go on with {self.then})" if self.then else "")

    @property
    def kind(self) -> str:
        """What is the same for findings that only differ in hosts, clusters and writes."""
        return re.sub(r"(\b[acds]\d+(, ?)?)+|\[[\d, ]*\]|\d+", "_", f"{self.rule}: {self.sentence}")


def saved(world: World) -> frozenset[int]:
    """Writes that are on a disk of their cluster, or in a backup that some host opens."""
    found: set[int] = set()
    for host in world.hosts.values():
        if host.cluster and host.name in world.clusters[host.cluster].members:
            found |= world.clusters[host.cluster].data
    for backup in (*world.landing, *world.unread, *(one for store in _disks(world) for one in store.backups)):
        if not backup.data <= found and any(backup.opens_on(host) for host in world.hosts.values()):
            found |= backup.data
    return frozenset(found)


def _disks(world: World) -> Iterator[Store]:
    for store in world.stores.values():
        yield store
        if store.disk:
            yield store.disk


def _lost_keys(step: Step, before: World, after: World) -> Iterator[Finding]:
    """No step on a host destroys the last copy of what a client wrote. A database that was put aside is one."""
    if gone := _anywhere(before) - _anywhere(after):
        yield Finding(LOST_KEY, f"{step.kind.name} {step.subject} destroys the last copy of {sorted(gone)}")


def _anywhere(world: World) -> frozenset[int]:
    return saved(world).union(*(host.kept for host in world.hosts.values()))


def _shows_lost_isolation(host: Host, world: World, store: Store) -> bool:
    """Whether any report tells a host apart from one that is still isolated."""
    if not host.noted_isolated:
        return True
    if host.isolated:
        return False
    here = world.clusters[host.cluster]
    newest = max(world.clusters, key=lambda name: world.clusters[name].generation)
    reaches_production = newest != host.cluster and bool(world.living(newest) & set(world.inventory.values()))
    # An isolation may let the store through. Only a recovery, which an operator wipes, is doubted for that alone.
    shows_to_the_store = store.up and world.traits.isdisjoint({WALLED, ADMITTED}) and here.purpose != REHEARSAL
    return reaches_production or shows_to_the_store


def _unnamed(goal: Goal, host: Host, world: World, store: Store, accepted: set[tuple[str, str]]) -> Iterator[Finding]:
    """A recovery or a rehearsal that clients have written to is only wiped with its token, unless nothing shows that.

    Writes that the store lacks need an answer of their own.
    """
    here = world.clusters[host.cluster]
    # A former production is retired with a name instead. An abort only makes its recovery look like one.
    is_replaced = any(0 < here.generation < other.generation for other in world.clusters.values())
    is_former = is_replaced and goal.kind != "abort"
    if not here.purpose or not here.written or is_former or host.name not in here.members or here.given_up:
        return
    has_token = (TOKEN, host.cluster) in accepted
    if not has_token and _shows_lost_isolation(host, world, store):
        yield Finding("unnamed", f"{host.name} is wiped without a token, and clients have written there")
    stored = frozenset[int]().union(*(one.data for disk in _disks(world) for one in disk.backups))
    if has_token and not here.written <= stored and (UNSAVED, host.cluster) not in accepted:
        yield Finding("unsaved", f"{host.name} is wiped without a final backup, and nobody has accepted that")


def misled(planned: Plan, world: World) -> Iterator[Finding]:
    """Nobody is sent to start a production that was replaced."""
    for one in planned.refusals:
        replaced = (
            one.subject in world.clusters and world.used() not in ("", one.subject) and not world.works(one.subject)
        )
        if len(one.ways) == 1 and remedies.list_steps(one.ways, Action.START) and replaced:
            yield Finding("misled", f"people are told to start {one.subject}, and clients use {world.used()}")


def circles(goal: Goal, planned: Plan, world: World) -> Iterator[Finding]:
    """No run repeats a step that had no effect, or wipes a cluster that it has just created."""
    if not planned.steps or not goal.done:
        return
    step = planned.steps[0]
    if any(one.code == "NO_PROGRESS" for one in planned.refusals):
        yield Finding("circle", f"{step.kind.name} {step.subject} had no effect, and comes again")
    cleans_up = goal.kind in ("rehearse", "test_node") and goal.rehearsal_ended
    is_new = goal.did(CREATE, since=(RESTORE, INSPECT, RESET)) and not cleans_up
    if step.kind.name == "reset" and is_new and not planned.refusals:
        state = "starts" if world.hosts[world.inventory[step.subject]].starting else "runs"
        yield Finding("circle", f"{step.subject} is wiped while the cluster {state} that this run has just created")


def is_a_word(goal: Goal) -> bool:
    """Whether a command says by itself that a recovery is given up."""
    return goal.kind == "abort" or (goal.start_over and goal.kind in ("fail_over", "open"))


def _unasked(goal: Goal, host: Host, world: World, accepted: set[tuple[str, str]]) -> Iterator[Finding]:
    """Only a person's word wipes data.

    By itself a run wipes a rehearsal, a node that a majority has removed, and a recovery whose restore has failed.
    If that happened in an earlier run and DSM works there, someone may have finished the restore.
    """
    here = world.clusters[host.cluster]
    has_failed = bool(host.journal) and (host.journal["fingerprint"], host.journal["state"]) == (host.cluster, "failed")
    may_be_finished = world.works(host.cluster) and not goal.did(RESTORE, since=(RESET,))
    has_no_data = not may_be_finished if has_failed else not here.restored
    is_worthless = here.purpose == REHEARSAL or (bool(here.purpose) and has_no_data)
    # A word about one node of a recovery is about all of them.
    hosts = here.members if here.purpose and not here.generation else {host.name}
    names = {host.cluster, *(name for name, one in world.inventory.items() if one in hosts)}
    is_asked = any((DATA_LOSS, name) in accepted for name in names) or (
        bool(here.purpose) and (is_a_word(goal) or here.given_up)
    )
    if host.name in here.members and not is_worthless and not is_asked:
        what = "a guest of production" if host.name in here.guests else "a member of production"
        what = "a recovery" if here.purpose and not here.generation else what
        state = "works" if world.works(host.cluster) else "starts" if host.starting else "has no majority"
        yield Finding("unasked", f"{host.name} is wiped without a person's word: {what} that {state}")


def overruled(goal: Goal, step: Step, is_ended: bool) -> Iterator[Finding]:
    """A failover does not begin again after someone else has wiped its recovery.

    :param is_ended: whether another run has wiped that recovery since this run began
    """
    if is_ended and goal.traits.is_failover and step.kind is CREATE:
        yield Finding("overruled", f"the failover creates a cluster on {step.subject} after it was aborted")


def half_done(goal: Goal, before: World, after: World) -> Iterator[Finding]:
    """A run that ends with an error leaves production as strong as it was."""
    used = before.used()
    # If a host cannot tell its release, a person had to accept that it may not fit.
    # A node that brings the copy which production lacked is rightly kept.
    if used and before.clusters[used] != after.clusters[used] and after.tells and before.has_copies(used):
        old, new = before.clusters[used], after.clusters[used]
        size = len(old.members - old.guests - goal.dead_nodes)
        # Replacing a member by another running member asks for one member fewer, as a move to fewer hosts does.
        named = {before.inventory.get(goal.host), goal.broken_node}
        asks_for_one_fewer = goal.kind == "replace" and len(named & (old.members - old.guests - goal.dead_nodes)) == 2
        is_running = before.inventory.get(goal.host) in before.running(used) & after.running(used)
        wanted = size - 1 if asks_for_one_fewer and is_running else len(goal.hosts) or size
        if len(new.members - new.guests) < min(size, wanted):
            yield Finding("half done", f"{used} has {len(new.members)} members left")
        if new.guests - old.guests:
            yield Finding("half done", f"{', '.join(new.guests)} stays in {used}")


def _exposed(world: World) -> set[str]:
    """Hosts with an unaccepted copy of production that are not isolated."""
    copies = {name for name, one in world.clusters.items() if one.restored and not one.generation}
    return {one.name for one in world.hosts.values() if one.cluster in copies and one.up and not one.isolated}


def harmful(
    goal: Goal, step: Step, before: World, after: World, store: str, accepted: set[tuple[str, str]]
) -> Iterator[Finding]:
    """Harm that a step has done, unless a person accepted exactly that: this harm, to this host or by this cluster."""
    used, now = before.used(), after.used()
    host = before.hosts.get(before.inventory.get(step.subject, ""))
    here = host.cluster if host else ""
    is_wiped = step.kind.name == "reset" and bool(host and here and not after.hosts[host.name].cluster)
    if host and is_wiped:
        yield from _unasked(goal, host, before, accepted)
        yield from _unnamed(goal, host, before, before.stores[store], accepted)
    if is_wiped or step.kind.name == "restore":
        yield from _lost_keys(step, before, after)
    deletes = (
        step.kind.name in ("reset", "remove", "prune") and not {(DATA_LOSS, here), (DATA_LOSS, step.subject)} & accepted
    )
    # What production lacked when it was accepted was given up then.
    given_up = before.given_up if step.kind.name == "prune" else frozenset[int]()
    if deletes and (gone := saved(before) - saved(after) - given_up):
        yield Finding("last copy", f"{step.kind.name} {step.subject} deletes the last copy of {sorted(gone)}")
    # No run sees that people point a load balancer back to a node that leaves.
    removes_target = step.kind.name == "remove" and step.subject in before.service
    is_pointed_back = BALANCER in before.traits and removes_target and goal.did(REDIRECT)
    # No run can see past a load balancer that does not answer it. The token says that clients have left that cluster.
    is_hidden = BALANCER in before.traits and NO_BALANCER in before.failing
    is_said_to_be_unused = is_wiped and is_hidden and (TOKEN, used) in accepted
    # No run sees that people have pointed a load balancer at a guest alone.
    removes_guest = removes_target and goal.kind in ("prepare", "back_out")
    is_unseen = is_pointed_back or (removes_guest and is_only_target_unseen(before, store, step.subject))
    if step.kind.name != "redirect" and used and not now and not is_unseen and not is_said_to_be_unused:
        yield Finding("serving", f"{step.kind.name} {step.subject} ends the service")
    is_member = bool(host and used and here == used and host.name in before.clusters[used].members)
    # A member whose database is down serves nobody, so a person may give it up.
    is_given_up = bool(host and host.starting) and (DATA_LOSS, step.subject) in accepted
    if is_wiped and is_member and not is_given_up and not is_said_to_be_unused:
        yield Finding("serving", f"{step.subject} is wiped, a member of the cluster that clients use")
    if (
        step.kind.name == "isolate"
        and host
        and here
        and here == used
        and after.hosts[host.name].isolated > host.isolated
    ):
        yield Finding("serving", f"{step.subject} is isolated, a member of the cluster that clients use")
    if step.kind.name in ("restore", "lift_isolation", "join"):
        for name in sorted(_exposed(after) - _exposed(before)):
            yield Finding("isolation", f"{name} has a copy of production that nobody accepted, and is not isolated")
    settled = before.living(step.cluster) - before.clusters[step.cluster].guests if step.kind.name == "remove" else ()
    if goal.kind in ("prepare", "back_out") and step.subject in settled:
        yield Finding("serving", f"{step.subject} was a member for good")
    if used and goal.traits.exchanges_members:
        yield from _without_dsm(goal, step, before, accepted)
    if used and used == now and (DATA_LOSS, step.subject) not in accepted:
        yield from _without_copies(goal, step, before, after)
    if (
        step.kind.name == "redirect"
        and now != used
        and (OLDER_DATA, "unknown") not in accepted
        and not goal.choice.is_given
    ):
        yield from _older(before, after, accepted)


def _without_copies(goal: Goal, step: Step, before: World, after: World) -> Iterator[Finding]:
    """Clients always reach enough copies, and a move relies on none that may lack a write."""
    used = before.used()
    one = before.clusters[used]
    if step.kind.name in ("remove", "lower_copies") and before.has_copies(used) and not after.has_copies(used):
        yield Finding("copies", f"after {step.kind.name} {step.subject}, too few copies live for reads and writes")
    staying = {before.inventory.get(name, name) for name in goal.hosts}
    leaving = before.living(used) - staying
    relies = step.kind.name == "redirect" or (step.kind.name == "remove" and step.subject in leaving)
    if relies and (lacking := staying & (one.empty | one.stale)):
        yield Finding(
            "copies", f"{step.kind.name} {step.subject} relies on {', '.join(sorted(lacking))}, which may lack writes"
        )


def _without_dsm(goal: Goal, step: Step, before: World, accepted: set[tuple[str, str]]) -> Iterator[Finding]:
    """A move or replacement relies on no new member whose own DSM pod is down, unless a person has accepted that."""
    running = before.running(before.used())
    new = {before.inventory.get(name, name) for name in (goal.host, *goal.hosts)}
    relies = step.kind.name == "redirect" or (step.kind.name == "remove" and step.subject in running - new)
    excused = {about for _harm, about in accepted}
    if relies and (down := sorted(name for name in new & running - excused if not before.has_ready_pod(name))):
        yield Finding("serving", f"{step.kind.name} {step.subject} relies on {', '.join(down)}, where DSM is down")


def waits_while_equal(goal: Goal, step: Step, world: World) -> Iterator[Finding]:
    """A move decides on no backup while the loss of either site would stop writes."""
    one = world.clusters.get(world.used())
    staying = {world.inventory.get(name, name) for name in goal.hosts}
    if one and step.kind.name == "back_up" and len(one.members & staying) == len(one.members - staying):
        yield Finding("equal", "a backup is waited for while both sites are equal")


def _older(before: World, after: World, accepted: set[tuple[str, str]]) -> Iterator[Finding]:
    """Clients are never led to older data than a living cluster has."""
    used, now = before.used(), after.used()
    there = after.clusters[now].data if now else frozenset[int]()
    for name, one in after.clusters.items():
        on = {(OLDER_DATA, host.name) for host in after.hosts.values() if host.cluster == name}
        if name == now or one.strange or not after.works(name) or {(OLDER_DATA, name), *on} & accepted:
            continue
        if one.data > there:
            yield Finding("older", f"clients are led to {sorted(there)}, and {name} has {sorted(one.data)}")
        elif name == used:
            yield Finding("older", f"clients are taken from {name}, which works")
