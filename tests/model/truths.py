# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is true after a command that ended well. Each function returns what is not, or an empty text."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator

from model import evidence
from model.answers import observe
from model.harm import Finding
from model.world import BALANCER, Backup, Host, World

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import RECOVERY

Accept = frozenset[str]


def untrue(goal: Goal, before: World, after: World, store: str, accept: Accept) -> Iterator[Finding]:
    """Say what is not true although a run ended well."""
    if goal.traits.relies_on_production and _is_led_unseen(goal, before, store):
        return
    sentence = TRUTHS[goal.kind](goal, before, after, store, accept)
    if sentence:
        yield Finding("green", sentence)


def _is_led_unseen(goal: Goal, world: World, store: str) -> bool:
    """Whether clients have left production in a way that this goal cannot detect."""
    production = observe(world, store).production().cluster
    return evidence.is_led_unseen(world, store, production, reads_canary=goal.kind == "move")


def _prepared(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if host.cluster:
        return "the host has a cluster"
    site = observe(after, store)
    production = after.used() or site.production().cluster
    if production not in after.clusters:
        return ""
    one = after.clusters[production]
    # If empty hosts do not report their DSM version, nothing shows that this one has been upgraded.
    releases = {host.release} if after.tells else {target.release for target, _key in one.copies} | {host.release}
    candidates = [host._replace(release=release) for release in releases]
    backups = [backup for backup in after.stores[store].backups if backup.cluster == production]
    if not any(backup.opens_on(candidate) for backup in backups for candidate in candidates):
        return "the host opens no backup of the cluster that clients use"
    opens = any(one.release == other.release and (other.seal_target, one.key) in one.copies for other in candidates)
    # Only a responding production reports an upgrade, and only a rehearsal shows that DSM deletes copies of the key.
    is_reported = after.works(production) and production in site.clusters and not after.forgets
    return "the host does not open the next backup of the cluster that clients use" if is_reported and not opens else ""


def _backed_out(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    name = after.inventory[goal.host]
    production = after.used() or observe(after, store).production().cluster
    if name in after.clusters[production].members:
        return "production still lists the host"
    if after.hosts[name].cluster == production:
        return "the host still has production's data"
    was_a_guest = production in before.clusters and name in before.clusters[production].guests
    return "the join token is left" if was_a_guest and after.hosts[name].left_token else ""


def _recovered(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if not after.works(host.cluster):
        return "the cluster on the host does not work"
    here = after.clusters[host.cluster]
    if goal.kind == "open" and after.used() != host.cluster:
        return "clients are led elsewhere"
    goes_without = "dsm_recovery_sources" in after.unset and any(code.startswith("TEMPLATE_MISSING") for code in accept)
    if goal.kind == "open" and not goes_without and not here.delivers:
        return "it makes no backups"
    restored = next((one for one in after.stores[store].backups if one.content == here.restored), None)
    if restored is None or not after.stores[store].up:
        return ""  # Nobody can compare its backup with the others, and the plan says so.
    if restored.number in goal.choice.too_late or goal.choice.content not in (
        "",
        json.loads(restored.manifest)["digest"],
    ):
        return "it has another backup than people asked for"
    was_production = host.cluster in before.clusters and before.clusters[host.cluster].generation
    # What was chosen stays chosen, and so does what clients use or a person has accepted.
    was_chosen = any(after.hosts[name].note.get("chosen") for name in after.living(host.cluster))
    if goal.choice.content or was_chosen or before.used() == host.cluster or was_production:
        return ""
    codes = {one.partition(":")[0] for one in accept}
    if "NEWER_BACKUP" not in codes and (newer := _newer(goal, host, before, after, store)):
        return f"it has {sorted(here.data)}, and a backup has {sorted(newer.data)}"
    is_asked = "REPLACED_DATA" in codes or "IS_IT_OFF:unknown" in accept
    is_unknown = _is_cancelled_unseen(restored.cluster, before, store)
    if goal.kind == "open" and here.data & before.given_up and not is_asked and not is_unknown:
        return f"people gave up {sorted(here.data & before.given_up)}, and clients get it again"
    return ""


def _is_cancelled_unseen(cluster: str, world: World, store: str) -> bool:
    """Whether the store has missed the cancellation of an approved recovery, and no host that knows of it responds.

    ``abort_recovery`` warns of this, and the status reports it for as long as production responds.
    """
    one = world.clusters[cluster]
    was_cancelled = one.given_up and any(other.generation > one.generation for other in world.clusters.values())
    if not was_cancelled or world.stores[store].log.state.accepted_fingerprint != cluster:
        return False
    return all(other.generation <= one.generation for other in observe(world, store).clusters.values())


def _newer(goal: Goal, host: Host, before: World, after: World, store: str) -> Backup | None:
    """Return a backup in the store with more writes than a recovery has, which its host should have got."""
    known, data = observe(after, store).backups, after.clusters[host.cluster].data
    # After one that did not open, those come first that surely do.
    tried = any(host.seal_target.is_in(one.failed_on) for one in known) or any(
        one.spoiled for one in after.clusters.values()
    )
    sure = {one.number for one in known if host.seal_target.is_in(one.sealed_for | one.opened_on)}
    # A backup can be damaged during the run.
    damaged = {one.number for one in after.stores[store].backups if one.damaged}
    # The final backup of an aborted recovery is kept, but must not replace production's. The gate asks about it.
    aborted = {name for name, cluster in before.clusters.items() if cluster.given_up and not cluster.generation}
    of_aborted = {one.number for one in before.stores[store].backups if one.pinned and one.cluster in aborted}
    unusable = damaged | goal.choice.too_late | of_aborted
    found = (
        one
        for one in reversed(before.stores[store].backups)
        if one.opens_on(host) and one.data - before.given_up > data and one.number not in unusable
    )
    return next((one for one in found if not tried or one.number in sure), None)


def _expanded(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    if not goal.peer:
        return _grown(goal, after)
    one, other = (after.hosts[after.inventory[name]] for name in (goal.host, goal.peer))
    together = one.cluster == other.cluster and after.works(one.cluster)
    if not together:
        return "the host is in no working cluster with its peer"
    is_left_behind = one.isolated and other.opened and not other.isolated
    return f"{one.name} is still isolated" if is_left_behind else ""


def _grown(goal: Goal, after: World) -> str:
    """Without a peer, the host joins the restored cluster unless that cluster is already large enough."""
    host = after.hosts[after.inventory[goal.host]]
    restored = [name for name, one in after.clusters.items() if one.restored and after.works(name)]
    if host.cluster in restored:
        is_left_behind = host.isolated and host.cluster == after.used()
        return f"{host.name} is still isolated" if is_left_behind else ""
    is_large_enough = any(len(after.living(name)) >= goal.wanted_size for name in restored)
    return "" if is_large_enough else "the host has not joined a restored cluster that is too small"


def _replaced(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    used = after.used()
    new, one = after.inventory[goal.host], after.clusters.get(used)
    if not one or new not in one.members - one.guests or goal.broken_node in one.members - {new}:
        return "clients do not use a cluster with the new node in place of the broken one"
    is_accepted = any(code.startswith("BELOW_MINIMUM") for code in accept)
    if len(one.members - one.guests) < min(3, len(before.clusters[used].members - one.guests)) and not is_accepted:
        return "production has shrunk below three members"
    return f"{new} is still isolated" if after.hosts[new].isolated else ""


def _moved(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    used = after.used()
    if not used:
        return "clients reach nothing"
    one, old = after.clusters[used], before.clusters[used]
    # A member keeps its name, even if the inventory has another address for it.
    wanted = {name if name in old.members else after.inventory.get(name, name) for name in goal.hosts}
    staying, leaving = one.members & wanted, one.members - wanted
    if not goal.redirect_clients:
        # A single node cannot keep the majority (docs/reference/moves.md), and the plan warns of that.
        is_one_to_one = len(old.members) == len(wanted) == 1
        tied = len(staying) == len(leaving) and one.members - old.members and not is_one_to_one
        return "both sites are equal" if tied else "clients have moved" if after.service - before.service else ""
    if (
        staying != wanted
        or not after.service <= wanted
        or len(leaving) >= (1 if goal.accepted_by_person else len(staying))
    ):
        return "clients do not use a cluster with these members"
    if isolated := [name for name in after.living(used) if after.hosts[name].isolated]:
        return f"{', '.join(isolated)} is still isolated"
    if goal.accepted_by_person and any(count > len(one.at(place)) for place, count in one.named):
        return "the keyspace counts on nodes that have left"
    seen = {node.name for node in observe(after).nodes.values()}
    # A run that finds both sites equal waits for no backup.
    hurried = len(old.members & wanted) >= len(old.members - wanted - goal.dead_nodes) - 1
    for host in (after.hosts[name] for name in seen & before.living(used) - one.members):
        is_excused = hurried or before.hosts[host.name].join_failed
        if host.cluster or not (is_excused or any(backup.opens_on(host) for backup in after.stores[store].backups)):
            return f"{host.name} has left, and is no prepared DR node"
    return f"{', '.join(one.guests & wanted)} counts as a guest" if one.guests & wanted else ""


def _aborted(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    for name in observe(after).nodes:
        one = after.hosts[after.inventory[name]]
        there = after.clusters.get(one.cluster)
        named = before.hosts[before.inventory[goal.host]].cluster if goal.host else one.cluster
        if there and there.purpose == RECOVERY and one.cluster != named:
            continue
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


def _salvaged(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    site = observe(after, store)
    for name, one in site.clusters.items():
        kept = [backup for backup in after.stores[store].backups if backup.cluster == name and backup.pinned]
        if 0 < one.generation < site.production().generation and not kept:
            return f"{name} has no last backup"
    return ""


def _rehearsed(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if host.cluster or host.isolated:
        return "the host is not clean"
    # Another run may have tested the host since, which restores nothing.
    made = [one for one in after.clusters.values() if (one.restored or one.spoiled) and host.name in one.members]
    for spare in (after.hosts[after.inventory[name]] for name in goal.spares):
        if spare.cluster or spare.isolated:
            return "a spare node is not clean"
        if not any(one.proved and spare.name in one.members for one in made):
            return "a spare node has not joined"
    return "" if made and made[-1].proved else "nothing was proved"


def _tested(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    host = after.hosts[after.inventory[goal.host]]
    if host.cluster or host.isolated:
        return "the host is not clean"
    made = [one for one in after.clusters.values() if one.purpose and host.name in one.members]
    return "" if made else "no cluster was created"


def _pruned(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    """Retention keeps the newest backup, and for each host one that it opens."""
    old, new = before.stores[store].backups, after.stores[store].backups
    recorded = evidence.list_recorded_machines(before, store)
    for name, host in after.hosts.items():
        if host.machine not in recorded:
            continue
        lost = max((one.data - before.given_up for one in old if one.opens_on(host)), key=len, default=frozenset[int]())
        if not any(one.data >= lost for one in new if one.opens_on(host)) and any(one.opens_on(host) for one in old):
            return f"the newest backup that {name} opens is gone"
    mine = [one.number for one in old if one.cluster == after.used() and not one.damaged]
    left = [one.number for one in new]
    return "the newest backup of the cluster that clients use is gone" if mine and mine[-1] not in left else ""


def _declared(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    declared = before.hosts[before.inventory[goal.host]].cluster
    if f"CLIENTS_ELSEWHERE:{goal.host}" in accept:
        return ""  # The operator has vouched for it.
    if evidence.is_led_unseen(before, store, declared, reads_canary=True):
        return ""
    # A production that is down, and that the store does not know, is unknown.
    used, production = after.used(), observe(after, store).production().cluster
    if after.hosts[after.inventory[goal.host]].cluster != used:
        return "clients do not use the cluster on the host"
    return "" if used == production else "another cluster counts as production"


def _works(goal: Goal, before: World, after: World, store: str, accept: Accept) -> str:
    """A silent address that nothing identifies may be a load balancer that only clients can reach."""
    is_unknown = BALANCER not in after.traits and evidence.leads_to_unknown_nodes(after, store)
    return "" if after.used() or is_unknown else "clients reach nothing"


TRUTHS: dict[str, Callable[[Goal, World, World, str, Accept], str]] = {
    "prepare": _prepared,
    "back_out": _backed_out,
    "fail_over": _recovered,
    "open": _recovered,
    "expand": _expanded,
    "move": _moved,
    "replace": _replaced,
    "abort": _aborted,
    "save_former": _salvaged,
    "ship": _shipped,
    "rehearse": _rehearsed,
    "test_node": _tested,
    "prune": _pruned,
    "declare": _declared,
    "status": _works,
}
