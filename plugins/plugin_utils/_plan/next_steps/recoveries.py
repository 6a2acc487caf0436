# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the work items for restored clusters that have not become production. No side effects.

The only action offered for an abandoned recovery is to wipe it. An operational production cluster is stopped only at
the operator's request.
"""

from __future__ import annotations

from dataclasses import replace

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.quorum import is_majority
from ..facts.backup_choice import choose_best_backup
from ..facts.client_facts import explain_client_reach
from ..facts.cluster_overview import ABANDONED, BEGUN, ClusterOverview
from ..facts.site_facts import holds_foreign_last_backup, lacks_last_backup, list_read_only_survivors
from ..site import NO_MAJORITY
from .absent_dr_nodes import list_absent_dr_nodes, list_steps_to_reach
from .advance_plans import plan_way
from .common_ways import (
    build_abort_command,
    build_condition,
    build_dns_step,
    build_open_command,
    build_power_off_step,
    build_restore_command,
    join_hosts,
)
from .replaced_cluster import CLIENTS_UNKNOWN
from .situation import Situation
from .work import Kind, Work, build_work


def build_failover_way(target: ClusterOverview, situation: Situation, is_restored: bool = False) -> Way:
    """Return the next stage of a failover, to be run if production stays down."""
    condition = _build_outage_condition(situation)
    survivors = join_hosts(situation.name_hosts(list_read_only_survivors(situation.site)))
    if survivors and not is_restored:
        purpose = f"leave {survivors} running in case clients can read there, and restore a backup on {target.names}"
        return Way(condition=condition, command=build_restore_command(target, situation), text=purpose)
    purpose = f"restore a backup on {target.names} and redirect clients"
    if is_restored:
        purpose = f"redirect clients to {target.names}"
    return Way(
        condition=condition,
        first=_list_fencing_steps(situation),
        command=build_open_command(target, situation),
        text=purpose,
    )


def build_begun_work(begun: ClusterOverview, situation: Situation) -> Work:
    """Return the work item for a failover that has not restored a backup yet."""
    finding = f"A failover to {begun.short_names} has begun, but has not restored a backup yet."
    work = build_work(Kind.BEGUN_RECOVERY, Severity.NO_SERVICE, begun.hosts, finding)
    if not situation.production.works:
        return _add_ways_during_outage(work, begun, situation)
    cancel = Way(
        condition=build_condition(When.NO_RUN_ACTIVE, begun),
        command=build_abort_command(begun, situation),
        text="cancel the failover, because production is operational",
    )
    cancel = _leave_cluster_if_needed(cancel, begun, situation)
    if not begun.led:
        work = replace(work, severity=Severity.KEYS_AT_RISK if begun.requested else Severity.NO_DR_NODE)
    if not begun.requested:
        return replace(work, ways=(cancel,))
    # An operator who requests an earlier backup may know that production's data is corrupt.
    restore = Way(
        condition=build_condition(When.WANTS_EARLIER_DATA, begun),
        command=build_restore_command(begun, situation),
        text=f"continue the restore of {begun.requested}",
    )
    return replace(work, ways=(restore, cancel))


def _add_ways_during_outage(work: Work, begun: ClusterOverview, situation: Situation) -> Work:
    """Add the steps to resume an unfinished failover, or to clear it so that a new one can start."""
    cautions = []
    if begun.led and begun.works:
        cautions.append(
            f"If the restore on {begun.names} was completed manually, do not change the service name. Rerun fail_over, "
            "which will show how to keep that cluster."
        )
    if _has_chosen_wrong_host(begun, situation):
        message = f"{work.message} {begun.short_names} cannot decrypt any backup, but another DR node can."
        blocks_other_hosts = _is_mistaken_for_production(begun, situation) or begun.led
        ways = (_build_clearing_way(begun, situation),) if blocks_other_hosts else ()
        return replace(work, message=message, ways=ways, cautions=tuple(cautions))

    cautions.append("Before you continue the failover, make sure that no other operator is running it.")
    resume = _leave_cluster_if_needed(build_failover_way(begun, situation), begun, situation)
    # A failover wipes only its own host before it retries, so the other hosts would still list that host.
    is_still_listed = any(blocker.code == "STILL_LISTED" for blocker in plan_way(resume, situation).blocked)
    last_ways = [*_list_ways_past_survivors(begun, situation), resume]
    if is_still_listed and len(begun.hosts) > 1:
        last_ways = [*_list_ways_to_keep_manual_restore(begun, situation), _build_clearing_way(begun, situation)]
    return replace(work, ways=(*_list_ways_to_prepared_nodes(begun, situation), *last_ways), cautions=tuple(cautions))


def _list_ways_past_survivors(begun: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the way for a failed restore that may have been completed manually while old nodes are still running.

    Only the run that redirects clients can keep such a cluster, and the old nodes must be powered off for that run.
    """
    cluster = situation.site.clusters.get(begun.name)
    if not cluster or not cluster.has_failed or not begun.works or not list_read_only_survivors(situation.site):
        return []
    condition = _build_outage_condition(situation)._replace(when=When.RESTORED_AND_STAYS_DOWN)
    return [_build_keeping_way(condition, begun, situation)]


