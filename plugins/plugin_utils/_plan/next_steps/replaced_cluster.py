# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the work items for a former production cluster whose hosts are running. No side effects.

Powering off a cluster that the service name still points to is never suggested. Alternatives that save or keep the
cluster are listed before powering it off.
"""

from __future__ import annotations

from dataclasses import replace

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ..facts.cluster_overview import RECOVERED, ClusterOverview
from ..facts.site_facts import can_serve_again
from .advance_plans import plan_way
from .common_ways import (
    build_abort_command,
    build_condition,
    build_dns_step,
    build_failback_way,
    build_going_back_way,
    build_open_command,
    build_power_off_step,
    join_hosts,
)
from .dr_node_gap import find_missing_dr_node
from .former_members import list_ways_on_former_member
from .inventory_needs import list_steps_to_query
from .situation import Situation
from .work import Kind, Work, build_work, list_hosts

CLIENTS_UNKNOWN = (
    "This run cannot tell which cluster clients are using, because the service name points to a load balancer or an "
    "unknown address. Find out before you power off any host."
)


def build_replaced_cluster_work(old: ClusterOverview, situation: Situation, is_use_unknown: bool) -> Work:
    """Return the work item for a former production cluster.

    :param is_use_unknown: true if the run cannot tell which cluster clients are using
    """
    production = situation.production
    work = build_work(
        Kind.REPLACED_CLUSTER, Severity.TWO_CLUSTERS, old.hosts, _describe_replaced_cluster(old, situation)
    )
    if old.led:
        return replace(work, ways=tuple(_list_ways_while_used(old, situation)), forbids_start=old.works)
    if is_use_unknown and old.works:
        return replace(work, cautions=(CLIENTS_UNKNOWN,), ways=tuple(_list_ways_while_unknown(old, situation)))
    if old.works and not production.works:
        return replace(work, ways=tuple(_list_ways_during_outage(old, situation)))
    if old.is_saved:
        caution = (
            f"Keep clients away from {old.names}. The backup store has that cluster's final backup; rerun "
            "save_former_production only if clients may have written there since."
        )
        return replace(work, cautions=(caution,), ways=tuple(_list_ways_after_saving(old, situation)))
    caution = f"Keep clients away from {old.names}. Do not wipe these hosts: they may hold keys that are in no backup."
    ways = _list_ways_before_saving(old, situation)
    return replace(work, code=Kind.UNSAVED_CLUSTER.value, cautions=(caution,), ways=tuple(ways))


def _describe_replaced_cluster(old: ClusterOverview, situation: Situation) -> str:
    hosts = old.short_names
    if not old.works:
        return f"Hosts of the replaced cluster are powered on ({hosts}), so it may start serving again."
    danger = "Some clients may still be writing to the old cluster."
    if situation.production.works:
        return f"TWO CLUSTERS RUN: {situation.production_name} and the cluster that it replaced ({hosts}). {danger}"
    return f"THE REPLACED PRODUCTION RUNS ({hosts}), but {situation.production_name} does not. {danger}"


def _is_failover_reversible(situation: Situation) -> bool:
    """Return whether production is a restored cluster that the inventory does not list as production yet."""
    return situation.production.kind == RECOVERED and situation.overview.is_outdated


def _describe_production_loss(situation: Situation) -> str:
    return f"You will lose everything that clients wrote to {join_hosts(situation.production_hosts)}."


def _list_ways_while_used(old: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the options when the service name points to the old cluster."""
    production = situation.production
    if not old.works or (production.led and production.works):
        return [_build_keeping_production_way(None, old, situation)]
    keep_production = _build_keeping_production_way(
        Condition(When.KEEP_CLUSTER, situation.production_hosts), old, situation
    )
    keep_old = _build_keeping_old_way(build_condition(When.KEEP_CLUSTER, old), situation)
    return [keep_old, keep_production] if _is_failover_reversible(situation) else [keep_production, keep_old]


def _list_ways_while_unknown(old: ClusterOverview, situation: Situation) -> list[Way]:
    ways = [
        _build_keeping_old_way(build_condition(When.USED_AND_KEPT, old), situation),
        _build_keeping_production_way(build_condition(When.CLIENTS_USE, old), old, situation),
    ]
    if not situation.production.works:
        return [*ways, *_list_ways_during_outage(old, situation)]
    if old.is_saved:
        return [*ways, *_list_ways_after_saving(old, situation)]
    return [*ways, *_list_saving_ways(None, old, situation)]


def _build_keeping_old_way(condition: Condition, situation: Situation) -> Way:
    """Return the steps to keep the old cluster, which clients are using."""
    production = situation.production
    loss = _describe_production_loss(situation)
    # The status also queries recorded hosts, but ``abort_recovery`` only sees the old cluster through the inventory.
    is_listed = any(map(situation.is_listed, condition.hosts)) or not situation.has_node_groups
    if not _is_failover_reversible(situation) or not production.works or not is_listed:
        return build_going_back_way(condition, situation, loss)
    command = build_abort_command(production, situation)
    return Way(condition=condition, command=command, text=f"cancel the failover and wipe {production.names}", loss=loss)


