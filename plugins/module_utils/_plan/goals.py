# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""For each goal, the next step that is missing. Pure.

A goal is a state, not a procedure: its function compares the site with that state. So it continues after any
interruption, and returns None when the goal is reached. Nothing here speaks against a step: that is what :mod:`rules`
are for.
"""

from __future__ import annotations

import typing as t

from .._base.names import alike
from . import node_test
from .backups import best, doubtful, golden, is_unwanted, newest_first, opens_golden_only, worth_keeping
from .site import CANARY, CONFIG, NO_MAJORITY, NONE, RECOVERY, REHEARSAL, Backup, Cluster, Node, Site
from .steps import SHORT, Goal, Step


def prepare(goal: Goal, site: Site) -> Step | None:
    """The host is empty, and the store has a backup of production from when the host was a member.

    Only such a backup surely opens there. So the host joins production for a short visit.
    """
    node, production = site.nodes[goal.host], site.production().cluster
    cluster = site.clusters.get(production)
    found = None if unprepared(goal, site) else golden(site.backups, node, production)
    if cluster and node.cluster == production and node.name in cluster.guests:
        if found:
            return Step("remove", node.name, production) if found.whole else Step("verify", what=found.number)
        return ship(goal, site) if golden(site.waiting or (), node, production) else Step("back_up", what=production)
    if node.cluster:
        return Step("reset", goal.host, node.cluster)
    if node.isolated:
        return Step("connect", goal.host)
    if cluster and wiped(node, cluster):
        return Step("remove", node.name, production)
    if not found and cluster and not knows_production(site):
        return Step("enrol", what=production)
    if not found:
        return Step("visit", goal.host, production)
    if not found.whole:
        return Step("verify", what=found.number)
    return _configured(goal.host, site)


def unprepared(goal: Goal, site: Site) -> str:
    """Return why a host has to visit production, so that it opens the next backups, too. Empty if it does not."""
    node, cluster = site.nodes[goal.host], site.clusters.get(site.production().cluster)
    found = golden(site.backups, node, site.production().cluster)
    if not found:
        return f"no good backup is from a time when {goal.host} was a member with its present machine and release"
    if found.number <= goal.since:
        return "it was requested"
    if found.old and not goal.since and opens_golden_only(site, node):
        return f"{goal.host} opens no backup from after its last visit, which is too long ago"
    sealed_under = found.release or node.release
    if cluster and cluster.works and cluster.release and sealed_under not in ("", cluster.release):
        return f"production was upgraded to DSM {cluster.release} since the last visit"
    return "the master key was rotated since the last visit" if cluster and found.era < cluster.era else ""


def _configured(host: str, site: Site, from_any_host: bool = False) -> Step | None:
    """The host has a config.yaml, which a recovery needs, if a member of production has one."""
    having = [name for name in site.nodes if f"{CONFIG} on {name}" not in site.unset]
    members = [name for name in having if site.nodes[name].cluster == site.production().cluster]
    source = next(iter(members + having if from_any_host else members), "")
    return Step("configure", host, source) if host not in having and source else None


def fail_over(goal: Goal, site: Site) -> Step | None:
    """The host has the backup that people ask for, by default the best that it opens, and its keys decrypt there.

    A recovery that is on the host stays, unless people start over or ask for another backup.
    """
    node, here = site.nodes[goal.host], site.on(goal.host)
    if not here:
        return _chosen(goal, site, RECOVERY) or _configured(goal.host, site, True) or _created(goal, site, RECOVERY)
    if is_given_up(goal, here, site) or (here.recovers and is_unwanted(here, goal.wish, site)):
        return _read_again(goal, site) or _wiped_whole(here, goal.host, site)
    is_member = node.name in here.members - here.guests
    if is_member and here.purpose == RECOVERY and not here.generation:
        return _filled(goal, here, site)
    is_production = is_member and bool(here.generation) and here.name == site.production().cluster
    may_start = is_starting_recovery(here) and not goal.accepts("STRANDED_MEMBER")
    if is_production and not is_unwanted(here, goal.wish, site) and (here.works or may_start):
        return _awaited(goal, site)
    # The host is used for something else. The rules of this step say whose word it takes to wipe that.
    return Step("reset", goal.host, here.name)


def open_service(goal: Goal, site: Site) -> Step | None:
    """Clients use the cluster on the host. If a person stands for that, it is production, and makes backups.

    What needs the store is left to a later run while the store cannot be written.
    """
    if step := fail_over(goal, site):
        return step
    here = site.clusters[site.nodes[goal.host].cluster]
    if goal.named and here.name != site.production().cluster:
        return Step("accept", goal.host, _next_generation(here, site))
    if goal.named and here.restored and _is_unrecorded(here, site):
        return Step("accept", goal.host, here.generation)
    if step := _connected(here, site):
        return step
    if not serves(here, site):
        return Step("redirect", goal.host, joined(here.up))
    if not goal.named or not takes_backups(site):
        return None
    return _noted(here, site) or (None if here.delivers else Step("deliver", goal.host))


def rehearse(goal: Goal, site: Site) -> Step | None:
    """The newest backup has opened on the host in this run, and the host is empty again unless that cluster is kept.

    What an earlier run has left is wiped first. Going on with it would measure only a part of the recovery time.
    """
    node, here = site.nodes[goal.host], site.on(goal.host)
    if goal.proved and goal.keep:
        return None
    is_of_this_run = goal.did("create")
    if here and here.purpose == REHEARSAL and is_of_this_run and not here.proved and not goal.proved:
        return _filled(goal, here, site)
    if node.cluster:
        return Step("reset", goal.host, node.cluster)
    if goal.proved:
        return Step("connect", goal.host) if node.isolated else None
    return _chosen(goal, site, REHEARSAL) or _created(goal, site, REHEARSAL)


def try_node(goal: Goal, site: Site) -> Step | None:
    """This run has created a cluster on the isolated host, and looked at it. The host is empty again."""
    if site.nodes[goal.host].cluster or node_test.is_over(goal):
        return node_test.next_step(goal, site)
    return _configured(goal.host, site) or _created(goal, site, REHEARSAL)


def expand(goal: Goal, site: Site) -> Step | None:
    """The host is a member of the cluster on another host, by default of the recovery, or that one is large enough."""
    cluster = site.on(goal.peer) if goal.peer else recovery(site)
    if not cluster:
        return Step("join", goal.host)
    if is_starting_recovery(cluster):
        return Step("await", next(name for name in site.nodes if site.on(name) == cluster), cluster.name)
    enough = not goal.peer and len(cluster.up) >= goal.size and site.nodes[goal.host].name not in cluster.members
    return None if enough else _member(goal.host, cluster, site)


def replace(goal: Goal, site: Site) -> Step | None:
    """The host is a member of production in place of a broken node.

    This is a move of one node. A node that is down is removed first, because no node can join while one is down.
    """
    cluster, node = site.clusters.get(site.production().cluster), site.nodes[goal.host].name
    if not cluster or not cluster.works:
        return Step("wait", what=site.production().cluster)
    broken = next((one for one in sorted(cluster.members - goal.lost - {node}) if alike(one, goal.broken)), "")
    if broken and broken not in cluster.up:
        return Step("remove", broken, cluster.name)
    if step := _grown(goal, [goal.host], cluster, site):
        return step
    # A repair needs all members. It is due before the last node with a write leaves, and after one has fetched data.
    needs_repair = cluster.members == cluster.up and (bool(broken) or goal.did("replicate"))
    if needs_repair and (step := _repaired(goal, cluster)):
        return step
    if not serves(cluster, site) or (broken in site.service and not site.balanced):
        return Step("redirect", goal.host, joined(cluster.members - {broken}))
    if broken:
        return _lowered_for(broken, goal, cluster) or Step("remove", broken, cluster.name)
    return _emptied(site.nodes, cluster, site) or _lowered(goal, cluster) or _noted(cluster, site)


def move(goal: Goal, site: Site) -> Step | None:
    """Production has exactly these members, clients use them, and the hosts that left are prepared DR nodes.

    People allow that in three stages: nodes join, clients follow (``opens``), the others leave (``named``). On the way,
    both sites have the same number of members once. Losing either stops writes then, so no backup is waited for.
    """
    cluster = site.clusters.get(site.production().cluster)
    if not cluster or not cluster.works:
        return Step("wait", what=site.production().cluster)
    if dead := sorted((cluster.members - cluster.up) & goal.lost):
        return Step("remove", dead[0], cluster.name)
    staying, leaving = sides(goal, site)
    tied, over = len(staying) == len(leaving), len(staying) > len(leaving)
    if leaving and not tied and site.store and cluster.name not in {one.cluster for one in site.store.accepted}:
        return Step("enrol", what=cluster.name)
    left = [name for name in site.nodes if name not in goal.hosts and may_leave(goal, site.nodes[name].name, site)]
    # The node that makes both sites equal waits for the second stage. A single node is outnumbered at once.
    hosts = sorted(goal.hosts, key=lambda name: site.nodes[name].name not in staying)
    early = hosts[: len(leaving) - 1] if 1 < len(leaving) > len(staying) else hosts
    if step := _emptied(left, cluster, site) or _cleared(goal, cluster, site) or _grown(goal, early, cluster, site):
        return step
    led = not leaving or (goal.did("redirect") if site.balanced else site.service <= staying)
    if not tied and not (led and over) and (step := _secured(goal, cluster, site)):
        return step
    if not goal.opens:
        return None
    if step := _grown(goal, hosts, cluster, site):
        return step
    if not led:
        return _checked(goal, cluster) or Step("redirect", goal.hosts[0], joined(staying))
    if over and not goal.named:
        return _probed(goal) if goal.did("remove") else None
    if leaving:
        newer = _secured(goal, cluster, site, again=True) if over else None
        return newer or _lowered(goal, cluster) or _leaves(goal, leaving, cluster, site)
    step = _lowered(goal, cluster) or (_probed(goal) if goal.did("remove") else None)
    return step or next(filter(None, (_configured(name, site) for name in left)), None) or _noted(cluster, site)


def abort(goal: Goal, site: Site) -> Step | None:
    """No host that responds has a recovery or a rehearsal, and none is isolated without a cluster.

    If the recovery on the host was accepted, the cluster that it replaced is production again first.
    """
    opened = site.on(goal.host) if goal.host else None
    if opened and is_given_up(goal, opened, site) and (step := _taken_back(opened, site)):
        return step
    # The host that people confirmed comes last, so that they can name it again if the run is interrupted.
    for name, node in sorted(site.nodes.items(), key=lambda one: (one[0] == goal.host, one[0])):
        here = site.on(name)
        if here and is_given_up(goal, here, site):
            return Step("reset", name, node.cluster)
        if node.isolated and not (here and (here.purpose or here.generation)):
            return Step("connect", name)
    return None


def salvage(goal: Goal, site: Site) -> Step | None:
    """The store has a last backup of each former production that responds."""
    former = [one for one in site.clusters.values() if is_former(one, site)]
    if not former:
        return Step("salvage")
    return next((Step("salvage", what=one.name) for one in former if unsaved(one, site)), None)


def ship(goal: Goal, site: Site) -> Step | None:
    """The store knows production, has all deliveries, and has read them."""
    if site.store and not knows_production(site):
        return Step("enrol", what=site.production().cluster)
    if site.waiting or site.waiting is None or not site.store:
        return Step("ship")
    return next((Step("verify", what=one.number) for one in site.backups if one.whole is None), None)


def prune(goal: Goal, site: Site) -> Step | None:
    """The store has no backups that the retention policy lets go, except those of unknown clusters or worth keeping."""
    kept = worth_keeping(site)
    if not knows_production(site):
        return Step("enrol", what=site.production().cluster)
    if unread := [one for one in kept if one.whole is None]:
        return Step("verify", what=unread[0].number)
    going = (one for one in newest_first(site) if one.expired and one not in kept)
    return next((Step("prune", what=one.number) for one in going), None)


def status(goal: Goal, site: Site) -> Step | None:
    """Clients use production. If they cannot, people are told which nodes to start."""
    if any(serves(one, site) for one in site.clusters.values()):
        return None
    return Step("wait", what=site.production().cluster)


def declare(goal: Goal, site: Site) -> Step | None:
    """The cluster on the host, which clients use, counts as production."""
    here, production = site.on(goal.host), site.production()
    if here and not here.works and here.name == production.cluster:
        return Step("wait", what=here.name)
    may_be_used = site.balanced and not site.served_elsewhere
    if not here or here.name != production.cluster or not (may_be_used or serves(here, site)):
        return Step("accept", goal.host, _next_generation(here, site))
    if _is_unrecorded(here, site):
        return Step("accept", goal.host, here.generation)
    if site.store and not knows_production(site):
        return Step("enrol", what=production.cluster)
    return _connected(here, site)


GOALS: dict[str, t.Callable[[Goal, Site], Step | None]] = {
    "prepare": prepare,
    "fail_over": fail_over,
    "open": open_service,
    "rehearse": rehearse,
    node_test.GOAL: try_node,
    "expand": expand,
    "move": move,
    "replace": replace,
    "abort": abort,
    "salvage": salvage,
    "ship": ship,
    "prune": prune,
    "declare": declare,
    "status": status,
}


def next_step(goal: Goal, site: Site) -> Step | None:
    """Return the next step to a goal. Every goal takes a last backup before it wipes a former production.

    One from an earlier run is not enough while another can be taken, because clients may have reached that cluster.
    """
    step = GOALS[goal.do](goal, site)
    here = site.on(step.on) if step and step.do == "reset" else None
    if not step or not here or not is_former_member(step.on, goal, site):
        return step
    last_backup = Step("salvage", what=here.name)
    is_waived = not goal.accept.isdisjoint(("WRITES_MISSING", f"WRITES_MISSING:{here.name[:SHORT]}"))
    can_be_taken = here.works and site.can_record and "dsm_backup_now_argv" not in site.unset
    return last_backup if can_be_taken and not is_waived and last_backup not in goal.done else step


# -- parts of several goals -------------------------------------------------------------------------------------------


def _chosen(goal: Goal, site: Site, purpose: str) -> Step | None:
    """The backup that the host gets was read, and there is one."""
    backup = _backup(goal, site, purpose)
    if not backup:
        return Step("restore", goal.host, 0)
    # If the store cannot note a result, the restore finds out what is damaged.
    unread = backup.whole is None and site.can_record
    return Step("verify", what=backup.number) if unread else None


def _backup(goal: Goal, site: Site, purpose: str) -> Backup | None:
    node = site.nodes[goal.host]
    found = best(site, node, goal.wish)
    return found if found or purpose == REHEARSAL else doubtful(site, node, goal.wish)


def _created(goal: Goal, site: Site, purpose: str) -> Step:
    """The host is isolated and has an empty cluster."""
    return Step("create", goal.host, purpose) if site.nodes[goal.host].isolated else Step("isolate", goal.host)


def _filled(goal: Goal, here: Cluster, site: Site) -> Step | None:
    """The cluster has a backup, and it is proved that keys decrypt there.

    Its API does not matter before the restore: a new cluster has neither the certificate nor the apps of production.
    """
    if here.restored:
        return _awaited(goal, site) or _proved(goal, here, site)
    if here.spoiled or (here.begun and is_unwanted(here, goal.wish, site)):
        return Step("reset", goal.host, here.name)
    if not here.begun and (step := _chosen(goal, site, here.purpose)):
        return step
    backup = site.backup(here.begun) if here.begun else _backup(goal, site, here.purpose)
    return Step("restore", goal.host, backup.number if backup else 0)


def _awaited(goal: Goal, site: Site) -> Step | None:
    """DSM has started in the restored cluster on the host. If only the host is behind, it is waited for once."""
    node = site.nodes[goal.host]
    here = site.clusters[node.cluster]
    is_behind = bool(here.purpose) and node.name not in here.up and not goal.did("await")
    return Step("await", goal.host, here.name) if is_behind or not here.works else None


def _proved(goal: Goal, here: Cluster, site: Site) -> Step | None:
    """The canary keys decrypt. If they cannot be checked in a recovery, a person may stand for its keys."""
    has_failed = CANARY in site.unset or goal.did("prove", "restore")
    is_accepted = here.purpose == RECOVERY and goal.accepts("CANARY_NOT_PROVED")
    return None if here.proved or (has_failed and is_accepted) else Step("prove", goal.host)


def _read_again(goal: Goal, site: Site) -> Step | None:
    """The backup that replaces a recovery was read in this run, because it may have been damaged meanwhile."""
    backup = _backup(goal, site, RECOVERY)
    if not backup or not site.can_record or goal.did("reset"):
        return None
    step = Step("verify", what=backup.number)
    return None if step in goal.done else step


def _wiped_whole(here: Cluster, host: str, site: Site) -> Step:
    """No host keeps a recovery, because it would go on there. The host that people confirmed comes last."""
    hosts = [name for name in sorted(site.nodes) if site.nodes[name].cluster == here.name]
    return Step("reset", min(hosts, key=lambda name: name == host), here.name)


def _taken_back(opened: Cluster, site: Site) -> Step | None:
    """The cluster that an accepted recovery has replaced is production again, also in the event log."""
    former = replaced_by(opened, site)
    if not former or not opened.generation:
        return None
    if former.name == site.production().cluster:
        return _noted(former, site)
    host = next(name for name, one in site.nodes.items() if site.on(name) == former and one.name in former.up)
    return Step("accept", host, _next_generation(former, site))


def _is_unrecorded(here: Cluster, site: Site) -> bool:
    """Whether a cluster became production while the store could not record that, and it can now."""
    recorded = {one.cluster for one in site.store.accepted} if site.store else set()
    return bool(here.generation and recorded) and site.can_record and here.name not in recorded


def _next_generation(here: Cluster | None, site: Site) -> int:
    """Return a number above that of every production, also if nothing but the recovery knows of the last one."""
    return 1 + max(site.production().generation, here.replaces if here else 0)


def _connected(here: Cluster, site: Site) -> Step | None:
    """No node of the cluster is isolated."""
    isolated = (name for name, node in site.nodes.items() if node.isolated and node.cluster == here.name)
    return next((Step("connect", name) for name in isolated), None)


def _member(host: str, cluster: Cluster, site: Site) -> Step | None:
    """The host is a member of the cluster, for good."""
    node = site.nodes[host]
    if not cluster.works:
        return Step("wait", what=cluster.name)
    if wiped(node, cluster):
        return Step("remove", node.name, cluster.name)
    if node.name in cluster.members:
        settled = node.name not in cluster.guests | cluster.unrecorded
        return None if settled else Step("adopt", node.name, cluster.name)
    if node.cluster:
        return Step("reset", host, node.cluster)
    hidden = bool(cluster.purpose) and not cluster.generation
    # The command may be meant for the DR node alone. No client knows the others yet.
    if hidden and not node.isolated and "dsm_isolate_argv" not in dict(node.misdirected):
        return Step("isolate", host)
    if node.isolated and not hidden:
        return Step("connect", host)
    return Step("join", host, cluster.name)


def _emptied(hosts: t.Iterable[str], cluster: Cluster, site: Site) -> Step | None:
    """None of these hosts keeps the data of a cluster that it has left."""
    left = (name for name in hosts if site.on(name) == cluster and site.nodes[name].name not in cluster.members)
    return next((Step("reset", name, cluster.name) for name in left), None)


def _noted(cluster: Cluster, site: Site) -> Step | None:
    """The store has the present members. On the first day, it does not know production yet."""
    noted = not site.store or not site.store.accepted or not site.can_record or knows_production(site)
    return None if noted else Step("enrol", what=cluster.name)


# -- parts of a move ---------------------------------------------------------------------------------------------------


def _cleared(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """The hosts have no other cluster, whose nodes would talk to those that join."""
    others = ((name, here) for name in goal.hosts if (here := site.on(name)) and here != cluster)
    return next((Step("reset", name, here.name) for name, here in others), None)


def _grown(goal: Goal, hosts: t.Sequence[str], cluster: Cluster, site: Site) -> Step | None:
    """The hosts are members, and each gets its copies of the data before the next one joins."""
    moving = bool(sides(goal, site)[1] or goal.broken) or goal.did("join")
    # A data centre has fewer copies than nodes on purpose while one of its nodes is about to leave.
    lowered = goal.last("lower").what if goal.did("lower", "remove", "join") else None
    for host in hosts:
        node, copies = site.nodes[host].name, cluster.copies
        if step := _member(host, cluster, site):
            return step
        if moving and copies and copies.lacks(node) and copies.places[node] != lowered:
            return Step("replicate", node, copies.places[node], len(copies.nodes(copies.places[node])))
    return _connected(cluster, site)


def _secured(goal: Goal, cluster: Cluster, site: Site, again: bool = False) -> Step | None:
    """The store has a recent backup that each node that leaves opens. ``again``: taken since clients have moved."""
    seats = {one.seat for one in site.nodes.values() if one.name in sides(goal, site)[1] & cluster.up}
    taken = goal.did("back_up", "join", "redirect")

    def fits(one: Backup) -> bool:
        present = one.cluster == cluster.name and one.whole is not False and (taken or not one.old)
        return present and not one.suspect and all(seat.among(one.sealed) for seat in seats)

    if taken and any(map(fits, site.waiting or ())):
        return Step("ship")
    found = next((one for one in reversed(site.backups) if fits(one) and one.era >= cluster.era), None)
    if not found or (not taken and (again or goal.did("join"))):
        return _repaired(goal, cluster) or Step("back_up", what=cluster.name)
    return None if found.whole else Step("verify", what=found.number)


def _repaired(goal: Goal, cluster: Cluster) -> Step | None:
    """All copies are complete. That shows nowhere, so each run that relies on it repairs them.

    A repair counts for the members of that time, because another run may have added a node since.
    """
    moved = ("remove",) if cluster.copies and cluster.copies.are_shared() else ()
    whole = goal.did("repair", "join", "replicate", *moved) and cluster.members <= {*goal.last("repair").on.split(",")}
    return None if whole else Step("repair", joined(cluster.members), cluster.name)


def _probed(goal: Goal) -> Step | None:
    """A value was written, and read as clients do, since the last change."""
    return None if goal.did("probe", "join", "remove", "lower", "back_up") else Step("probe", goal.hosts[0])


def _checked(goal: Goal, cluster: Cluster) -> Step | None:
    return _repaired(goal, cluster) or _probed(goal)


def _lowered(goal: Goal, cluster: Cluster) -> Step | None:
    """No keyspace counts on the copies of nodes that have left."""
    place = cluster.copies.surplus() if cluster.copies else ""
    return Step("lower", goal.first, place, len(cluster.copies.nodes(place))) if cluster.copies and place else None


def _lowered_for(node: str, goal: Goal, cluster: Cluster) -> Step | None:
    """The keyspaces do not count on the copy of a node that the database has just refused to let go."""
    copies, removal = cluster.copies, Step("remove", node, cluster.name)
    has_failed_once = goal.done.count(removal) == 1 and goal.did("remove", "lower")
    if not copies or node not in copies.places or not has_failed_once:
        return None
    return Step("lower", goal.first, copies.places[node], len(copies.nodes(copies.places[node])) - 1)


def _leaves(goal: Goal, leaving: frozenset[str], cluster: Cluster, site: Site) -> Step:
    """The next node leaves: spare nodes first, and last the DR node, which is known to open backups."""

    def worth(name: str) -> tuple[int, int]:
        seats = [(one.seat, backup) for one in site.nodes.values() if one.name == name for backup in site.backups]
        return sum(seat.among(one.opened) for seat, one in seats), sum(seat.among(one.copies) for seat, one in seats)

    node = min(sorted(leaving, reverse=True), key=worth)
    return _lowered_for(node, goal, cluster) or _checked(goal, cluster) or Step("remove", node, cluster.name)


# -- questions that rules ask, too -------------------------------------------------------------------------------------


def recovery(site: Site) -> Cluster | None:
    """Return the cluster that grows after a failover: a recovery that is under way, else one that became production.

    Of several recoveries, it is the one that clients use, else the one with the newest data.
    """
    restored = [one for one in site.clusters.values() if one.purpose == RECOVERY and one.restored]
    found = [one for one in restored if one.state != NO_MAJORITY and not is_abandoned(one, site)]
    order = [one.content for one in newest_first(site)]
    age = {one.name: order.index(one.restored) if one.restored in order else -1 for one in found}
    found.sort(key=lambda one: (not one.recovers, not serves(one, site), not one.works, age[one.name]))
    return next(iter(found), None)


def is_abandoned(here: Cluster, site: Site) -> bool:
    """Whether another cluster has become production since a recovery was restored, and clients do not use it."""
    if here.name == site.production().cluster or serves(here, site):
        return False
    # Any recovery replaces the first production at least.
    return bool(here.restored) and max(here.generation, here.replaces, 1) < site.production().generation


def is_starting_recovery(here: Cluster) -> bool:
    """Whether a restored cluster does not serve, and may do so by itself soon."""
    return bool(here.purpose == RECOVERY and here.restored) and not here.works and here.state != NO_MAJORITY


def is_given_up(goal: Goal, here: Cluster, site: Site) -> bool:
    """Whether the command says to wipe a cluster that this collection created: by starting over, or by cancelling."""
    is_on_host = goal.host in site.nodes and site.nodes[goal.host].cluster == here.name
    is_production = here.name == site.production().cluster
    if goal.do == "abort":
        # A cancellation that was interrupted has made the replaced cluster production again.
        is_taken_back = here.replaces == site.production().generation
        return bool(here.purpose) and (not here.generation or (is_on_host and (is_production or is_taken_back)))
    starts_over = goal.over and goal.do in ("fail_over", "open")
    return starts_over and is_on_host and here.purpose == RECOVERY and (not here.generation or is_production)


def replaced_by(opened: Cluster, site: Site) -> Cluster | None:
    """Return the production that a recovery was restored for, if that works."""
    others = (one for one in site.clusters.values() if one != opened and one.works and one.generation)
    return next((one for one in others if one.generation == opened.replaces), None)


def sides(goal: Goal, site: Site) -> tuple[frozenset[str], frozenset[str]]:
    """Return the members of production that stay when it moves, and those that leave."""
    cluster = site.clusters.get(site.production().cluster)
    if goal.do != "move" or not cluster or not cluster.works:
        return NONE, NONE
    wanted = {site.nodes[name].name if name in site.nodes else name for name in goal.hosts}
    return cluster.members & wanted, cluster.members - wanted


def is_tied(goal: Goal, site: Site) -> bool:
    """Whether production has as many members at the site that it leaves as at the other one."""
    staying, leaving = sides(goal, site)
    return 0 < len(staying) == len(leaving)


def may_leave(goal: Goal, node: str, site: Site) -> bool:
    """Whether a person has named a node as one that leaves, by any of its names."""
    names = [node, *(name for name, one in site.nodes.items() if one.name == node)]
    return goal.leaving is None or not goal.leaving.isdisjoint(names)


def is_former(here: Cluster, site: Site) -> bool:
    """Whether a cluster was production until another one replaced it."""
    return 0 < here.generation < site.production().generation


def is_former_member(host: str, goal: Goal, site: Site) -> bool:
    """Whether a host is a member of a former production, unless this run gives that up."""
    here = site.on(host)
    is_member = here is not None and site.nodes[host].name in here.members
    return here is not None and is_member and is_former(here, site) and not is_given_up(goal, here, site)


def holds_last_writes(host: str, goal: Goal, site: Site) -> bool:
    """Whether a host is such a member, and the store has no last backup of that cluster."""
    return is_former_member(host, goal, site) and unsaved(site.clusters[site.nodes[host].cluster], site)


def unsaved(here: Cluster, site: Site) -> bool:
    """Whether a cluster is a former production, and the store lacks what clients wrote there last."""
    saved = any(one.last and one.whole and one.cluster == here.name for one in site.backups)
    return is_former(here, site) and not saved


def wiped(node: Node, cluster: Cluster) -> bool:
    """Whether a cluster lists a node that lost its state since."""
    return cluster.works and node.name in cluster.members and node.cluster != cluster.name


def takes_backups(site: Site) -> bool:
    """Whether the store can be written, and is no empty directory where its disk should be."""
    return site.can_record and site.store is not None and bool(site.store.accepted or site.store.backups)


def knows_production(site: Site) -> bool:
    """Whether the event log of the store has the present production with its present members."""
    return site.store is not None and site.production() in site.store.accepted


def reached(cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the members of a working cluster that clients reach through the service name."""
    if not cluster.works:
        return frozenset()
    return site.service & cluster.up - {node.name for node in site.nodes.values() if node.isolated}


def serves(cluster: Cluster, site: Site) -> bool:
    """Whether clients use this cluster and no other."""
    return site.service <= cluster.members and bool(reached(cluster, site))


def joined(names: t.Iterable[str]) -> str:
    return ",".join(sorted(names))
