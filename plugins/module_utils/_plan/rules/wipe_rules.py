# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What must be true before a host is wiped. Pure."""

from __future__ import annotations

import typing as t

from ..._base.output.playbook_commands import YOUR_NAME, format_command
from ..._base.output.rerun_offers import build_offer
from ..._cluster.quorum import is_majority
from ..facts.backup_choice import can_be_restored_again, decrypts_no_backup, has_another_backup
from ..facts.client_facts import ClientUse, judge_client_use
from ..facts.goal_facts import (
    can_take_last_backup,
    choose_host_to_name,
    explain_wipe_token,
    holds_last_writes,
    is_given_up,
    is_said_not_to_decrypt,
)
from ..facts.site_facts import has_last_backup, list_nodes_clients_reach, list_writers_without_login, production_works
from ..messages.remedies import Remedy, RemedyAction, build_remedy
from ..plan_types import DATA_LOSS, DELAY, Goal, Refusal, Risk, Step, join_names
from ..site import NO_MAJORITY, NOT_RESTORED, RECOVERING, RECOVERY, UNACCEPTED, Cluster, Node, Site, Stage
from .shared_refusals import (
    advise_enabling_last_backup,
    advise_keeping_manual_restore,
    advise_regaining_quorum,
    advise_starting_former_production,
)