def _build_keeping_production_way(condition: Condition | None, old: ClusterOverview, situation: Situation) -> Way:
    """Return the steps to move clients from the old cluster to production."""
    production = situation.production
    hosts = situation.production_hosts
    point_dns = build_dns_step(hosts, situation)
    loss = f"You will lose the latest client writes to {old.names}." if old.works else ""
    if not production.works and old.works:
        # Redirecting clients before the repair would take them away from the only operational cluster.
        repair = ManualStep(Action.REPAIR, hosts, f"repair {join_hosts(hosts)} and wait until DSM is operational there")
        return _build_redirection_way(condition, (repair, point_dns), loss)
    if not production.works:
        return Way(condition=condition, first=(point_dns,), loss=loss)
    is_isolated = any(situation.site.nodes[host].isolated for host in hosts if host in situation.site.nodes)
    observed = situation.site.production_cluster()
    is_unfinished = is_isolated or (observed is not None and not observed.makes_backups)
    if production.kind != RECOVERED or not is_unfinished:
        return _build_redirection_way(condition, (point_dns,), loss)
    # A failover removes network isolation only while the old cluster is off.
    first = (point_dns, build_power_off_step(old)) if is_isolated else (point_dns,)
    return Way(
        condition=condition,
        first=first,
        command=build_open_command(production, situation),
        text="finish the failover",
        loss=loss,
    )


def _build_redirection_way(condition: Condition | None, steps: tuple[ManualStep, ...], loss: str) -> Way:
    """Return steps that only redirect clients.

    The other cluster keeps running, so the operator must then check the status again.
    """
    return Way(
        condition=condition,
        first=steps,
        command=build_command("cluster_status"),
        text="check the status for the remaining steps",
        loss=loss,
    )


def _list_ways_during_outage(old: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the options when only the old cluster is operational and the service name points elsewhere."""
    condition = build_condition(When.KEEP_CLUSTER, old)
    go_back = build_going_back_way(condition, situation, _describe_production_loss(situation))
    go_back = go_back._replace(first=(build_dns_step(old.hosts, situation), *go_back.first))
    return [*list_ways_on_former_member(situation), go_back, Way(first=(build_power_off_step(old),))]


def _list_ways_before_saving(old: ClusterOverview, situation: Situation) -> list[Way]:
    if not old.works:
        to_majority = _list_ways_to_majority(old, situation)
        return [*to_majority, Way(first=(build_power_off_step(old),)) if to_majority else _retire(old, situation)]
    if not _is_failover_reversible(situation):
        return _list_saving_ways(None, old, situation)
    false_alarm = _build_redirection_way(
        build_condition(When.KEEP_CLUSTER, old),
        (build_dns_step(old.hosts, situation),),
        _describe_production_loss(situation),
    )
    return [*_list_saving_ways(Condition(When.KEEP_CLUSTER, situation.production_hosts), old, situation), false_alarm]


def _list_saving_ways(condition: Condition | None, old: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the steps to save the old cluster's keys.

    If saving is blocked, also suggest powering off the cluster to preserve its data.
    """
    save = Way(
        condition=condition,
        first=list_steps_to_query(old, situation),
        command=build_command("save_former_production"),
        text=f"save the keys on {old.names}",
    )
    if plan_way(save, situation).can_run:
        return [save]
    return [save, Way(condition=condition, first=(build_power_off_step(old),))]


def _list_ways_to_majority(old: ClusterOverview, situation: Situation) -> list[Way]:
    """Return the steps to start an old cluster's other hosts and save its keys, if it can regain a majority."""
    site = situation.site
    cluster = site.clusters.get(old.name)
    if not cluster or not can_serve_again(cluster, site) or not site.production_with_quorum():
        return []
    members = next((accepted.members for accepted in site.accepted() if accepted.cluster == old.name), cluster.members)
    unreachable = tuple(filter(situation.is_unreachable, situation.name_hosts(members)))
    if not unreachable:
        return []
    start = ManualStep(Action.START_APART, unreachable)
    save = build_command("save_former_production")
    return [
        Way(
            condition=Condition(When.MAY_RETURN, unreachable),
            first=(*list_steps_to_query(old, situation), start),
            command=save,
            text="save the old cluster's keys",
        )
    ]


def _list_ways_after_saving(old: ClusterOverview, situation: Situation) -> list[Way]:
    failback = build_failback_way(situation)
    is_home = not set(old.hosts).isdisjoint(situation.home_hosts)
    return [failback, _retire(old, situation)] if failback and is_home else [_retire(old, situation)]


def _retire(old: ClusterOverview, situation: Situation) -> Way:
    """Return the steps to power off the old hosts, or to prepare one of them if it is needed as the only DR node."""
    gap = find_missing_dr_node(situation)
    if gap and not set(list_hosts(gap)).isdisjoint(old.hosts):
        prepare = plan_way(gap.ways[-1], situation)
        if prepare.can_run:
            return prepare
    return Way(first=(build_power_off_step(old),))
