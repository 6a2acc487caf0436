# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What must be true before a step: why a host may not be wiped, a node not leave, clients not be redirected. Pure.

Rules belong to steps, not to goals. Every reset of a host has to pass the same rules. The
table :data:`RULES` at the end says which rules each step has. The first sentence of a rule is its reason.
"""

from __future__ import annotations

import typing as t

from .._base.playbooks import ATTESTED
from .._base.reasons import Reason
from .._cluster import topology
from .._lifecycle.guards import NO_REMOVAL_WITHOUT_QUORUM
from . import losses
from .appliance_rules import cluster_is_understood, config_fits, node_can_be_spared
from .backups import against, as_good, best, is_unwanted, may_try, newer_delivery, newer_in_store, newer_than
from .copies import ENOUGH
from .goals import holds_last_writes, is_given_up, is_tied, joined, may_leave, reached, replaced_by, serves, sides
from .site import CANARY, CONFIG, NEVER, NO_MAJORITY, RECOVERY, REHEARSAL, Cluster, Node, Site
from .steps import LOST, OLDER, TIME, Goal, Refusal, Step, Way

Rule = t.Callable[[Goal, Step, Site], t.Iterator[Refusal]]


# -- reset: the host is wiped ------------------------------------------------------------------------------------------


def serves_nobody(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """What clients use is never wiped."""
    here, node = site.on(step.on), site.nodes[step.on]
    if not here or node.name not in here.members:
        return
    code = "NODE_SERVES" if here.name == site.production().cluster else "SERVICE_LEADS_HERE"
    why = f"clients use the cluster on {step.on}"
    lead_away = "go_on_or_lead_away" if goal.over else "lead_away"
    if not here.recovers and not is_given_up(goal, here, site):
        if reached(here, site):
            yield Refusal(code, step.on, why, Way("other_host", step.on))
    # Isolation can be lifted at any time, so that giving up a recovery depends on the service name alone.
    elif site.service & here.members and _clients_may_have_left(here, site):
        why = f"clients were redirected to the cluster on {goal.host}, and nothing shows that they have left it"
        yield Refusal(code, here.name, why, Way(lead_away, goal.host), LOST)
    elif site.service & here.members:
        why = f"the service name leads to the cluster on {goal.host or step.on}"
        yield Refusal(code, here.name, why, Way(lead_away, goal.host or step.on))


def _clients_may_have_left(here: Cluster, site: Site) -> bool:
    """Whether only the records lead to a cluster, and it is not the only one that could answer there."""
    another_works = any(one.works for one in site.clusters.values() if one != here)
    return site.assumed and (another_works or not site.service_answers)


def a_person_allows_it(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Only a person's word wipes data. Each cluster that is not disposable has a reason against it here."""
    here, node, production = site.on(step.on), site.nodes[step.on], site.production()
    if not here or _is_disposable(here, node, site):
        return
    if is_given_up(goal, here, site) or (here.purpose == RECOVERY and not here.generation):
        yield from _against_wiping_a_recovery(goal, step, here, site)
    elif here.name == production.cluster:
        yield _against_wiping_a_member(step, here, site)
    elif here.generation:
        why = f"{step.on} has the data of a former production, some of which may exist nowhere else"
        yield Refusal("RETIRED_MEMBER", step.on, why, Way("say", what=f"to wipe it, add {ATTESTED}"), LOST)
    else:
        why = f"{step.on} has a cluster that neither the store nor its own nodes describe"
        why += f" (it has {', '.join(node.state_files)})" if node.state_files else ""
        yield Refusal("NODE_UNKNOWN", step.on, why, Way("look", step.on), LOST)


def _is_disposable(here: Cluster, node: Node, site: Site) -> bool:
    """Whether a host has a rehearsal, a new cluster without data, or what is left after its removal from production."""
    if here.purpose and not here.generation:
        return here.purpose == REHEARSAL or not here.content
    return here.name == site.production().cluster and node.name not in here.members


def _against_wiping_a_member(step: Step, here: Cluster, site: Site) -> Refusal:
    """A member of production is removed before it is wiped. If production does not work, it may have the only copy."""
    if not here.works:
        why = f"{step.on} is a member of production, and may have the last copy of its data: {here.why}"
        return Refusal("STRANDED_MEMBER", step.on, why, _revival(here), LOST)
    if site.nodes[step.on].name in here.guests:
        why = f"{step.on} is a member of production, because its preparation was interrupted"
        return Refusal("NODE_IN_PRODUCTION", step.on, why, Way("prepare", step.on))
    if here.purpose:
        way = Way("say", what=f"choose another host than {step.on}, or undo the failover (docs/way-back.md)")
        return Refusal("NODE_IN_PRODUCTION", step.on, f"{step.on} is a member of production", way)
    return Refusal("NODE_IN_PRODUCTION", step.on, f"{step.on} is a member of production", Way("other_host", step.on))


def _revival(here: Cluster) -> Way:
    """Return what brings a cluster back that does not serve."""
    if here.distrusted:
        return Way("trust")
    return Way("start", joined(here.missing)) if here.missing else Way("pods", min(here.members, default=""))


