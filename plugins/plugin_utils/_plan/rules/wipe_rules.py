# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a host is wiped. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_command, build_rerun
from ....module_utils._base.problems import DATA_LOSS, DELAY, Fix, Risk, Way, list_ways
from ....module_utils._cluster.quorum import is_majority
from ..facts.backup_choice import can_be_restored_again, decrypts_no_backup, has_another_backup
from ..facts.client_facts import ClientUse, judge_client_use
from ..facts.goal_facts import (
    can_take_last_backup,
    choose_host_to_name,
    explain_wipe_token,
    has_saved_all_writes,
    has_tried_last_backup,
    holds_last_writes,
    is_given_up,
    is_said_not_to_decrypt,
    may_be_restored_by_hand,
)
from ..facts.site_facts import has_last_backup, list_nodes_clients_reach, list_writers_without_login, production_works
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import NO_MAJORITY, NOT_RESTORED, RECOVERING, RECOVERY, UNACCEPTED, Backup, Cluster, Node, Site, Stage
from . import remedies
from .shared_refusals import (
    REPAIR_STORE_DISK,
    advise_enabling_last_backup,
    advise_on_unusable_store,
    advise_regaining_quorum,
    advise_starting_former_production,
)


def serves_nobody(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host must not be a member of a cluster that clients use."""
    cluster = site.cluster_on(step.host)
    if not cluster or site.nodes[step.host].name not in cluster.members:
        return
    code = "NODE_SERVES" if site.is_production(cluster) else "SERVICE_LEADS_HERE"
    may_be_wiped_entirely = cluster.stage in UNACCEPTED or is_given_up(goal, cluster, site)
    if may_be_wiped_entirely:
        yield from _check_service_name_points_elsewhere(goal, goal.host or step.host, code, cluster, site)
    elif _is_in_use(cluster, site):
        why = f"clients are using the cluster on {step.host}"
        yield Refusal(code, step.host, why, remedies.choose_other_host(step.host))


def _is_in_use(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster is operational, and the service name points to it."""
    if list_nodes_clients_reach(cluster, site):
        return True
    # An isolation note may be out of date, so the observed service name takes precedence.
    return cluster.has_quorum and judge_client_use(cluster, site) is ClientUse.YES


def _check_service_name_points_elsewhere(
    goal: Goal, host: str, code: str, cluster: Cluster, site: Site
) -> t.Iterator[Refusal]:
    """Yield a refusal if the service name points to a restored cluster or a rehearsal cluster.

    Isolation is ignored here, because it can be removed at any time.
    """
    if site.service.isdisjoint(cluster.members):
        return
    if _is_unchecked(goal.host, cluster, site):
        why = f"DSM is not running on {goal.host}, so this host cannot check whether clients still use its cluster"
        other = min(cluster.up)
        remedy = [
            Way("wait until DSM has started"),
            Way("or check from another node", build_rerun(dsm_dr_host=other, dsm_confirm=other)),
        ]
        yield Refusal(code, cluster.name, why, remedy)
    elif not _clients_may_have_left(cluster, site):
        why = f"the service name points to the cluster on {host}"
        yield Refusal(code, cluster.name, why, _advise_on_used_cluster(goal, host, cluster, site))


def _advise_on_used_cluster(goal: Goal, host: str, cluster: Cluster, site: Site) -> Fix:
    """Return the fix for a cluster that cannot be wiped because the service name points to it."""
    if may_be_restored_by_hand(goal, cluster):
        return remedies.keep_manual_restore(host, cluster)
    is_rehearsal_with_data = cluster.stage is Stage.REHEARSAL and cluster.restored
    is_still_isolated = cluster.members <= site.seen_isolated
    if is_rehearsal_with_data and not is_still_isolated:
        # An operator may have put the rehearsal cluster into service manually.
        return remedies.declare(host)
    if goal.start_over:
        go_on = (
            "to continue with that cluster, omit dsm_start_over. Starting over will lose everything that clients have "
            "written to it. Take the next step only if you still want to start over"
        )
        return [go_on, remedies.lead_away(host)]
    return remedies.lead_away(host)


def _is_unchecked(host: str, cluster: Cluster, site: Site) -> bool:
    """Return whether the canary check for client use is blocked only because DSM is down on this host."""
    if host not in site.nodes:
        return False
    is_down = site.nodes[host].name in cluster.members - cluster.up
    unidentified_cluster_serves = site.service_is_assumed and site.service_answers
    return is_down and cluster.has_quorum and unidentified_cluster_serves


def _clients_may_have_left(cluster: Cluster, site: Site) -> bool:
    """Return whether clients may have left a cluster that the records say they use."""
    if not site.service_is_assumed:
        return False
    if not site.service_answers:
        return True
    # Something is serving clients. It must be this cluster unless another one is operational.
    return any(other.has_quorum for other in site.clusters.values() if other != cluster)


def a_person_allows_it(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host must hold nothing of value, or an operator must have authorised the wipe."""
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
        why = f"{step.host} holds data from a former production cluster, some of which may exist nowhere else"
        remedy = [
            Way("make sure that its data is no longer needed"),
            remedies.override_by_name("to wipe the host anyway", "dsm_attested_by"),
        ]
        yield Refusal("RETIRED_MEMBER", step.host, why, remedy, DATA_LOSS)
    else:
        why = f"{step.host} has an unidentified cluster: neither the backup store nor its own nodes have a record of it"
        if node.state_files:
            why += f" (found: {', '.join(node.state_files)})"
        yield Refusal("NODE_UNKNOWN", step.host, why, remedies.FIND_CLIENTS, DATA_LOSS)


def _is_disposable(goal: Goal, cluster: Cluster, node: Node, site: Site) -> bool:
    """Return whether a host has only a rehearsal, a recovery without usable data, or a removed node's leftovers."""
    if cluster.stage is Stage.REHEARSAL:
        return True
    if cluster.stage in RECOVERING:
        has_no_data = cluster.stage in NOT_RESTORED or is_said_not_to_decrypt(goal, cluster)
        # Another run may still be working on the recovery.
        return has_no_data and _may_end_recovery(goal)
    was_removed = node.name not in cluster.members
    return site.is_production(cluster) and was_removed


def _may_end_recovery(goal: Goal) -> bool:
    """Return whether a goal may wipe a recovery. Only a failover and ``abort_recovery`` are allowed to do so."""
    return goal.traits.is_failover or goal.kind == "abort"


def _check_backup_is_intact(host: str, cluster: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield a refusal if a rehearsal or a failed restore may hold the last copy of its backup's data.

    The stored backup may have been damaged since an earlier run restored it.
    """
    if cluster.stage not in (Stage.REHEARSAL, Stage.FAILED):
        return
    is_leftover = not cluster.is_own and not cluster.is_called_off
    if not is_leftover:
        return
    if not site.store:
        # Only the store knows whether a backup is intact.
        return
    backup = site.find_backup_with(cluster.content or cluster.noted_origin.content)
    if not backup or backup.verified:
        return
    production_has_the_data = backup.cluster == site.production().cluster and production_works(site)
    if production_has_the_data:
        return
    state = "is damaged" if backup.is_damaged else "has not been verified"
    why = f"the cluster on {host} may hold the only copy of its data, because backup {backup.name} {state}"
    remedy = Way(
        "keep this cluster until the store has an intact backup. To check the backups", build_command("verify_backups")
    )
    yield Refusal("ONLY_COPY", host, why, remedy, DATA_LOSS)


def _refuse_member_wipe(host: str, production: Cluster, site: Site) -> Refusal:
    """Return the refusal to wipe a production member.

    A member must be removed from its cluster first. If the cluster has no quorum, the member may hold the only copy.
    """
    if not production.has_quorum:
        why = f"{host} is a member of production and may hold the last copy of its data: {production.why}"
        return Refusal("STRANDED_MEMBER", host, why, advise_regaining_quorum(production, site), DATA_LOSS)
    why = f"{host} is a member of production"
    if site.nodes[host].name in production.guests:
        why += ", because its preparation as a DR node was interrupted"
        remedy = remedies.prepare(host)
    elif production.purpose:
        remedy = Way(f"choose a host other than {host}, or undo the failover (see docs/failover.md)")
    else:
        remedy = remedies.choose_other_host(host)
    return Refusal("NODE_IN_PRODUCTION", host, why, remedy)


def _check_recovery_wipe(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield the reasons not to wipe a restored cluster.

    An operator must attest that no client has written to it, unless the host is still isolated and is about to be
    restored from another backup.
    """
    if not _may_end_recovery(goal):
        yield _refuse_wipe_by_other_goal(goal, host, recovery, site)
        return
    if recovery.restored:
        yield from _check_restored_data_is_spare(goal, host, recovery, site)

    is_wipe_requested = is_given_up(goal, recovery, site)
    if not is_wipe_requested and has_another_backup(recovery, goal.choice, site):
        refusal = _refuse_other_backup(goal, host, recovery, site)
        yield refusal
        if refusal.is_hard:
            return
        if site.nodes[host].is_cut_off:
            # No client can have written to a host that is still isolated.
            return
    why = f"clients may have written to the restored cluster on {host}, and you have not confirmed that it is unused"
    attest = remedies.override_by_name("if you know that no client wrote to that cluster", "dsm_attested_by")
    yield Refusal("NOT_ATTESTED", host, why, [_advise_finding_writes(host), attest], DATA_LOSS)


def _advise_finding_writes(host: str) -> str:
    return f"find out whether clients are using the cluster on {host} or have written to it. If so, keep it"


def _refuse_wipe_by_other_goal(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal:
    """Return the refusal for a goal that needs the host but is not allowed to end the recovery on it."""
    remedy = remedies.abort(host, dsm_dr_host=host if goal.kind == "expand" else "")
    # An operator who chose a backup may know that production's data is corrupt.
    may_be_needed = recovery.backup_was_chosen or not site.production_with_quorum()
    if may_be_needed:
        remedy = remedy._replace(text="let the failover finish. Only if it is no longer needed, abort it")
    return Refusal("NODE_HOLDS_RECOVERY", host, f"a recovery is in progress on {host}", remedy)


def _check_restored_data_is_spare(goal: Goal, host: str, recovery: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield a refusal if no other cluster could serve the restored data, or if the data may exist nowhere else."""
    production = site.production_with_quorum()
    if production == recovery:
        production = None
    is_backed_by_production = bool(production or list_writers_without_login(site))
    is_last_usable_cluster = recovery.state != NO_MAJORITY and not is_backed_by_production
    if goal.kind == "abort" and is_last_usable_cluster:
        why = f"cannot confirm that production is operational, and {host} holds a restored copy of its data"
        ways = [
            Way(
                "if production is unreachable only from this controller, repair the connection and rerun", build_rerun()
            ),
            remedies.fail_over(choose_host_to_name(goal, host, site), "if production is lost, continue the failover"),
        ]
        yield Refusal("PRODUCTION_SILENT", host, why, ways)
        return
    if production and _has_all_data_of(recovery, production, site):
        return
    nodes = [site.nodes[name] for name in site.hosts_with(recovery.name)]
    can_be_rebuilt = any(can_be_restored_again(recovery, node, site) for node in nodes)
    if can_be_rebuilt:
        return
    why = f"the restored cluster on {host} may hold data that exists nowhere else"
    remedy = remedies.SHIP
    no_backup_decrypts = all(decrypts_no_backup(node, site) for node in nodes)
    if no_backup_decrypts and not production:
        why += ". No backup is expected to decrypt on its remaining hosts, so wiping it may lose all keys"
        remedy = Way("keep this cluster until you have restored a backup on a prepared DR node")
    yield Refusal("ONLY_COPY", host, why, remedy, DATA_LOSS)


def _has_all_data_of(recovery: Cluster, production: Cluster, site: Site) -> bool:
    """Return whether a cluster was restored from a backup that the current production cluster took itself.

    A predecessor's backup may contain more data, because production may have been restored from an older backup.
    """
    own_backups = {backup.content for backup in site.backups if backup.cluster == production.name}
    replaces_this_production = recovery.replaces == site.production().generation
    return replaces_this_production and recovery.restored in own_backups


def _refuse_other_backup(goal: Goal, host: str, recovery: Cluster, site: Site) -> Refusal:
    backup = site.find_backup_with(recovery.content)
    name = backup.name if backup else recovery.content
    why = (
        f"{goal.host} was restored from backup {name}, but you requested a different backup. Continuing will wipe "
        "the restored cluster"
    )
    # Client redirection must never replace a restored cluster as a side effect.
    risk: Risk | None = DATA_LOSS if goal.kind == "fail_over" else None
    return Refusal("OTHER_BACKUP_RESTORED", goal.host, why, remedies.START_OVER, risk)


def failed_restore_was_not_finished(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If DSM is running after an earlier run's failed restore, the operator must choose to keep it or to start over.

    With either answer the goal no longer plans this wipe, so the refusal's token never allows one.
    """
    cluster = site.cluster_on(step.host)
    if not cluster or not may_be_restored_by_hand(goal, cluster):
        return
    why = (
        f"the restore on {step.host} failed in an earlier run, but DSM is running there, so the restore may have been "
        "completed manually. Nothing was wiped"
    )
    remedy = [
        remedies.keep_manual_restore(step.host, cluster),
        remedies.start_over("otherwise, to wipe the cluster and restore again"),
    ]
    yield Refusal("HALF_DONE", cluster.name, why, remedy, DATA_LOSS)


def a_token_names_the_recovery(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If clients may have reached a restored cluster, the operator must supply today's token for that cluster."""
    cluster = site.cluster_on(step.host)
    sign = explain_wipe_token(goal, step.host, site)
    # The token is asked for once the operator has chosen to start over.
    if not cluster or not sign or may_be_restored_by_hand(goal, cluster):
        return
    host = choose_host_to_name(goal, step.host, site)
    why = (
        f"this would wipe the restored cluster on {host}, which clients may have written to and may still be "
        f"using: {sign}"
    )
    if can_take_last_backup(cluster, site):
        why += ". The run will take a final backup first"
    yield Refusal("WAS_OPENED", cluster.name, why, _advise_finding_writes(host), DATA_LOSS)


def recovery_writes_are_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """If clients may have reached a restored cluster, the store must hold an up-to-date final backup of it."""
    cluster = site.cluster_on(step.host)
    if not cluster or not explain_wipe_token(goal, step.host, site) or may_be_restored_by_hand(goal, cluster):
        return
    if has_saved_all_writes(goal, cluster, site):
        return
    host = choose_host_to_name(goal, step.host, site)
    problem, remedy = _explain_missing_last_backup(goal, host, cluster, site)
    why = (
        f"the final backup of the restored cluster on {host} {problem}. After the wipe, any client writes since its "
        "last backup would remain only in raw database copies, which no playbook can restore"
    )
    yield Refusal("WRITES_MISSING", cluster.name, why, remedy, DATA_LOSS)


def _explain_missing_last_backup(goal: Goal, host: str, recovery: Cluster, site: Site) -> tuple[str, Fix]:
    """Return what has happened to a restored cluster's final backup, together with the fix."""
    if has_tried_last_backup(goal, recovery):
        check = (
            f"check that {host} can deliver to dsm_recovery_backup, and that the store can read dsm_recovery_sources"
        )
        return "failed", [check, remedies.RERUN]
    if recovery.stage not in (Stage.RESTORED, Stage.ACCEPTED):
        problem = "cannot be taken, because the cluster is a rehearsal, was cancelled or was not fully restored"
        return problem, f"if clients have created keys on {host}, copy them out of that cluster first"
    if not recovery.has_quorum:
        return f"cannot be taken, because {recovery.why}", advise_regaining_quorum(recovery, site)
    if not site.can_record:
        remedy = REPAIR_STORE_DISK if site.store and site.store.problem else None
        return "cannot be stored", remedy or advise_on_unusable_store(site)
    return "cannot be taken", remedies.set_variable("dsm_backup_now_argv")


def is_no_work_of_another_run(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster must not have been created by another run since this run started."""
    cluster = site.cluster_on(step.host)
    if not cluster:
        return
    is_work_in_progress = cluster.is_of_another_run and cluster.stage in UNACCEPTED
    if not is_work_in_progress:
        return
    # A disaster takes priority over a rehearsal.
    failover_ends_rehearsal = goal.traits.is_failover and cluster.stage is Stage.REHEARSAL
    if failover_ends_rehearsal:
        return
    why = f"another run created the cluster on {step.host} after this run started"
    yield Refusal("NODE_IN_USE", step.host, why, "find out who started the other run, and let it finish")


def last_writes_are_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A former production cluster must have an up-to-date final backup, or keep the quorum that it needs to take one.

    It holds the only copy of any keys that were created after the restored backup was taken.
    """
    former = site.cluster_on(step.host)
    if not former or not holds_last_writes(step.host, goal, site):
        return
    remaining = former.up - site.nodes_without(former.name) - {site.nodes[step.host].name}
    keeps_quorum = former.has_quorum and is_majority(len(remaining), len(former.members))
    if keeps_quorum:
        return

    loss = f"anything written to it after {_describe_last_saved_time(former, site)} would be lost"
    if former.has_quorum:
        why = (
            "the former production cluster has no up-to-date final backup, and would lose its quorum without "
            f"{step.host}: {loss}"
        )
        remedy = advise_enabling_last_backup(site)
    else:
        why = f"the former production cluster has no quorum, so it cannot take a final backup: {loss}"
        remedy = _advise_saving_former(goal, former, site)
    yield Refusal("WRITES_MISSING", former.name, why, remedy, DATA_LOSS)


def _advise_saving_former(goal: Goal, former: Cluster, site: Site) -> Fix:
    """Return the fix that takes a final backup of a former production cluster.

    A failover cannot take this backup itself, because it requires that cluster's other nodes to be powered off.
    """
    if not goal.traits.is_failover:
        return advise_starting_former_production(former, site)
    save = [remedies.SAVE_FORMER, Way("power those hosts off again before you rerun")]
    ways = list_ways(advise_starting_former_production(former, site, then=save))
    if remedies.SAVE_FORMER in ways and has_last_backup(former, site):
        override = "if no client has used that cluster since its final backup, override this refusal"
        return [override, ways[0]._replace(condition=remedies.OTHERWISE), *ways[1:]]
    return ways


def _describe_last_saved_time(former: Cluster, site: Site) -> str:
    """Return the time up to which a former production's writes are known to be saved."""
    backup = _find_last_saved_backup(former, site)
    if backup and backup.taken_text:
        return backup.taken_text
    return "its last backup"


def _find_last_saved_backup(former: Cluster, site: Site) -> Backup | None:
    """Return a former cluster's final backup from an earlier run, or else the backup that production restored."""
    last_backups = [backup for backup in site.backups if backup.is_last and backup.cluster == former.name]
    if last_backups:
        return last_backups[-1]
    production = site.production_cluster()
    if not production:
        return None
    return site.find_backup_with(production.restored)


def leaves_nothing_behind(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """All members of an aborted recovery must be reachable.

    A member that is down would start the restored cluster again when it came back.
    """
    cluster = site.cluster_on(step.host)
    if not cluster:
        return
    aborts_recovery = goal.kind == "abort" and cluster.purpose == RECOVERY
    if not aborts_recovery:
        return
    responding = {node.name for node in site.nodes.values()}
    silent = join_names(cluster.members - responding)
    if silent:
        why = f"the restored data would remain on {silent}, which cannot be reached"
        yield Refusal("MEMBER_SILENT", cluster.name, why, remedies.start(silent, site), DELAY)