def serves_nobody(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host is no member of a cluster that clients use."""
    cluster = site.cluster_on(step.host)
    if not cluster or site.nodes[step.host].name not in cluster.members:
        return
    code = "NODE_SERVES" if site.is_production(cluster) else "SERVICE_LEADS_HERE"
    if cluster.stage not in UNACCEPTED and not is_given_up(goal, cluster, site):
        if list_nodes_clients_reach(cluster, site) or (
            cluster.has_quorum and judge_client_use(cluster, site) is ClientUse.YES
        ):
            why = f"clients use the cluster on {step.host}"
            yield Refusal(code, step.host, why, Remedy(RemedyAction.OTHER_HOST, step.host))
        return

    # Isolation can be lifted at any time, so that wiping a recovery depends on the service name alone.
    if site.service.isdisjoint(cluster.members):
        return
    host = goal.host or step.host
    if _is_unchecked(goal.host, cluster, site):
        why = f"DSM does not run on {goal.host}, so it cannot be checked there whether clients still use its cluster"
        other = min(cluster.up)
        remedy = build_remedy(
            "wait until it has started, ", build_offer("or add", dsm_dr_host=other, dsm_confirm=other)
        )
        yield Refusal(code, cluster.name, why, remedy)
    elif not _clients_may_have_left(cluster, site):
        why = f"the service name points to the cluster on {host}"
        yield Refusal(code, cluster.name, why, _advise_on_used_cluster(goal, host, cluster, site))


def _advise_on_used_cluster(goal: Goal, host: str, cluster: Cluster, site: Site) -> Remedy:
    if _may_be_restored_by_hand(goal, cluster):
        return advise_keeping_manual_restore(host, cluster)
    is_still_isolated = cluster.members <= site.seen_isolated
    if cluster.stage is Stage.REHEARSAL and cluster.restored and not is_still_isolated:
        return Remedy(RemedyAction.DECLARE, host)
    return Remedy(RemedyAction.GO_ON_OR_LEAD_AWAY if goal.start_over else RemedyAction.LEAD_AWAY, host)


def _may_be_restored_by_hand(goal: Goal, cluster: Cluster) -> bool:
    """Return whether a cluster works although its restore has failed, and nobody has asked for its wipe."""
    return cluster.stage is Stage.FAILED and cluster.has_quorum and goal.traits.is_failover and not goal.start_over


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
    if not cluster:
        return
    if _is_disposable(goal, cluster, node, site):
        yield from _check_backup_is_intact(step.host, cluster, site)
        return
    if cluster.stage in RECOVERING or is_given_up(goal, cluster, site):
        yield from _check_recovery_wipe(goal, step.host, cluster, site)
    elif site.is_production(cluster):
        yield _refuse_member_wipe(step.host, cluster, site)
    elif cluster.generation:
        why = f"{step.host} has the data of a former production, some of which may exist nowhere else"
        remedy = build_remedy(build_offer("to wipe it, add", dsm_attested_by=YOUR_NAME))
        yield Refusal("RETIRED_MEMBER", step.host, why, remedy, DATA_LOSS)
    else:
        why = f"{step.host} has a cluster that neither the store nor its own nodes describe"
        if node.state_files:
            why += f" (it has {', '.join(node.state_files)})"
        yield Refusal("NODE_UNKNOWN", step.host, why, Remedy(RemedyAction.FIND_CLIENTS, step.host), DATA_LOSS)


def _is_disposable(goal: Goal, cluster: Cluster, node: Node, site: Site) -> bool:
    """Return whether a host has a rehearsal, a recovery that has got no data, or what its removal has left.

    Another run may be working on such a recovery, so that only a failover or a cancellation ends it.
    """
    if cluster.stage is Stage.REHEARSAL:
        return True
    if cluster.stage in RECOVERING:
        has_no_data = cluster.stage in NOT_RESTORED or is_said_not_to_decrypt(goal, cluster)
        return has_no_data and (goal.traits.is_failover or goal.kind == "abort")
    return site.is_production(cluster) and node.name not in cluster.members


def _check_backup_is_intact(host: str, cluster: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield a refusal if a rehearsal or a failed restore may hold the last copy of its backup's data.

    The stored backup may have been damaged since an earlier run restored it.
    """
    if cluster.stage not in (Stage.REHEARSAL, Stage.FAILED) or cluster.is_own or cluster.is_called_off:
        return
    backup = site.find_backup_with(cluster.content or cluster.noted_origin.content)
    if not site.store or not backup or backup.verified:
        return
    production_has_the_data = backup.cluster == site.production().cluster and production_works(site)
    if production_has_the_data:
        return
    state = "is damaged" if backup.is_damaged else "has not been verified"
    why = f"the cluster on {host} may have the only copy of its data, because backup {backup.name} {state}"
    remedy = build_remedy(f"keep that cluster until the store has a good backup: {format_command('verify_backups')}")
    yield Refusal("ONLY_COPY", host, why, remedy, DATA_LOSS)


def _refuse_member_wipe(host: str, production: Cluster, site: Site) -> Refusal:
    """Return why a member of production stays. It is removed first; without a quorum, it may have the only copy."""
    if not production.has_quorum:
        why = f"{host} is a member of production, and may have the last copy of its data: {production.why}"
        return Refusal("STRANDED_MEMBER", host, why, advise_regaining_quorum(production), DATA_LOSS)
    why = f"{host} is a member of production"
    if site.nodes[host].name in production.guests:
        why += ", because its preparation was interrupted"
        remedy = Remedy(RemedyAction.PREPARE, host)
    elif production.purpose:
        remedy = build_remedy(f"choose another host than {host}, or undo the failover (docs/failover.md)")
    else:
        remedy = Remedy(RemedyAction.OTHER_HOST, host)
    return Refusal("NODE_IN_PRODUCTION", host, why, remedy)


def _check_recovery_wipe(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield why a recovery stays. Only a failover or a cancellation wipes it.

    A person has to attest that no client wrote there, unless the host is still isolated and gets another backup.
    """
    if not goal.traits.is_failover and goal.kind != "abort":
        cancel = RemedyAction.ABORT_ON_SPARE if goal.kind == "expand" else RemedyAction.ABORT
        # People who have chosen a backup may know that the data of production is damaged.
        may_be_needed = recovery.backup_was_chosen or not site.production_with_quorum()
        first = "let the failover finish. Only if it is not needed: " if may_be_needed else ""
        yield Refusal("NODE_HOLDS_RECOVERY", host, f"{host} has a recovery", Remedy(cancel, host, first=first))
        return
    if recovery.restored:
        yield from _check_restored_data_is_spare(goal, host, recovery, site)

    if not is_given_up(goal, recovery, site) and has_another_backup(recovery, goal.choice, site):
        refusal = _refuse_other_backup(goal, host, recovery, site)
        yield refusal
        # No client can have written to a host that is still isolated.
        if refusal.is_hard or site.nodes[host].is_cut_off:
            return
    why = f"clients may have written to the recovery on {host}, and you have not confirmed that it is unused"
    yield Refusal("NOT_ATTESTED", host, why, Remedy(RemedyAction.ATTEST, host), DATA_LOSS)


def _check_restored_data_is_spare(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield why the restored data is still needed: nothing else serves it, or nothing else has it."""
    production = site.production_with_quorum()
    if production == recovery:
        production = None
    is_backed_by_production = bool(production or list_writers_without_login(site))
    if goal.kind == "abort" and not is_backed_by_production and recovery.state != NO_MAJORITY:
        why = f"nothing shows that production works, and {host} has its data"
        yield Refusal(
            "PRODUCTION_SILENT",
            host,
            why,
            Remedy(RemedyAction.FAIL_OVER_OR_CONNECT, choose_host_to_name(goal, host, site)),
        )
        return
    if production and _has_all_data_of(recovery, production, site):
        return
    nodes = [site.nodes[name] for name in site.hosts_with(recovery.name)]
    if any(can_be_restored_again(recovery, node, site) for node in nodes):
        return
    why = f"the recovery on {host} may have data that exists nowhere else"
    remedy = Remedy(RemedyAction.SHIP)
    if not production and all(decrypts_no_backup(node, site) for node in nodes):
        why += ". No backup should decrypt on its remaining hosts, so wiping it may lose all keys"
        remedy = build_remedy("keep this recovery until a prepared DR node has restored a backup")
    yield Refusal("ONLY_COPY", host, why, remedy, DATA_LOSS)


def _has_all_data_of(recovery: Cluster, production: Cluster, site: Site) -> bool:
    """Return whether a recovery was restored from a backup that the present production has made itself.

    A backup of its predecessor may have more, because production may have been restored from an older one.
    """
    own_backups = {backup.content for backup in site.backups if backup.cluster == production.name}
    return recovery.replaces == site.production().generation and recovery.restored in own_backups


def _refuse_other_backup(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal:
    backup = site.find_backup_with(recovery.content)
    name = backup.name if backup else recovery.content
    why = f"{goal.host} has backup {name}, and another one was requested. Going on wipes that recovery"
    # Redirecting clients never restores over a recovery by the way.
    risk: Risk | None = DATA_LOSS if goal.kind == "fail_over" else None
    return Refusal("OTHER_BACKUP_RESTORED", goal.host, why, Remedy(RemedyAction.START_OVER, host), risk)


def a_token_names_the_recovery(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Clients cannot have reached the recovery, or a person has named that very cluster today."""
    cluster = site.cluster_on(step.host)
    sign = explain_wipe_token(goal, step.host, site)
    if not cluster or not sign:
        return
    host = choose_host_to_name(goal, step.host, site)
    saved = "A last backup is tried first" if can_take_last_backup(cluster, site) else "No last backup can be taken"
    why = f"this would wipe the recovery on {host}, and clients can have written there: {sign}. {saved}"
    may_be_kept = _may_be_restored_by_hand(goal, cluster)
    remedy = advise_keeping_manual_restore(host, cluster) if may_be_kept else Remedy(RemedyAction.FIND_WRITES, host)
    yield Refusal("WAS_OPENED", cluster.name, why, remedy, DATA_LOSS)


def is_no_work_of_another_run(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The run cleans up what it has made, or found when it began. Only a failover ends a rehearsal that came later."""
    cluster = site.cluster_on(step.host)
    if not cluster or not cluster.is_of_another_run or cluster.stage not in UNACCEPTED:
        return
    if not (goal.traits.is_failover and cluster.stage is Stage.REHEARSAL):
        why = f"another run has created the cluster on {step.host} since this one began"
        yield Refusal("NODE_IN_USE", step.host, why, build_remedy("find out who runs it, and let that run finish"))


def last_writes_are_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A former production has a new last backup in the store, or keeps the majority to take one.

    It alone has the keys that were made after the backup that was restored.
    """
    former = site.cluster_on(step.host)
    if not former or not holds_last_writes(step.host, goal, site):
        return
    remaining = former.up - site.nodes_without(former.name) - {site.nodes[step.host].name}
    if former.has_quorum and is_majority(len(remaining), len(former.members)):
        return

    loss = f"what clients wrote there after {_describe_last_saved_time(former, site)} would be lost"
    if former.has_quorum:
        why = f"the former production has no new last backup, and no majority without {step.host}: {loss}"
        remedy = advise_enabling_last_backup(site)
    else:
        why = f"the former production has no majority for a last backup: {loss}"
        remedy = _advise_saving_former(goal, former, site)
    yield Refusal("WRITES_MISSING", former.name, why, remedy, DATA_LOSS)


def _advise_saving_former(goal: Goal, former: Cluster, site: Site) -> Remedy:
    """Return how a former production gets a last backup. A failover cannot take it: it needs the other nodes off."""
    remedy = advise_starting_former_production(former, site)
    if not goal.traits.is_failover or remedy.action is not RemedyAction.START_FORMER:
        return remedy
    first = "if no client has reached it since, accept this. Otherwise " if has_last_backup(former, site) else ""
    return remedy._replace(action=RemedyAction.SAVE_FORMER_APART, first=first)


def _describe_last_saved_time(former: Cluster, site: Site) -> str:
    """Return the time of its last backup from an earlier run, else of the backup that production was restored from."""
    production = site.production_cluster()
    last = [backup for backup in site.backups if backup.is_last and backup.cluster == former.name]
    backup = last[-1] if last else site.find_backup_with(production.restored if production else "")
    return (backup and backup.taken_text) or "its last backup"


def leaves_nothing_behind(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """All members of a recovery that is cancelled respond. One that is down would start it again when it returns."""
    cluster = site.cluster_on(step.host)
    if goal.kind != "abort" or not cluster or cluster.purpose != RECOVERY:
        return
    silent = join_names(cluster.members - {node.name for node in site.nodes.values()})
    if silent:
        why = f"{silent} does not respond, and would keep the restored data"
        yield Refusal("MEMBER_SILENT", cluster.name, why, Remedy(RemedyAction.START, silent), DELAY)
