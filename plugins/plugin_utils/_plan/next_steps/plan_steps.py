# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Appends the site's outstanding work to the summary of a planned run. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ..._common.summary_fields import Entry, SummaryFields
from ..facts.cluster_overview import BEGUN, ClusterOverview
from ..facts.goal_facts import find_move_sides
from ..facts.site_facts import find_current_recovery, production_works, serves_clients
from ..messages.goal_results import warn_of_replaced_hosts
from ..messages.move_wording import format_run_result
from ..plan_digest import PlanDigest
from ..plan_types import Goal, Plan
from ..rules.newer_data import omits_noted_choice, warn_of_newer_data
from ..site import Site, Stage
from .open_work import list_work_for_summary
from .recoveries import build_failover_way
from .situation import Situation
from .work import Kind, Work, list_next_ways, select_next_work

CHECK_READINESS = Way("check whether production is fully protected", build_command("report_readiness"))
#: The work that need not wait if a run with this goal fails
_INDEPENDENT_WORK = {"expand": Kind.UNFINISHED_FAILOVER, "open": Kind.TOO_FEW_NODES}


def add_open_work(digest: PlanDigest, goal: Goal, planned: Plan, situation: Situation) -> PlanDigest:
    """Add the next steps to a plan's summary."""
    site = situation.site
    if _previews_needed_failover(goal, planned, site):
        return digest._replace(following=_list_steps_after_preview(goal, situation))
    is_reached = not planned.steps and not planned.refusals
    ends_with_open_work = is_reached and _ends_with_open_work(goal, planned, site)
    if not ends_with_open_work and not _has_independent_work(goal, site):
        return digest

    items = list_work_for_summary(situation)
    independent = [work for work in items if work.code == _INDEPENDENT_WORK.get(goal.kind)]
    runnable = [work for work in independent if work.ways[0].can_run and not work.ways[0].condition]
    digest = digest._replace(
        after_failure=[way._replace(text=f"meanwhile, {way.text}") for way in list_next_ways(runnable)]
    )
    if not ends_with_open_work:
        return digest
    selected = select_next_work([work for work in items if not _is_covered_by_run(work, goal, planned)])
    fields = _allow_requested_start(digest.fields, selected, goal, site)
    fields = fields.extended(SummaryFields(warning=_list_new_warnings(selected, planned)))
    return digest._replace(fields=fields, following=list_next_ways(selected) or [CHECK_READINESS])


def _allow_requested_start(fields: SummaryFields, selected: t.Sequence[Work], goal: Goal, site: Site) -> SummaryFields:
    """Adjust the warning about the replaced hosts if one of the next steps tells the operator to start them."""
    cluster = site.cluster_on(goal.host)
    ways = [way for work in selected for way in work.ways]
    will_start = any(step.action is Action.START_APART for way in ways for step in way.first)
    if not cluster or not will_start:
        return fields
    revised: dict[Entry, Entry] = dict(
        zip(warn_of_replaced_hosts(cluster, site), warn_of_replaced_hosts(cluster, site, will_start=True), strict=False)
    )
    return fields._replace(warning=[revised.get(warning, warning) for warning in fields.warning])


def _previews_needed_failover(goal: Goal, planned: Plan, site: Site) -> bool:
    is_preview = goal.traits.is_failover and goal.only_checks and not goal.start_over
    return is_preview and bool(planned.steps) and not planned.refusals and not production_works(site)


def _list_steps_after_preview(goal: Goal, situation: Situation) -> list[Way]:
    """Return the steps for the failover that was just previewed. The summary adds this run's options to the command."""
    cluster = situation.site.cluster_on(goal.host)
    is_restored = cluster is not None and bool(cluster.restored)
    way = build_failover_way(ClusterOverview(kind=BEGUN, hosts={goal.host: ""}), situation, is_restored)
    return [way._replace(condition=None)]


def _has_independent_work(goal: Goal, site: Site) -> bool:
    """Return whether the site may have work that can proceed even if this run fails.

    A restored cluster that is serving clients can be expanded and have its failover completed in either order.
    """
    cluster = site.cluster_on(goal.host)
    finishes_failover = goal.kind == "open" and not goal.start_over
    return goal.kind == "expand" or (finishes_failover and cluster is not None and serves_clients(cluster, site))


def _ends_with_open_work(goal: Goal, planned: Plan, site: Site) -> bool:
    """Return whether to list the site's outstanding work once the goal is reached.

    Some results provide their own next step instead.
    """
    if goal.kind in ("abort", "back_out", "declare", "save_former"):
        return True
    if goal.kind == "move":
        return site.move is not None or (bool(goal.done) and not find_move_sides(goal, site).leaving)
    if goal.kind == "expand":
        recovery = None if goal.peer else find_current_recovery(site)
        return recovery is not None and (recovery.stage is Stage.ACCEPTED or not planned.warning)
    cluster = site.cluster_on(goal.host) if goal.traits.is_failover else None
    if not cluster or format_run_result(goal, site, planned):
        return False
    if goal.kind == "fail_over":
        return not (omits_noted_choice(goal, cluster) and warn_of_newer_data(goal, site))
    return cluster.stage is Stage.ACCEPTED or not planned.warning


def _is_covered_by_run(work: Work, goal: Goal, planned: Plan) -> bool:
    """Return whether a work item would contradict the run or repeat its warning."""
    if goal.traits.is_failover and work.code == Kind.OUTAGE:
        return True
    has_warned = goal.kind == "open" and bool(planned.warning)
    return has_warned and work.code in (Kind.UNFINISHED_FAILOVER, Kind.STORE_UNUSABLE)


def _list_new_warnings(selected: t.Sequence[Work], planned: Plan) -> list[str]:
    """Return the findings that are not already covered by the run's result, Clients field or warning."""
    warnings: list[str] = []
    for work in selected:
        is_reported = work.severity is Severity.NO_SERVICE or (
            work.severity is Severity.TWO_CLUSTERS and bool(planned.warning)
        )
        if work.message and not is_reported:
            warnings.append(work.message)
        warnings += work.cautions
    return warnings
