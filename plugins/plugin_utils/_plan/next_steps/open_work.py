# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists all outstanding work on a site, most harmful first.

Every summary takes its next steps from this list. No side effects.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ....module_utils._base.manual_steps import Action, ManualStep
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.event_log import EventLog
from ..facts.cluster_overview import BEGUN, REPLACED, ClusterOverview
from ..messages.move_wording import has_equal_sites
from ..observe.host_reports import ModuleReports
from ..site import RECOVERY, InventoryHost, Site
from . import outages, protection_gaps, recoveries, unfinished_runs
from .advance_plans import plan_way
from .common_ways import build_fixing_way
from .dr_node_gap import find_missing_dr_node
from .inventory_faults import find_inventory_fault
from .inventory_needs import add_inventory_needs
from .replaced_cluster import build_replaced_cluster_work
from .situation import Situation
from .unfinished_move import find_unfinished_move
from .work import Groups, Kind, Work, build_work, list_hosts, sort_by_severity


def list_open_work(
    site: Site, hosts: t.Sequence[InventoryHost], reports: ModuleReports, log: EventLog, groups: Groups
) -> list[Work]:
    """Return the open work on an observed site. The list is empty if nothing needs to be done."""
    return _list_planned_work(Situation(site, hosts, reports, log, groups))


def list_work_for_summary(situation: Situation) -> list[Work]:
    """Return the outstanding work. An exception is reported as a work item, so that it cannot stop the run."""
    try:
        return _list_planned_work(situation)
    except Exception as error:
        finding = f"The next steps could not be determined because of an internal error: {error!r}."
        runbook = Way(first=(ManualStep(Action.REPAIR, detail="follow the runbook (docs/disaster-runbook.md)"),))
        return [build_work(Kind.UNDETERMINED, Severity.CHORE, (), finding, runbook)]


def _list_planned_work(situation: Situation) -> list[Work]:
    """Return the outstanding work, after checking each suggested command with the planner."""
    if situation.overview.is_doubtful:
        return [_build_doubt_work(situation)]
    items = _list_other_cluster_work(situation)
    if inventory_fault := find_inventory_fault(situation, has_other_clusters=bool(items)):
        items.append(inventory_fault)
    elif not situation.production.works:
        items += _list_outage_work(items, situation)
    elif not _is_production_disputed(situation):
        items += _list_production_work(situation)
    return sort_by_severity(_plan_ways(work, situation) for work in items)


def _build_doubt_work(situation: Situation) -> Work:
    """Return a work item for a site where it is unclear whether the only reachable cluster is production."""
    listed = tuple(situation.groups.nodes)
    finding = (
        f"Cannot tell which cluster is production: the inventory lists {format_hosts(listed)}, but only the cluster on "
        f"{situation.production.short_names} is responding."
    )
    unreachable = tuple(filter(situation.is_unreachable, listed))
    store = (situation.groups.store,) if situation.groups.store and not situation.site.store else ()
    ways = [Way(first=(ManualStep(Action.START, store + unreachable),))] if store or unreachable else []
    if mount := protection_gaps.find_mount_step(situation):
        # The missing records would identify production. Without a quorum, nothing shows whether there were any.
        ways.insert(0, Way(first=(mount,)))
    return build_work(Kind.UNDETERMINED, Severity.NO_SERVICE, listed, finding, ways)


def _plan_ways(work: Work, situation: Situation) -> Work:
    planned = [plan_way(way, situation) for way in work.ways]
    return replace(work, ways=tuple(add_inventory_needs(way, situation) for way in planned))


def _drop_missing(*items: Work | None) -> list[Work]:
    return [work for work in items if work]


# -- clusters beside production ----------------------------------------------------------------------------------------


def _list_other_clusters(situation: Situation) -> list[ClusterOverview]:
    """Return the non-production clusters.

    Clusters that clients are using come first, followed by other operational clusters.
    """
    move = situation.site.move
    found = []
    for other in situation.overview.others:
        is_destination = move is not None and not other.hosts.keys().isdisjoint(move.hosts)
        is_wiped_by_move = is_destination and other.kind == REPLACED and not other.led
        if not is_wiped_by_move:
            found.append(other)
    return sorted(found, key=lambda other: (not other.led, not other.works))


def _is_use_unknown(situation: Situation) -> bool:
    return situation.site.service_is_assumed and not any(other.led for other in situation.overview.others)


def _is_production_disputed(situation: Situation) -> bool:
    """Return whether clients are, or may be, using another cluster.

    If so, the operator must choose a cluster before doing any other work.
    """
    for other in _list_other_clusters(situation):
        may_have_clients = other.works and not other.is_isolated and other.kind in (REPLACED, RECOVERY)
        if other.led or (may_have_clients and _is_use_unknown(situation)):
            return True
    return False


def _list_other_cluster_work(situation: Situation) -> list[Work]:
    others = _list_other_clusters(situation)
    is_use_unknown = _is_use_unknown(situation)
    in_progress = [other for other in others if other.kind in (RECOVERY, BEGUN)]
    found = []
    for other in others:
        if other in in_progress[1:] and not situation.production.works:
            found.append(recoveries.build_second_recovery_work(other, in_progress[0], situation))
        elif other.kind == REPLACED:
            found.append(build_replaced_cluster_work(other, situation, is_use_unknown))
        elif other.kind == BEGUN:
            found.append(recoveries.build_begun_work(other, situation))
        elif other.kind == RECOVERY:
            found.append(recoveries.build_restored_work(other, situation, is_use_unknown))
        else:
            found.append(recoveries.build_leftover_work(other, situation))
    return found