def _against_wiping_a_recovery(goal: Goal, step: Step, here: Cluster, site: Site) -> t.Iterator[Refusal]:
    """A recovery is wiped by starting over or by cancelling it, and with a name: clients may have used it."""
    if goal.do not in ("fail_over", "open", "abort"):
        way = Way("abort_on_spare" if goal.do == "expand" else "abort", step.on)
        yield Refusal("NODE_HOLDS_RECOVERY", step.on, f"{step.on} has a recovery", way)
        return
    production = site.clusters.get(site.production().cluster)
    works = production is not None and production.works and production != here
    # Production has what its own backups have. It may have been restored from an older one of its predecessor.
    own = {one.content for one in site.backups if production and one.cluster == production.name}
    superseded = works and site.production().generation == here.replaces and here.restored in own
    can_be_repeated = any(as_good(site, one, here) for one in site.nodes.values() if one.cluster == here.name)
    if goal.do == "abort" and here.restored and here.state != NO_MAJORITY and not works:
        why = f"production does not respond, and {step.on} has its data"
        yield Refusal("PRODUCTION_SILENT", step.on, why, Way("fail_over", step.on))
    elif here.restored and not superseded and not can_be_repeated:
        why = f"the recovery on {step.on} may have data that exists nowhere else"
        yield Refusal("ONLY_COPY", step.on, why, Way("ship"), LOST)
    if not is_given_up(goal, here, site) and is_unwanted(here, goal.wish, site):
        backup = site.backup(here.content)
        why = f"{goal.host} has backup {backup.name if backup else here.content}, and another one was requested"
        why += ". Going on wipes that recovery"
        # Redirecting clients never restores over a recovery by the way.
        harm = LOST if goal.do == "fail_over" else ""
        yield Refusal("OTHER_BACKUP_RESTORED", goal.host, why, Way("start_over", step.on), harm)
        if site.nodes[step.on].isolated or not harm:
            return
    why = f"clients may have written to the recovery on {step.on}, and nobody has confirmed that they did not"
    yield Refusal("NOT_ATTESTED", step.on, why, Way("attest", step.on), LOST)


def last_writes_are_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A former production alone has the keys made after the restored backup.

    Until the store has them, it keeps the majority that a last backup needs.
    """
    here = site.on(step.on)
    if not here or not holds_last_writes(step.on, goal, site):
        return
    left = here.up - site.reused(here.name) - {site.nodes[step.on].name}
    if here.works and 2 * len(left) > len(here.members):
        return
    production = site.clusters.get(site.production().cluster)
    restored = site.backup(production.restored) if production else None
    lost = f"what clients wrote there after {restored.taken if restored and restored.taken else 'its last backup'}"
    if here.works:
        why = f"the former production has no last backup, and no majority without {step.on}: {lost} would be lost"
        yield Refusal("WRITES_MISSING", here.name, why, _against_a_last_backup(site), LOST)
    else:
        why = f"the former production has no majority for a last backup: {lost} would be lost"
        yield Refusal("WRITES_MISSING", here.name, why, _revival_of_former(here, site), LOST)


def _against_a_last_backup(site: Site) -> Way:
    """Return what has to be repaired so that a former production that works can be saved."""
    if site.store is None:
        return _other_store(site)
    if site.store.problem:
        return Way("free", "store")
    if "dsm_backup_now_argv" in site.unset:
        return Way("set", what="dsm_backup_now_argv")
    return Way("say", what="check that the store can read dsm_former_sources, where that cluster delivers")


def _revival_of_former(here: Cluster, site: Site) -> Way:
    """Return what brings a former production back, if enough of its nodes still have its data."""
    members = next((one.members for one in site.accepted() if one.cluster == here.name), here.members) | here.members
    emptied = members & site.reused(here.name)
    if 2 * len(emptied) >= len(members):
        return Way("say", what=f"{joined(emptied)} have lost its data, so only the vendor could still save it")
    silent = joined(members - emptied - here.up)
    return Way("trust") if here.distrusted else Way("start_former", silent or "its other nodes")


def leaves_nothing_behind(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A host that is down keeps its copy of the recovery, and starts it again when it returns."""
    here = site.on(step.on)
    silent = here.members - {node.name for node in site.nodes.values()} if here else None
    if goal.do == "abort" and here and here.purpose == RECOVERY and silent:
        why = f"{joined(silent)} does not respond, and would keep the restored data"
        yield Refusal("MEMBER_SILENT", here.name, why, Way("start", joined(silent)), TIME)


# -- visit, join, wait: a cluster gets a member ------------------------------------------------------------------------