def _list_ways_to_keep_manual_restore(begun: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the way for a failed restore that may be serving clients through a load balancer. It cannot be wiped."""
    site = situation.site
    has_failed = site.clusters[begun.name].has_failed if begun.name in site.clusters else False
    may_have_clients = site.service_is_assumed and site.service_answers
    if not has_failed or not begun.works or not may_have_clients:
        return []
    return [_build_keeping_way(build_condition(When.RESTORED_MANUALLY, begun), begun, situation)]


def _build_keeping_way(condition: Condition, begun: ClusterOverview, situation: Situation) -> Way:
    return Way(
        condition=condition,
        first=_list_fencing_steps(situation),
        command=build_open_command(begun, situation),
        text="rerun the failover, which will stop and show how to keep that cluster",
    )


def _is_mistaken_for_production(begun: ClusterOverview, situation: Situation) -> bool:
    """Return whether a recovery is on one of production's members, where it blocks a failover to another host."""
    return any(situation.is_member(host) and not situation.is_empty(host) for host in begun.hosts)


def _list_ways_to_prepared_nodes(begun: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the steps to reach unavailable DR nodes if the recovery's hosts are not expected to decrypt any backup."""
    site = situation.site
    if any(choose_best_backup(site, site.nodes[host]) for host in begun.hosts if host in site.nodes):
        return []
    unreachable = filter(situation.is_unreachable, list_absent_dr_nodes(situation))
    return [
        Way(condition=Condition(When.MAY_RETURN, (host,)), first=list_steps_to_reach(host, situation))
        for host in unreachable
    ]


def _build_clearing_way(begun: ClusterOverview, situation: Situation) -> Way:
    """Return the steps to wipe a recovery that holds no data and would block the next failover."""
    purpose = f"wipe the unfinished recovery on {begun.names}, which blocks a new failover"
    wipe = Way(
        condition=build_condition(When.NO_RUN_ACTIVE, begun),
        first=(),
        command=build_abort_command(begun, situation),
        text=purpose,
    )
    return _leave_cluster_if_needed(wipe, begun, situation)


def _leave_cluster_if_needed(way: Way, begun: ClusterOverview, situation: Situation) -> Way:
    """Prepend a DNS change to ``way`` if the service name must first be moved away from the recovery host."""
    site = situation.site
    is_in_dns = not site.is_balanced and not site.service.isdisjoint(map(situation.name_node, begun.hosts))
    others = [host for host in situation.production_hosts if host not in begun.hosts]
    if is_in_dns and others and any(map(situation.is_member, begun.hosts)):
        # The host was a member of production. No cluster is created on a host that clients could reach.
        return way._replace(first=(build_dns_step(others, situation), *way.first))
    if not begun.led or not plan_way(way, situation).blocked:
        return way
    point_dns = build_dns_step(situation.production_hosts, situation)
    return way._replace(first=(point_dns, *way.first), loss=_describe_wiped_writes(begun))


def _has_chosen_wrong_host(begun: ClusterOverview, situation: Situation) -> bool:
    site = situation.site
    able = {host for host, node in site.nodes.items() if choose_best_backup(site, node)}
    return able.isdisjoint(begun.hosts) and not able.isdisjoint(situation.groups.dr_nodes)


def build_second_recovery_work(second: ClusterOverview, first: ClusterOverview, situation: Situation) -> Work:
    """Return the work item for a second recovery, which is left alone unless it blocks the first one."""
    finding = f"{second.short_names} holds a second recovery."
    work = build_work(Kind.LEFTOVER_RECOVERY, Severity.NO_SERVICE, second.hosts, finding)
    if second.kind == BEGUN and _is_mistaken_for_production(second, situation):
        return replace(work, ways=(_build_clearing_way(second, situation),))
    return replace(work, cautions=(f"Do not change {second.names} until {first.names} is serving clients.",))


def build_leftover_work(leftover: ClusterOverview, situation: Situation) -> Work:
    """Return the work item for a recovery that was cancelled or has been superseded by another cluster."""
    production = format_hosts(situation.production_hosts)
    names = leftover.short_names
    finding = f"A failover was cancelled, but {names} still holds the restored cluster."
    if leftover.kind == ABANDONED:
        finding = f"The restored cluster on {names} is no longer needed: production now runs on {production}."
    is_reachable = leftover.led or (leftover.works and not leftover.is_isolated)
    severity = Severity.TWO_CLUSTERS if is_reachable else Severity.NO_DR_NODE
    work = build_work(Kind.LEFTOVER_RECOVERY, severity, leftover.hosts, finding)
    wipe = Way(command=build_abort_command(leftover, situation), text=f"wipe {leftover.names}")
    cluster = situation.site.clusters.get(leftover.name)
    if cluster and leftover.works and lacks_last_backup(cluster, situation.site):
        work = replace(work, cautions=("Use only abort_recovery for the wipe: it tries to take a final backup first.",))
    if not leftover.led:
        return replace(work, ways=(wipe,))
    caution = f"Clients may have written to {leftover.names}. Save their data before you wipe that cluster."
    point_dns = build_dns_step(situation.production_hosts, situation)
    return replace(work, cautions=(caution,), ways=(wipe._replace(first=(point_dns,)),))


def build_restored_work(restored: ClusterOverview, situation: Situation, is_use_unknown: bool) -> Work:
    """Return the work item for a restored cluster that is waiting for approval.

    :param is_use_unknown: true if the run cannot tell which cluster clients are using
    """
    if not situation.production.works:
        return _build_work_during_outage(restored, situation, is_use_unknown)
    hosts = tuple(restored.hosts)
    wipe = _build_wiping_way(restored, situation)
    if not restored.works:
        finding = f"The restored cluster on {restored.short_names} is not operational."
        return build_work(Kind.OPEN_RECOVERY, Severity.NO_DR_NODE, hosts, finding, wipe)

    production = format_hosts(situation.production_hosts)
    is_cut_off = restored.is_isolated and not restored.led
    finding = (
        f"TWO CLUSTERS RUN: production ({production}) is operational, and so is the restored cluster on "
        f"{restored.short_names}, which has not been approved."
    )
    if is_cut_off:
        finding = (
            f"Production ({production}) is operational. The restored cluster on {restored.short_names} is isolated."
        )
    work = build_work(
        Kind.OPEN_RECOVERY, Severity.TWO_CLUSTERS, hosts, " ".join([finding, *_describe_choice(restored)])
    )
    if restored.led:
        return replace(work, ways=tuple(_list_ways_while_used(restored, wipe, situation)), forbids_start=True)
    if is_use_unknown and not is_cut_off:
        work = replace(work, cautions=(CLIENTS_UNKNOWN,))
    return replace(work, ways=tuple(_list_ways_beside_production(restored, wipe, situation)))


def _build_wiping_way(restored: ClusterOverview, situation: Situation) -> Way:
    """Return the steps to keep production and wipe the restored cluster.

    They include a data loss warning if clients may have reached the restored cluster.
    """
    wipe = Way(command=build_abort_command(restored, situation), text=f"cancel the failover and wipe {restored.names}")
    site = situation.site
    cluster = site.clusters.get(restored.name)
    # A node's note does not prove isolation, because an operator can remove the isolation manually.
    if cluster and cluster.members <= site.seen_isolated and not explain_client_reach(cluster, site):
        return wipe._replace(condition=build_condition(When.UNUSED, restored))
    condition = Condition(When.KEEP_CLUSTER, situation.production_hosts)
    return wipe._replace(condition=condition, loss=_describe_wiped_writes(restored))


def _describe_wiped_writes(restored: ClusterOverview) -> str:
    return f"You will lose anything that clients wrote to {restored.names}. Check its audit log in DSM first."


def _build_work_during_outage(restored: ClusterOverview, situation: Situation, is_use_unknown: bool) -> Work:
    # The restored cluster may run on a host that production still lists as a member.
    others = [host for host in situation.production_hosts if host not in restored.hosts]
    old_nodes = join_hosts(others) or "the old production cluster"
    findings = [f"The restored cluster on {restored.short_names} has not been approved as production."]
    findings += _describe_choice(restored)
    cautions = []
    if restored.choice:
        # The command omits the choice, so that the run asks before it makes the loss final.
        cautions.append("To keep the chosen backup, specify it again with dsm_backup_id.")
    # Production's nodes would contact a former member that now holds the restored cluster, unless it is isolated.
    would_contact_recovery = bool(situation.overview.restarted) and not restored.is_isolated
    can_return = _can_production_return(situation) and not would_contact_recovery
    finish = Way(
        condition=_build_outage_condition(situation) if can_return else None,
        first=_list_fencing_steps(situation),
        command=build_open_command(restored, situation),
        text=f"redirect clients to {restored.names}",
    )
    ways = [finish]
    approve = finish._replace(text=f"approve {restored.names} as production and enable its backups")
    if restored.led:
        findings.append(f"The service name points to {restored.short_names}, which is not making backups.")
        cautions.append(f"Do not start {old_nodes}.")
        ways = [approve._replace(condition=None)]
    elif is_use_unknown and not restored.is_isolated:
        cautions.append(f"If clients are using {restored.names}, do not start {old_nodes}.")
        ways = [approve._replace(condition=build_condition(When.CLIENTS_USE, restored)), finish]
    if missing := _list_hosts_missing_for_quorum(restored, situation):
        findings.append(f"It has no quorum without {format_hosts(missing)}.")
        ways = _list_ways_without_quorum(restored, missing, situation)
    hosts = tuple(restored.hosts)
    forbids_start = restored.led or not can_return
    return build_work(Kind.OPEN_RECOVERY, Severity.NO_SERVICE, hosts, " ".join(findings), ways, cautions, forbids_start)


def _list_hosts_missing_for_quorum(restored: ClusterOverview, situation: Situation) -> tuple[str, ...]:
    """Return the unreachable members of a restored cluster whose reachable members do not form a majority."""
    cluster = situation.site.clusters.get(restored.name)
    if not cluster or cluster.state != NO_MAJORITY:
        return ()
    return tuple(filter(situation.is_unreachable, situation.name_hosts(cluster.missing)))


def _list_ways_without_quorum(restored: ClusterOverview, missing: tuple[str, ...], situation: Situation) -> list[Way]:
    """Return the options for a restored cluster that has lost its quorum: start its members, or restore again."""
    start = Way(condition=Condition(When.MAY_RETURN, missing), first=(ManualStep(Action.START, missing),))
    restore = build_restore_command(restored, situation)
    start_over = Way(
        condition=Condition(When.STAYS_DOWN, missing),
        first=(ManualStep(Action.KEEP_OFF, missing),),
        command=build_command("fail_over", **restore.variables, dsm_start_over="true", dsm_attested_by=YOUR_NAME),
        text="wipe the restored cluster and restore again",
        loss=_describe_wiped_writes(restored),
    )
    return [start, start_over]


def _list_ways_while_used(restored: ClusterOverview, wipe: Way, situation: Situation) -> list[Way]:
    """Return the options when both clusters are operational and the service name points to the restored cluster."""
    production = situation.production
    go_back = wipe._replace(first=(build_dns_step(situation.production_hosts, situation),))
    first = [build_power_off_step(production)]
    if production.led:
        first.insert(0, build_dns_step(restored.hosts, situation))
    keep = Way(
        condition=build_condition(When.KEEP_CLUSTER, restored),
        first=tuple(first),
        command=build_open_command(restored, situation, restored.choice),
        text="approve the restored cluster and enable its backups",
        loss=_describe_lost_writes(situation),
    )
    return [go_back, keep]


def _list_ways_beside_production(restored: ClusterOverview, wipe: Way, situation: Situation) -> list[Way]:
    """Return the options when production is operational.

    If an operator chose the backup, switching to the restored cluster is listed first. Another cluster's final backup
    is restored to retrieve keys, so no switch is offered to that.
    """
    if holds_foreign_last_backup(situation.site.clusters.get(restored.name), situation.site):
        return [wipe._replace(text=f"use the keys that you need on {restored.names}, then wipe that cluster")]
    switch = Way(
        condition=Condition(When.UNUSABLE, situation.production_hosts),
        first=_list_fencing_steps(situation),
        command=build_open_command(restored, situation, restored.choice),
        text=f"redirect clients to {restored.names}",
        loss=_describe_lost_writes(situation),
    )
    if restored.choice:
        return [switch._replace(condition=build_condition(When.WANTS_EARLIER_DATA, restored)), wipe]
    if not wipe.loss:
        return [wipe, switch]
    return [wipe, switch._replace(condition=build_condition(When.KEEP_CLUSTER, restored))]


def _list_remaining_members(situation: Situation) -> tuple[str, ...]:
    """Return production's hosts, except those that are now empty or hold another cluster."""
    elsewhere = situation.site.nodes_without(situation.production.name)
    return tuple(host for host in situation.production_hosts if situation.name_node(host) not in elsewhere)


def _can_production_return(situation: Situation) -> bool:
    """Return whether the members that may still hold production's data would form a majority."""
    members = situation.production_hosts
    return not members or is_majority(len(_list_remaining_members(situation)), len(members))


def _build_outage_condition(situation: Situation) -> Condition:
    """Return the "production stays down" condition, listing any unreachable members."""
    remaining = _list_remaining_members(situation)
    unreachable = tuple(filter(situation.is_unreachable, remaining))
    wiped = tuple(filter(situation.is_empty, situation.production_hosts))
    return Condition(When.STAYS_DOWN, unreachable or remaining or wiped)


def _list_fencing_steps(situation: Situation) -> tuple[ManualStep, ...]:
    """Return the step that stops production. Hosts that now hold another cluster must keep running."""
    hosts = _list_remaining_members(situation)
    return (ManualStep(Action.KEEP_OFF, hosts),) if hosts else ()


def _describe_lost_writes(situation: Situation) -> str:
    return f"You will lose everything on {join_hosts(situation.production_hosts)} that is not in the restored backup."


def _describe_choice(restored: ClusterOverview) -> list[str]:
    if not restored.choice:
        return []
    operator = restored.chosen_by or "An operator"
    return [f"{operator} chose the backup on {restored.short_names} ({restored.choice}), which lacks all later keys."]