# -- production --------------------------------------------------------------------------------------------------------


def _list_outage_work(of_other_clusters: t.Sequence[Work], situation: Situation) -> list[Work]:
    """Return the work items for a production cluster that is not operational."""
    if not situation.production_hosts:
        return _drop_missing(protection_gaps.find_missing_records(situation))
    if any(work.forbids_start for work in of_other_clusters):
        return []
    production = situation.site.production_cluster()
    if production and production.certificate_problem:
        return [outages.build_untrusted_api_work(situation, production.certificate_problem)]
    failovers = [work for work in of_other_clusters if work.code in (Kind.OPEN_RECOVERY, Kind.BEGUN_RECOVERY)]
    found = [] if failovers else _drop_missing(unfinished_runs.find_isolated_host(situation))
    failovers += found
    if not failovers and not _is_production_disputed(situation):
        found += _drop_missing(outages.find_misdirected_clients(situation))
    if any(work.forbids_start for work in found):
        return found
    can_continue = any(way.can_run for work in failovers for way in _plan_ways(work, situation).ways)
    has_successor = any(other.led or other.kind == RECOVERY for other in situation.overview.others if other.works)
    offers_failover = not can_continue and not has_successor
    return [*found, outages.build_outage_work(situation, bool(failovers), offers_failover)]


def _list_production_work(situation: Situation) -> list[Work]:
    """Return the work items for an operational production cluster."""
    failover = None if situation.site.move else unfinished_runs.find_unfinished_failover(situation)
    misdirected = outages.find_misdirected_clients(situation)
    if misdirected and (misdirected.forbids_start or not failover or _points_to_empty_hosts(situation)):
        redirection = _add_end_of_failover(misdirected, failover)
        return _drop_missing(redirection, outages.find_down_members(situation, frozenset()))

    membership = _list_membership_work(situation)
    found = [
        *_drop_missing(failover, outages.find_missing_login(situation), _find_kubectl_problem(situation)),
        *membership,
    ]
    found += _drop_missing(
        protection_gaps.find_unusable_store(situation),
        protection_gaps.find_outdated_store(situation),
        unfinished_runs.find_isolated_host(situation),
    )
    found += unfinished_runs.list_rehearsal_work(situation)
    if situation.site.move:
        # Nothing may delay a move while losing either site would stop writes.
        backups = None if has_equal_sites(situation.site) else protection_gaps.find_missing_backups(situation)
        return [*found, *_drop_missing(backups)]

    emptied_store = None if failover else protection_gaps.find_emptied_store(situation)
    if emptied_store:
        # Without the store's records, DR nodes would appear to be unprepared and backups would appear to be missing.
        return [*found, *_drop_missing(emptied_store, protection_gaps.find_outdated_inventory(situation))]

    is_preparing = any(work.code == Kind.UNFINISHED_PREPARATION for work in membership)
    dr_node = None
    if not is_preparing:
        dr_node = unfinished_runs.find_unfinished_upgrade(situation) or find_missing_dr_node(situation)
    found += _drop_missing(dr_node, protection_gaps.find_outdated_inventory(situation))
    backups = None if failover else protection_gaps.find_missing_backups(situation)
    # The first preparation takes and ships the first backup.
    is_first_day = not situation.site.backups and situation.site.production().generation <= 1
    awaits_first_preparation = is_first_day and (is_preparing or dr_node is not None)
    if backups and not (awaits_first_preparation and backups.code == Kind.BACKUPS_MISSING):
        found.append(backups)
    return found


def _add_end_of_failover(misdirected: Work, failover: Work | None) -> Work:
    """Extend the work item for misdirected clients with the command that completes an unfinished failover."""
    if not failover or len(misdirected.ways) != 1:
        return misdirected
    (redirect,) = misdirected.ways
    (finish,) = failover.ways
    other_steps = [step for step in finish.first if step.action is not Action.POINT_DNS]
    return replace(misdirected, ways=(finish._replace(first=(*other_steps, *redirect.first)),))


def _points_to_empty_hosts(situation: Situation) -> bool:
    site = situation.site
    empty = {node.name for node in site.nodes.values() if not node.cluster}
    return bool(site.service) and site.service <= empty


def _list_membership_work(situation: Situation) -> list[Work]:
    """Return the work items for production's members. An unfinished membership change takes priority over a new one."""
    change = unfinished_runs.find_unfinished_replacement(situation) or unfinished_runs.find_emptied_member(situation)
    handled = set(map(situation.name_node, list_hosts(change))) if change else set()
    move = situation.site.move
    if move:
        # The move's own work item covers its unreachable members, including a DR node that was being prepared.
        members = (*situation.production_hosts, *situation.name_hosts(move.leaving))
        handled |= move.dead | set(map(situation.name_node, filter(situation.is_unreachable, members)))
    down = outages.find_down_members(situation, frozenset(handled))
    if change or move:
        return _drop_missing(down, change or find_unfinished_move(situation))
    return _drop_missing(
        down,
        unfinished_runs.find_unfinished_preparation(situation),
        unfinished_runs.find_removed_member(situation),
        protection_gaps.find_too_few_nodes(situation),
    )


def _find_kubectl_problem(situation: Situation) -> Work | None:
    production = situation.site.production_cluster()
    problem = production.kubectl_problem if production else None
    if not problem:
        return None
    repair = build_fixing_way((), problem.ways)
    return build_work(Kind.NODE_FAULT, Severity.NO_MARGIN, situation.production_hosts, f"{problem.message}.", repair)