def all_members_up(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """DSM lets nobody join while a member is down, and without a majority nothing can be changed."""
    cluster = site.clusters.get(str(step.what))
    production = site.production()
    down = cluster.members - cluster.up - goal.lost if cluster else frozenset[str]()
    if goal.do == "expand" and not goal.peer:
        down = frozenset()  # A recovery that has lost a node needs another one all the more.
    if goal.do == "expand" and not step.what:
        why = "no recovery with a majority responds, so there is nothing to join"
        yield Refusal("NO_HEALTHY_MEMBER", step.on, why, Way("fail_over"))
    elif not step.what:
        yield Refusal("CLUSTER_UNKNOWN", step.on, "nothing that responds tells which cluster this is", Way("wait"))
    elif goal.do in ("move", "replace") and not (cluster and cluster.works):
        why = "production has no majority that responds"
        yield Refusal("QUORUM_LOST", str(step.what), why, Way("say", what=NO_REMOVAL_WITHOUT_QUORUM))
    elif cluster and cluster.distrusted:
        yield _distrusted(cluster)
    elif not cluster or not cluster.works:
        ours = step.what == production.cluster
        who = joined(production.members if ours else cluster.members if cluster else ())
        read = " and can only read" if cluster and cluster.reads else ""
        why = f"{'production' if ours else 'the cluster'} ({who or 'unknown'}) has no majority{read}"
        way = _revival(cluster) if cluster else Way("start" if ours else "abort", who)
        if ours and production.members and production.members <= site.reused(production.cluster):
            why, way = f"production ({who}) was wiped", Way("look")
        elif ours and (heard := joined(site.heard & production.members)):
            why, way = f"{heard}: its API responds, and nothing tells which cluster that is", Way("look", heard)
        yield Refusal("NO_HEALTHY_MEMBER", str(step.what), why, way)
    elif down:
        why = f"{joined(down)}: down in that cluster"
        yield Refusal("OTHER_NODE_DOWN", str(step.what), why, Way("start_or_lose", joined(down)))
    elif step.do == "visit" and len(cluster.members) + 1 >= 2 * len(cluster.up) < 2 * len(cluster.members):
        lost = joined(cluster.members - cluster.up)
        why = f"{lost}: down in production, which would depend on {step.on}, and could not remove it again"
        yield Refusal("OTHER_NODE_DOWN", str(step.what), why, Way("replace", lost))


def _distrusted(cluster: Cluster) -> Refusal:
    why = f"its members respond, but their API certificate is not trusted: {cluster.distrusted}"
    return Refusal("API_CERTIFICATE", cluster.name, why, Way("trust"))


def clients_arrive(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Waiting does not help a cluster that works, and that clients do not reach."""
    cluster = site.clusters.get(str(step.what))
    if cluster and cluster.works:
        way = Way("say", what=f"lead the service name, or its load balancer, to {joined(cluster.up)}")
        yield Refusal("CLIENTS_ELSEWHERE", "service", "the service name leads to no node of production", way)


def can_start(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A run only waits for a cluster if it could see it start, and enough of its hosts are up for that."""
    cluster = site.clusters[str(step.what)]
    if cluster.distrusted:
        yield _distrusted(cluster)
    elif cluster.state == NO_MAJORITY:
        why = f"the recovery on {step.on} has no majority: {cluster.why}"
        yield Refusal("NO_HEALTHY_MEMBER", cluster.name, why, Way("start_or_give_up", joined(cluster.missing)))


def one_change_at_a_time(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """While a node joins or leaves, another change can lose data."""
    cluster = site.clusters.get(str(step.what))
    if cluster and (moving := joined(cluster.moving - {site.nodes[step.on].name})):
        why = f"{moving} is joining or leaving the cluster: another run works on it, or a run was interrupted"
        yield Refusal("MEMBERSHIP_CHANGING", str(step.what), why, Way("finish", moving), TIME)


def can_leave_again(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """People may require a number of members that production keeps when a DR node leaves it."""
    cluster = site.clusters.get(str(step.what))
    size = len(cluster.members - cluster.guests) if cluster and cluster.works else None
    if size is not None and size < goal.minimum_size:
        why = f"production has {size} of at least {goal.minimum_size} nodes, so {step.on} could not leave it again"
        yield Refusal("BELOW_MINIMUM", str(step.what), why, Way("expand"), TIME)


def same_release(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A copy of the master key is sealed for one release of DSM."""
    cluster, node = site.clusters.get(str(step.what)), site.nodes[step.on]
    if not cluster or not cluster.release or cluster.release == node.release:
        return
    if node.release:
        why = f"{step.on} has DSM {node.release}, and the cluster has {cluster.release}"
        yield Refusal("VERSION", step.on, why, Way("install", step.on, cluster.release))
    elif goal.broken:
        # Elsewhere a join that fails does no harm, but this node replaces another one.
        why = f"the DSM release of {step.on} is unknown, and the cluster has {cluster.release}"
        yield Refusal("VERSION_UNKNOWN", step.on, why, Way("set", step.on, "dsm_version_argv"), TIME)


def has_label(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If only some nodes have data centre labels, no data centre can go on alone."""
    cluster, wanted = site.clusters.get(str(step.what)), site.nodes[step.on].datacenter
    labels = cluster.datacenters - {""} if cluster else None
    if labels and not wanted:
        why = f"the other nodes have data centre labels, and dsm_datacenter is not set for {step.on}"
        yield Refusal("DATACENTER_MISSING", step.on, why, Way("set", step.on, "dsm_datacenter"))
    elif labels:
        yield from _found(step.on, topology.unusable([wanted]) + topology.spelling({wanted, *labels}))


def is_ready(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host tries first whether it can join, because a join that fails may leave it half-way."""
    # A plan wipes the host first if it has a cluster.
    state = ("LEFTOVER", "FOREIGN_MEMBER", "MEMBERSHIP_UNKNOWN")
    yield from _found(step.on, (one for one in site.nodes[step.on].unready if one.code not in state))


def has_recent_backup(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If a move goes wrong, the newest backup is all that is left."""
    if not sides(goal, site)[1] or not site.store or is_tied(goal, site) or goal.did("join"):
        return
    if not any(one.cluster == step.what and one.whole and not (one.old or one.suspect) for one in site.backups):
        why = "the store has no verified backup of production that is younger than dsm_target_data_loss"
        yield Refusal("BACKUP_TOO_OLD", str(step.what), why, Way("back_up"))


def peer_stays(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A rehearsal ends soon, and a node that joined production only to be prepared leaves it again."""
    cluster = site.clusters.get(str(step.what)) if goal.peer else None
    if cluster and cluster.purpose == REHEARSAL:
        why = f"{goal.peer} has the cluster of a rehearsal"
        yield Refusal("NOT_RESTORED", goal.peer, why, Way("fail_over", goal.peer))
    elif cluster and site.nodes[goal.peer].name in cluster.guests:
        why = f"{goal.peer} is a member of production only until its preparation ends"
        yield Refusal("NODE_IN_PRODUCTION", goal.peer, why, Way("prepare", goal.peer))


# -- remove: a cluster loses a member ----------------------------------------------------------------------------------


def clients_keep_a_way(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The last node that the service name leads to does not leave the cluster."""
    if site.service == {step.on}:
        why = f"the service name leads to {step.on} only"
        yield Refusal("SERVICE_LEADS_HERE", step.on, why, Way("lead", step.on))


def majority_stays(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Removing a member needs a majority, before and after it."""
    cluster = site.clusters[str(step.what)]
    left = cluster.members - {step.on}
    if not cluster.works or 2 * len(left & cluster.up) <= len(left):
        why = f"without {step.on}, {len(left & cluster.up)} of {len(left)} members would be up, which is no majority"
        yield Refusal("QUORUM_LOST", str(step.what), why, Way("start", joined(left - cluster.up)))


def enough_stay(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A cluster with fewer than three members does not survive the loss of one."""
    cluster = site.clusters[str(step.what)]
    left = cluster.members - cluster.guests - {step.on}
    if step.on in cluster.up - cluster.guests and len(left) < ENOUGH:
        why = f"{step.on} is up, and {len(left)} members are left without it"
        yield Refusal("BELOW_MINIMUM", str(step.what), why, Way("expand"), TIME)


def copies_stay(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """More than half of the copies that a keyspace names must live afterwards, even if nothing adapts that number."""
    cluster = site.clusters[str(step.what)]
    copies, left = cluster.copies, cluster.up - {step.on}
    if not copies and step.on in cluster.up - cluster.guests:
        why = "the database does not tell which nodes have copies of the data"
        yield Refusal("COPIES_UNKNOWN", cluster.name, why, Way("ask_again"), LOST)
    # A single node only depends on its guest if DSM adapts the number, which it then does again.
    if not copies or (len(left) == 1 and step.on in cluster.guests):
        return
    for one in copies.keyspaces:
        living = copies.living(one, left)
        if living < min(one.needed, copies.living(one, cluster.up)):
            why = f"without {step.on}, keyspace {one.name} has {living} of the {one.needed} copies that clients need"
            yield Refusal("TOO_FEW_COPIES", step.on, why, Way("copies"), LOST)


# -- create, restore: a recovery or a rehearsal ------------------------------------------------------------------------


def production_works(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A rehearsal occupies the DR node, which is needed when production is down."""
    production = site.clusters.get(site.production().cluster)
    if goal.do != "rehearse" or goal.proved or (production and production.works):
        return
    if production and production.distrusted:
        yield _distrusted(production)
    else:
        why = f"production does not work, so that {step.on} may be needed"
        yield Refusal("PRODUCTION_SILENT", step.on, why, Way("fail_over", step.on))


def no_cluster_lists_it(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Nodes that still list a host as their member would talk to the cluster that is created there."""
    node = site.nodes[step.on]
    for cluster in (one for one in site.clusters.values() if node.name in one.listed):
        if others := joined({one.name for one in site.nodes.values() if one.cluster == cluster.name} - {node.name}):
            is_needed = cluster.works and (cluster.name == site.production().cluster or serves(cluster, site))
            way = Way("other_host", step.on) if is_needed else Way("other_host_or_switch_off", others)
            yield Refusal("STILL_LISTED", step.on, f"{others}: its cluster still lists {step.on} as a member", way)


def canary_works(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A backup without a canary proves nothing, so it is tried first whether one can be written."""
    if step != Step("create", step.on, RECOVERY):
        yield from _found("the canary", site.unproved)


def config_is_of_production(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A host outside of production may have any config.yaml, so a person decides whether it is the right one."""
    source, path = str(step.what), site.nodes[step.on].config_path
    if site.nodes[source].cluster != site.production().cluster:
        why = f"{step.on} has no {path}. The run can copy that of {source}, which may differ from production's"
        yield Refusal("CONFIG_MISSING", step.on, why, Way("config", step.on, path), TIME)


def backup_has_canary(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A rehearsal fails after the whole restore if its backup is older than the canary keys."""
    taken = next((one.taken for one in site.backups if one.number == step.what), "")
    if goal.do == "rehearse" and taken and taken < site.canary_since:
        made = "were never written" if site.canary_since == NEVER else f"were created at {site.canary_since}"
        why = f"the backup is from {taken}, and the canary keys {made}"
        yield Refusal("CANARY_NOT_IN_BACKUP", step.on, why, Way("back_up"), TIME)


def something_opens(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A restore needs a backup whose master key opens on this node. Records can be wrong, so people may try others."""
    node, production = site.nodes[step.on], site.clusters.get(site.production().cluster)
    if not step.what and (site.store is None or site.store.unread):
        yield from store_responds(goal, step, site)
        return
    here = site.on(step.on)
    if step.what and (best(site, node, goal.wish) or (here and here.begun)):
        return
    harm = TIME if step.what else ""
    if here and here.begun:
        why = f"the restore of backup {here.begun} was begun on {step.on}, and this store does not have it"
        yield Refusal("NO_BACKUP", step.on, why, Way("start_over", step.on))
        return
    if named := site.backup(goal.only):
        why = f"backup {named.name} should not open on {step.on}: {against(named, node)[1] or 'it was tried'}"
        yield Refusal("NO_BACKUP", step.on, why, Way("earlier", step.on, named.taken), harm)
        return
    why, way = f"no backup should open on {step.on}", Way("other_host", step.on)
    seats = [seat for one in site.backups for seat in sorted(one.sealed) if seat.machine == node.machine]
    if seats and node.release and seats[-1].release != node.release:
        way = Way("install", step.on, seats[-1].release)
        why += f" (VERSION): the key is sealed for DSM {seats[-1].release}, and {step.on} now runs {node.release}"
    if production and production.works and (not node.release or production.release in ("", node.release)):
        way = Way("prepare", step.on)
    if goal.until and site.backups and not any(map(goal.wish.allows, site.backups)):
        why = f"the oldest backup in the store was taken at {site.backups[0].taken}"
        way = Way("say", what="choose a later time for dsm_backup_id")
    if goal.wish.tried and not step.what:
        why, way = f"the master key of no backup that was tried opened on {step.on}", Way("try_again", step.on)
    yield Refusal("NO_BACKUP", step.on, why, way, harm)


def choice_is_kept(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If a run was asked for an earlier backup and did not end, the newest one may have the corrupted data."""
    here, requested = site.on(step.on), site.nodes[step.on].requested
    if goal.do != "rehearse" and requested and not goal.wish.is_given and not (here and here.begun):
        why = f"the last failover on {step.on} was asked for {requested}, and this run would restore the newest backup"
        way = Way("say", what=f"to keep that choice, add -e dsm_backup_id={requested}")
        yield Refusal("BACKUP_WAS_CHOSEN", step.on, why, way, OLDER)


def tries_are_left(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """People may limit how many backups a run tries, because each one takes a whole restore."""
    tried = goal.wish.tried - {step.what}
    backup = site.numbered(step.what)
    if backup and not may_try(backup, site.nodes[step.on], len(tried), goal.tries):
        why = f"no backup that was tried opens on {step.on}, and dsm_tries or dr_restore_tries allows no more"
        yield Refusal("TOO_MANY_TRIES", step.on, why, Way("say", what="to try older backups, raise that number"))


def restore_is_meant(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """People who only ask to open a recovery get no other one."""
    if goal.do == "open" and goal.keep:
        why = f"{step.on} has no recovery that clients could be redirected to"
        yield Refusal("NOT_RESTORED", step.on, why, Way("fail_over", step.on))


def replacement_is_silent(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A backup lacks what clients wrote to the cluster that has replaced production already."""
    responding = joined(site.heard & site.production().members)
    if goal.replaced and goal.do == "fail_over" and responding:
        why = f"production was restored already, and responds: {responding}"
        yield Refusal("PRODUCTION_RESTORED", step.on, why, Way("say", what="change the inventory"), OLDER)


def has_room(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A backup that does not fit, or secrets that are missing, stop the restore half-way."""
    yield from _found(step.on, site.nodes[step.on].unrestorable)
    free = site.nodes[step.on].free
    size = next((one.size for one in site.backups if one.number == step.what), 0)
    if free is not None and free < size:
        why = f"{step.on} has {free} bytes free, and the backup has {size}"
        yield Refusal("NO_SPACE", step.on, why, Way("free", step.on))


# -- accept, redirect: clients get another cluster ---------------------------------------------------------------------


def nobody_else_serves(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Two clusters with the same keys must not both serve clients: their data can never be merged."""
    here = site.on(step.on)
    if not here or serves(here, site) or goal.do == "abort":
        return
    others = [one for one in site.accepted() if one.cluster != here.name]
    used = [one.up for one in site.clusters.values() if one != here and serves(one, site)]
    members = site.listed.union(*(one.members for one in others), *used)
    if answering := joined(site.heard & members - here.members):
        recorded = site.store is None or any(site.heard & one.members for one in site.store.accepted)
        unknown = not recorded and not site.heard & site.listed
        later = any(one.generation > 1 and site.heard & one.members for one in others)
        code = "PRODUCTION_ELSEWHERE" if unknown else "PRODUCTION_RESTORED" if later else "NOT_FENCED"
        why = f"{answering}: a node of another production responds to the controller or to the store"
        yield Refusal(code, step.on, why, Way("switch_off", answering))
    elif site.served_elsewhere:
        why = "another cluster with production's keys serves clients through the service name"
        yield Refusal("NOT_FENCED", "service", why, Way("switch_off_behind"))
    if goal.do == "declare":
        return  # The person who declares production says which cluster clients use.
    about = others[0].cluster if others else "unknown"
    why = "no host here reaches production, which may serve clients elsewhere"
    if strangers := joined(site.service - members - here.members):
        about, why = "unknown", f"the service name leads to {strangers}, and nothing tells which cluster that is"
    yield Refusal("IS_IT_OFF", about, why, Way("look"), OLDER)


def service_name_is_free(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """What serves behind a load balancer before a recovery is opened may be the old production."""
    here = site.on(step.on)
    if goal.do != "open" or not here or site.served_elsewhere or site.service & here.members:
        return
    # Once its isolation is lifted, the recovery itself may answer there.
    is_hidden = all(one.isolated for one in site.nodes.values() if one.cluster == here.name)
    if site.service_answers and (is_hidden or step.do == "accept"):
        why = "something serves clients through the service name, and nothing tells which cluster that is"
        yield Refusal("SERVICE_ANSWERS", "service", why, Way("look_behind"), OLDER)


def declared_is_used(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A person can only declare production what clients use already. Everything else is a failover."""
    here = site.on(step.on)
    if goal.do != "declare" or (here and serves(here, site)):
        return
    has_data = here is not None and here.works and (not here.purpose or bool(here.restored))
    soft = site.balanced and has_data and not any(serves(one, site) for one in site.clusters.values())
    why = f"nothing shows that clients use the cluster on {step.on}"
    yield Refusal("CLIENTS_ELSEWHERE", step.on, why, Way("open", step.on), OLDER if soft else "")


def has_present_data(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The data of a production that was replaced lacks everything since, and may be what people gave up then."""
    here, production = site.on(step.on), site.production().cluster
    backup = site.backup(here.restored) if here else None
    if not here or not backup or production in (here.name, backup.cluster) or serves(here, site) or goal.do == "abort":
        return
    # A person who asks for an earlier backup knows that, unless the later ones do not open anyway.
    newest = best(site, site.nodes[step.on])
    has_later = any(one.cluster == production and not one.suspect for one in site.backups)
    was_chosen = here.chosen or goal.wish.is_given
    if not was_chosen or (has_later and not (newest and newest.cluster == production)):
        why = f"{step.on} has the data of a production that was replaced, because no later backup opens there"
        yield Refusal("REPLACED_DATA", backup.cluster, why, Way("other_host", step.on), OLDER)


def no_backup_is_newer(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """What only a newer backup has is lost once clients write to a recovery. What a person has chosen stays chosen."""
    here = site.on(step.on)
    if goal.do not in ("fail_over", "open") or not here or not here.recovers or serves(here, site):
        return
    # A recovery that was left over may have been chosen for another emergency.
    if here.chosen and not here.old and not goal.wish.is_given:
        return
    backup = site.backup(here.restored)
    if site.store is None and goal.do == "open" and not goal.only:
        why = f"the store does not respond, and may have a newer backup than {step.on} has"
        yield Refusal("STORE_UNREADABLE", step.on, why, _other_store(site), OLDER)
    elif backup and (newer := newer_in_store(backup, site.nodes[step.on], goal.wish, site)):
        later = losses.time_between(backup.taken, newer.taken)
        chosen = ", which a person chose" if here.chosen else ""
        why = f"{step.on} has backup {backup.name}{chosen}, and the store has {newer.name}, which is {later} newer"
        yield Refusal("NEWER_BACKUP", newer.name, why, Way("start_over", step.on), OLDER)
    elif backup and (newer := newer_delivery(backup, goal.wish, site)):
        about, why = newer.delivered.replace(":", ""), losses.waits(newer, backup)
        yield Refusal("NEWER_BACKUP", about, why, Way("ship_and_start_over"), OLDER)


def no_recovery_is_newer(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Another host may have opened a newer backup, or one that this store never got."""
    here = site.on(step.on)
    for name in site.nodes:
        other = site.on(name)
        if not here or not other or not other.recovers or not other.works:
            continue
        # Whatever was recovered from this production is older than it.
        if other.replaces >= here.generation or other.restored == here.restored:
            continue
        can_be_compared = bool(site.backup(here.restored) and site.backup(other.restored))
        is_unknown = bool(here.restored) and not can_be_compared
        if is_unknown or newer_than(other.restored, here.restored, site):
            why = f"the recovery on {name} {'may have' if is_unknown else 'has'} newer data"
            yield Refusal("NEWER_RECOVERY", name, why, Way("open", name), OLDER)


def new_site_has_the_data(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Clients are only led to nodes that have copies of the data."""
    here, nodes = site.on(step.on), str(step.what).split(",")
    if empty := joined(name for name in nodes if here and here.copies and here.copies.is_empty(name)):
        yield Refusal("TOO_FEW_COPIES", step.on, f"{empty}: a member without a copy of the data", Way("copies"))


def arrival_is_checked(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production and a cluster restored from its backup have the same keys. Only a new value tells them apart."""
    if CANARY in site.unset:
        why = f"without {CANARY} it cannot be checked that keys decrypt, and which cluster clients reach"
        # A rehearsal that proves nothing is none.
        harm = "" if goal.do == "rehearse" else OLDER
        yield Refusal("CANARY_NOT_PROVED", CANARY, why, Way("set", step.on, CANARY), harm)
    elif site.unproved and goal.do in ("fail_over", "open"):
        seen = "; ".join(f"{one.code}: {one.message.partition(': ')[2] or one.message}" for one in site.unproved)
        why = f"the canary does not show that keys decrypt on {step.on}. {seen}"
        yield Refusal("CANARY_NOT_PROVED", CANARY, why, Way("vouch", step.on, site.unproved[0].remedy), OLDER)


# -- the store ---------------------------------------------------------------------------------------------------------


def store_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Without the store there are no backups, and nobody knows who became production since."""
    if site.store is None:
        yield Refusal("STORE_UNREADABLE", "store", "the store does not respond", _other_store(site))
    elif site.store.unread:
        why = "the backups in the store cannot be listed"
        yield Refusal("CATALOGUE_UNREADABLE", "store", why, _other_store(site))


def _other_store(site: Site) -> Way:
    return Way("other_store", what=site.second_store) if site.second_store else Way("store")


def former_production_works(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Only a cluster with a majority makes a backup."""
    former = site.clusters.get(str(step.what))
    if not former:
        why = "no host of a former production responds"
        yield Refusal("NO_FORMER_PRODUCTION", "", why, Way("start_former", "its nodes"))
    elif not former.works:
        why = f"the former production has no majority for a last backup: {former.why}"
        yield Refusal("NO_HEALTHY_MEMBER", former.name, why, _revival_of_former(former, site))
    elif step in goal.done:
        yield Refusal("WRITES_MISSING", former.name, "its last backup has failed", _against_a_last_backup(site))


def store_takes(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A store that cannot be written looks like one without news."""
    if site.store and site.store.problem:
        yield Refusal("STORE_NOT_WRITABLE", "store", f"the store: {site.store.problem}", Way("free", "store"))


def store_is_current(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A store that does not know production is an old copy, or an empty directory where a disk should be."""
    production = site.production()
    if not site.store or production.cluster in {one.cluster for one in site.store.accepted}:
        return
    if not production.cluster:
        yield Refusal(
            "CLUSTER_UNKNOWN", "store", "nothing that responds tells which cluster is production", Way("wait")
        )
    elif step.do == "enrol" and site.store.accepted and production.cluster in site.clusters:
        why = "the store has missed that another cluster became production"
        hosts = [name for name, one in site.nodes.items() if one.cluster == production.cluster]
        yield Refusal("OTHER_STORE", production.cluster, why, Way("declare_to_store", hosts[0]))
    # On the first day, production has no number yet, and every store is new.
    elif production.cluster not in site.clusters or site.clusters[production.cluster].generation:
        why = "the store does not know production: it is an old copy, or its disk is not mounted"
        yield Refusal("OTHER_STORE", production.cluster, why, _other_store(site), OLDER)


def members_are_listed(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Only a majority can list the members that the store is to record."""
    cluster = site.clusters.get(str(step.what))
    if cluster and not cluster.works:
        yield from all_members_up(goal, step, site)


def delivery_host_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A silent delivery host may have newer backups."""
    yield from _found("the store", site.undelivered)
    if site.waiting is None and not site.undelivered:
        yield Refusal("SOURCE_UNREACHABLE", "store", "the host that gets the backups does not respond", Way("wait"))


def production_delivers(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Without a destination, no backup would follow the join, and the node would have to stay a member."""
    cluster = site.clusters.get(str(step.what))
    if cluster and cluster.unconfigured:
        applied = cluster.unconfigured != "BACKUP_NOT_APPLIED"
        why = f"the config.yaml of production {'has no backup destination' if applied else 'was never applied'}"
        yield Refusal(cluster.unconfigured, str(step.what), why, Way("configure"))


# -- all steps ---------------------------------------------------------------------------------------------------------


def is_the_right_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A host whose serial number or address is not that in the inventory may be another one."""
    yield from _found(step.on, site.nodes[step.on].mistaken)


def commands_are_for_the_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A command with a fixed name isolates or opens that host, whichever one is meant."""
    told = dict(site.nodes[step.on].misdirected)
    if step.do == "redirect" and any(NEEDS[step.do][0] not in dict(site.nodes[one].misdirected) for one in goal.hosts):
        return  # Clients may be led to any of the hosts that production moves to.
    yield from _found(step.on, (told[name] for name in NEEDS[step.do] if name in told))


def _found(host: str, reasons: t.Iterable[Reason]) -> t.Iterator[Refusal]:
    """Return what a module found on a host."""
    for one in reasons:
        yield Refusal(one.code, host, f"{host}: {one.message}", Way("say", what=one.remedy), "" if one.hard else TIME)


#: What else a step needs: commands that Fortanix does not publish, other variables, and files on the host.
NEEDS = {
    "isolate": ("dsm_isolate_argv",),
    "connect": ("dsm_unisolate_argv",),
    "create": (CONFIG,),
    "restore": ("dsm_restore_steps", "dsm_secrets_path"),
    "redirect": ("dsm_open_service_steps",),
    "deliver": ("dsm_recovery_backup", "dsm_recovery_sources", "dsm_apply_config_argv"),
    "back_up": ("dsm_backup_now_argv",),
    "salvage": ("dsm_backup_now_argv",),
    "replicate": ("dsm_replication_steps",),
    "lower": ("dsm_replication_steps",),
}


def lacking(step: Step, unset: frozenset[str]) -> list[str]:
    """Return what is missing for a step, everywhere or on its host."""
    return [name for name in NEEDS.get(step.do, ()) if not unset.isdisjoint((name, f"{name} on {step.on}"))]


def is_set_up(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Without the commands of the vendor, a run would stop half-way."""
    for name in lacking(step, site.unset):
        if name == "dsm_unisolate_argv" and goal.do != "rehearse":
            why = f"{name} is not set, so {step.on} stays isolated from clients until a person lifts that"
            yield Refusal("ISOLATION_STAYS", step.on, why, Way("set", step.on, name), TIME)
            continue
        why, way = f"{name} is missing, and the run needs it", Way("set", step.on, name)
        if name == CONFIG:
            path = site.nodes[step.on].config_path
            why, way = f"{step.on} has no {path}, and the run needs it", Way("config", step.on, path)
        if name == "dsm_replication_steps":
            why = f"the keyspaces must have {step.copies} copies in data centre {step.what}, and {name} is missing"
            way = Way("copies")
        yield Refusal("TEMPLATE_MISSING", name, why, way)


# -- before the first step ---------------------------------------------------------------------------------------------


def names_are_free(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A new host with the name of a living member would be taken for that member, which would be removed."""
    cluster = site.clusters.get(site.production().cluster)
    for name in filter(None, (goal.host, *goal.hosts)):
        node = site.nodes.get(name)
        if node and node.listed_as:
            why = f"the inventory calls {name} like the member {node.listed_as}, and its address leads to {node.name}"
            way = Way("say", what=f"correct ansible_host or dsm_node_name of {name}")
            yield Refusal("NAME_TAKEN", name, why, way)
        elif node and cluster and cluster.works and node.name in cluster.up and node.cluster != cluster.name:
            why = f"{name} has the name {node.name}, like a member of production that is up"
            yield Refusal("NAME_TAKEN", name, why, Way("say", what=f"give {name} another host name"))


def move_is_meant(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A person names each node that a move wipes, and enough machines stay."""
    leaving, machines = sides(goal, site)[1] - goal.lost, {site.nodes[name].name for name in goal.hosts}
    if not leaving:
        return
    way = Way("say", what=f"write -e dsm_confirm={joined(leaving)}")
    if wrong := [one for one in machines if goal.leaving and may_leave(goal, one, site)]:
        yield Refusal("CONFIRM_OTHER_HOST", "", f"dsm_confirm names {joined(wrong)}, where production moves to", way)
    elif missing := [one for one in leaving if not may_leave(goal, one, site)]:
        yield Refusal("CONFIRM_MISSING", "", f"{joined(missing)} would leave and be wiped, which is not confirmed", way)
    if len(machines) < ENOUGH:
        why = f"production would only have {joined(machines)}, and needs three machines to survive the loss of one"
        way = Way("say", what="add hosts to the group that it moves to")
        yield Refusal("BELOW_MINIMUM", site.production().cluster, why, way, TIME)


def recovery_is_current(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """People who run a failover again learn that its recovery lacks a newer backup. It is never replaced for that."""
    # One that asks for another backup is told what it takes to wipe the recovery.
    here = site.on(goal.host) if goal.do == "fail_over" else None
    if here and not goal.done and not goal.over and not is_unwanted(here, goal.wish, site):
        yield from no_backup_is_newer(goal, Step("prove", goal.host), site)


def can_be_called_off(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A cancellation names a host of the recovery. One that was accepted can only give way to what it replaced."""
    if goal.do != "abort" or not goal.host:
        return
    here = site.on(goal.host)
    was_accepted = bool(here and here.purpose and here.generation)
    is_used = bool(here and site.service & here.members and not site.assumed)
    if here and was_accepted and not is_used and is_given_up(goal, here, site) and replaced_by(here, site):
        return
    recoveries = [name for name in site.nodes if (there := site.on(name)) and there.recovers]
    if recoveries and goal.host not in recoveries:
        why = f"{goal.host} has no recovery. It is on {', '.join(recoveries)}"
        yield Refusal("RECOVERY_ELSEWHERE", goal.host, why, Way("abort", recoveries[0]))
    elif here and was_accepted and here.name != site.production().cluster:
        why = f"the cluster on {goal.host} is a former production, and no recovery any more"
        yield Refusal("NOT_A_RECOVERY", goal.host, why, Way("retire", goal.host))
    elif here and was_accepted and replaced_by(here, site):
        why = f"the cluster on {goal.host} is production, and the service name leads there"
        yield Refusal("NOT_A_RECOVERY", goal.host, why, Way("lead_away", goal.host))
    elif was_accepted:
        why = f"the cluster on {goal.host} is production, and the one that it replaced does not work"
        yield Refusal("NOT_A_RECOVERY", goal.host, why, Way("restore_another", goal.host))


def correction(site: Site) -> Way | None:
    """Return how to go on if clients do not use the cluster that became production last."""
    production = site.production()
    # People are sent to a host that clients reach, if the run knows it.
    for name in sorted(site.nodes, key=lambda name: site.nodes[name].name not in site.service):
        here = site.on(name)
        if here and serves(here, site):
            return None if here.name == production.cluster else Way("declare", name)
    # A failover can be interrupted after the new production was accepted, and before clients are led there.
    opened = [name for name, node in site.nodes.items() if node.cluster == production.cluster]
    if any(site.nodes[name].isolated for name in opened):
        return Way("open", opened[0])
    # Behind a load balancer, people may have led clients to a recovery by hand.
    working = [one for one in site.clusters.values() if one.works]
    is_production_working = any(one.name == production.cluster for one in working)
    if site.service_answers and not is_production_working and any(one.recovers for one in working):
        return Way("look")
    if site.service <= production.members or not production.members:
        return None
    # A recovery that clients found and that does not work is no reason to leave them there.
    known = {node.name for node in site.nodes.values()}
    strangers = site.service.difference(known, *(one.members for one in site.accepted()))
    return Way("open", opened[0]) if opened and not strangers else Way("look", joined(site.service))


#: Rules about what people set up. They hold whichever steps come before.
SETUP = (is_set_up, arrival_is_checked, canary_works, backup_has_canary, cluster_is_understood, config_fits)
RULES: dict[str, tuple[Rule, ...]] = {
    "reset": (
        is_the_right_host,
        serves_nobody,
        a_person_allows_it,
        last_writes_are_saved,
        production_works,
        leaves_nothing_behind,
    ),
    "isolate": (is_the_right_host, commands_are_for_the_host, production_works),
    "connect": (commands_are_for_the_host, service_name_is_free),
    "configure": (config_is_of_production,),
    "create": (
        production_works,
        no_cluster_lists_it,
        canary_works,
        config_fits,
        node_can_be_spared,
        cluster_is_understood,
    ),
    "await": (can_start,),
    "restore": (
        production_works,
        restore_is_meant,
        replacement_is_silent,
        store_responds,
        store_is_current,
        something_opens,
        choice_is_kept,
        tries_are_left,
        has_room,
        backup_has_canary,
    ),
    "prove": (arrival_is_checked,),
    "probe": (arrival_is_checked,),
    "accept": (nobody_else_serves, service_name_is_free, declared_is_used, has_present_data, no_backup_is_newer),
    "redirect": (
        commands_are_for_the_host,
        nobody_else_serves,
        has_present_data,
        no_backup_is_newer,
        no_recovery_is_newer,
        new_site_has_the_data,
        arrival_is_checked,
    ),
    "wait": (all_members_up, clients_arrive),
    "visit": (
        is_the_right_host,
        cluster_is_understood,
        all_members_up,
        one_change_at_a_time,
        can_leave_again,
        is_ready,
        same_release,
        has_label,
    ),
    "join": (
        is_the_right_host,
        cluster_is_understood,
        all_members_up,
        one_change_at_a_time,
        is_ready,
        same_release,
        has_label,
        peer_stays,
        has_recent_backup,
    ),
    "remove": (clients_keep_a_way, majority_stays, enough_stay, copies_stay),
    "repair": (all_members_up,),
    "salvage": (former_production_works, store_responds, store_takes),
    "enrol": (store_responds, store_takes, store_is_current, members_are_listed),
    "ship": (store_responds, store_takes, delivery_host_responds),
    "back_up": (
        all_members_up,
        canary_works,
        production_delivers,
        store_responds,
        store_takes,
        delivery_host_responds,
    ),
    "verify": (store_takes,),
    "prune": (store_responds, store_takes),
}
