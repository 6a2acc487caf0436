# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What must be true before a host is wiped. Pure."""

from __future__ import annotations

import typing as t

from ..._base.playbooks import ATTESTED
from ..._cluster.quorum import is_majority
from ..backups import can_be_restored_again, has_another_backup, opens_nothing
from ..goal_facts import holds_last_writes, is_given_up
from ..plan_types import DATA_LOSS, DELAY, Goal, Refusal, Risk, Step, joined
from ..remedies import Action, Remedy, in_words
from ..site import NO_MAJORITY, RECOVERING, RECOVERY, REHEARSAL, UNACCEPTED, Cluster, Node, Site, Stage
from ..site_facts import reached_by_clients
from .shared_refusals import allow_last_backup, bring_back, bring_back_former


def serves_nobody(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host is no member of a cluster that clients use."""
    cluster = site.cluster_on(step.host)
    if not cluster or site.nodes[step.host].name not in cluster.members:
        return
    code = "NODE_SERVES" if site.is_production(cluster) else "SERVICE_LEADS_HERE"
    is_recovery = cluster.stage is Stage.RESTORED or is_given_up(goal, cluster, site)
    if not is_recovery:
        if reached_by_clients(cluster, site):
            why = f"clients use the cluster on {step.host}"
            yield Refusal(code, step.host, why, Remedy(Action.OTHER_HOST, step.host))
        return

    # Isolation can be lifted at any time, so that giving up a recovery depends on the service name alone.
    if site.service.isdisjoint(cluster.members):
        return
    lead_away = Action.GO_ON_OR_LEAD_AWAY if goal.start_over else Action.LEAD_AWAY
    if _is_unchecked(goal.host, cluster, site):
        why = f"DSM does not run on {goal.host}, so it cannot be checked there whether clients still use its cluster"
        remedy = in_words(f"wait until it has started, or add -e dsm_dr_host={min(cluster.up)} and confirm that host")
        yield Refusal(code, cluster.name, why, remedy)
    elif _clients_may_have_left(cluster, site):
        why = f"clients were redirected to the cluster on {goal.host}, and nothing shows that they have left it"
        yield Refusal(code, cluster.name, why, Remedy(lead_away, goal.host), DATA_LOSS)
    else:
        host = goal.host or step.host
        yield Refusal(code, cluster.name, f"the service name leads to the cluster on {host}", Remedy(lead_away, host))


def _is_unchecked(host: str, cluster: Cluster, site: Site) -> bool:
    """Return whether a canary value would show where clients are, if the host that it is written on were up."""
    is_down = host in site.nodes and site.nodes[host].name in cluster.members - cluster.up
    return is_down and cluster.has_quorum and site.service_is_assumed and site.service_answers


def _clients_may_have_left(cluster: Cluster, site: Site) -> bool:
    """Return whether only the records lead to a cluster, and it is not the only one that could answer there."""
    another_has_quorum = any(other.has_quorum for other in site.clusters.values() if other != cluster)
    return site.service_is_assumed and (another_has_quorum or not site.service_answers)


def a_person_allows_it(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host has nothing of value, or a person has said that it may go."""
    cluster = site.cluster_on(step.host)
    node = site.nodes[step.host]
    if not cluster or _is_disposable(cluster, node, site):
        return
    if cluster.stage in RECOVERING or is_given_up(goal, cluster, site):
        yield from _against_wiping_a_recovery(goal, step.host, cluster, site)
    elif site.is_production(cluster):
        yield _against_wiping_a_member(step.host, cluster, site)
    elif cluster.generation:
        why = f"{step.host} has the data of a former production, some of which may exist nowhere else"
        yield Refusal("RETIRED_MEMBER", step.host, why, in_words(f"to wipe it, add {ATTESTED}"), DATA_LOSS)
    else:
        why = f"{step.host} has a cluster that neither the store nor its own nodes describe"
        if node.state_files:
            why += f" (it has {', '.join(node.state_files)})"
        yield Refusal("NODE_UNKNOWN", step.host, why, Remedy(Action.FIND_CLIENTS, step.host), DATA_LOSS)


def _is_disposable(cluster: Cluster, node: Node, site: Site) -> bool:
    """Return whether a host has a rehearsal, a new cluster without data, or what its removal from production left."""
    if cluster.stage in UNACCEPTED:
        return cluster.purpose == REHEARSAL or not cluster.content
    return site.is_production(cluster) and node.name not in cluster.members


def _against_wiping_a_member(host: str, production: Cluster, site: Site) -> Refusal:
    """Return why a member of production stays. It is removed first; without a quorum, it may have the only copy."""
    if not production.has_quorum:
        why = f"{host} is a member of production, and may have the last copy of its data: {production.why}"
        return Refusal("STRANDED_MEMBER", host, why, bring_back(production), DATA_LOSS)
    why = f"{host} is a member of production"
    if site.nodes[host].name in production.guests:
        why += ", because its preparation was interrupted"
        remedy = Remedy(Action.PREPARE, host)
    elif production.purpose:
        remedy = in_words(f"choose another host than {host}, or undo the failover (docs/way-back.md)")
    else:
        remedy = Remedy(Action.OTHER_HOST, host)
    return Refusal("NODE_IN_PRODUCTION", host, why, remedy)


def _against_wiping_a_recovery(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield why a recovery stays. Only a failover or a cancellation wipes it.

    A person has to attest that no client wrote there, unless the host is still isolated and gets another backup.
    """
    if not goal.is_failover and goal.kind != "abort":
        cancel = Action.ABORT_ON_SPARE if goal.kind == "expand" else Action.ABORT
        yield Refusal("NODE_HOLDS_RECOVERY", host, f"{host} has a recovery", Remedy(cancel, host))
        return
    if recovery.restored:
        yield from _against_losing_its_data(goal, host, recovery, site)

    if not is_given_up(goal, recovery, site) and has_another_backup(recovery, goal.choice, site):
        refusal = _another_backup_is_requested(goal, host, recovery, site)
        yield refusal
        # No client can have written to a host that is still isolated.
        if refusal.is_hard or site.nodes[host].isolated:
            return
    why = f"clients may have written to the recovery on {host}, and you have not confirmed that it is unused"
    yield Refusal("NOT_ATTESTED", host, why, Remedy(Action.ATTEST, host), DATA_LOSS)


def _against_losing_its_data(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield why the restored data is still needed: nothing else serves it, or nothing else has it."""
    production = site.production_with_quorum()
    if production == recovery:
        production = None
    if goal.kind == "abort" and not production and recovery.state != NO_MAJORITY:
        why = f"production does not respond, and {host} has its data"
        yield Refusal("PRODUCTION_SILENT", host, why, Remedy(Action.FAIL_OVER, host))
        return
    if production and _has_all_data_of(recovery, production, site):
        return
    nodes = [site.nodes[name] for name in site.hosts_with(recovery.name)]
    if any(can_be_restored_again(recovery, node, site) for node in nodes):
        return
    why = f"the recovery on {host} may have data that exists nowhere else"
    remedy = Remedy(Action.SHIP)
    if not production and all(opens_nothing(node, site) for node in nodes):
        why += ". No backup should open on its remaining hosts, so wiping it may lose all keys"
        remedy = in_words("keep this recovery until a prepared DR node has restored a backup")
    yield Refusal("ONLY_COPY", host, why, remedy, DATA_LOSS)


def _has_all_data_of(recovery: Cluster, production: Cluster, site: Site) -> bool:
    """Return whether a recovery was restored from a backup that the present production has made itself.

    A backup of its predecessor may have more, because production may have been restored from an older one.
    """
    own_backups = {backup.content for backup in site.backups if backup.cluster == production.name}
    return recovery.replaces == site.production().generation and recovery.restored in own_backups


def _another_backup_is_requested(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal:
    backup = site.backup_with(recovery.content)
    name = backup.name if backup else recovery.content
    why = f"{goal.host} has backup {name}, and another one was requested. Going on wipes that recovery"
    # Redirecting clients never restores over a recovery by the way.
    risk: Risk | None = DATA_LOSS if goal.kind == "fail_over" else None
    return Refusal("OTHER_BACKUP_RESTORED", goal.host, why, Remedy(Action.START_OVER, host), risk)


def last_writes_are_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A former production has its last backup in the store, or keeps the majority to take one.

    It alone has the keys that were made after the backup that was restored.
    """
    former = site.cluster_on(step.host)
    if not former or not holds_last_writes(step.host, goal, site):
        return
    remaining = former.up - site.nodes_without(former.name) - {site.nodes[step.host].name}
    if former.has_quorum and is_majority(len(remaining), len(former.members)):
        return

    production = site.production_cluster()
    restored = site.backup_with(production.restored) if production else None
    since = restored.taken.text if restored and restored.taken else "its last backup"
    loss = f"what clients wrote there after {since} would be lost"
    if former.has_quorum:
        why = f"the former production has no last backup, and no majority without {step.host}: {loss}"
        remedy = allow_last_backup(site)
    else:
        why = f"the former production has no majority for a last backup: {loss}"
        remedy = bring_back_former(former, site)
    yield Refusal("WRITES_MISSING", former.name, why, remedy, DATA_LOSS)


def leaves_nothing_behind(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """All members of a recovery that is cancelled respond. One that is down would start it again when it returns."""
    cluster = site.cluster_on(step.host)
    if goal.kind != "abort" or not cluster or cluster.purpose != RECOVERY:
        return
    silent = joined(cluster.members - {node.name for node in site.nodes.values()})
    if silent:
        why = f"{silent} does not respond, and would keep the restored data"
        yield Refusal("MEMBER_SILENT", cluster.name, why, Remedy(Action.START, silent), DELAY)
