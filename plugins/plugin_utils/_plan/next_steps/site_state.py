# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the private ``state`` result of a status plan: production's hosts and the site's outstanding work.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.tables import format_hosts
from ..._common.summary_fields import SummaryFields
from ..facts.cluster_overview import RECOVERED
from .common_ways import join_hosts
from .open_work import list_work_for_summary
from .situation import Situation


class SiteState(t.TypedDict):
    """The site information used by the status, the readiness report and a job's outlook."""

    #: False if production may only be the last cluster that responds. The records then count instead.
    is_certain: bool
    members: list[str]
    #: "production (a, b, c)", or a name without that word if a new cluster has no clients yet
    name: str
    is_operational: bool
    #: Whether production's hosts now hold a recovery, whose API could be mistaken for production's
    is_wiped: bool
    #: A sentence that rules out a failover, or admits that one could be hidden. It is empty if there are signs of one.
    no_failover: str
    #: The summary fields that say which cluster serves clients
    standing: dict[str, t.Any]
    warnings: list[str]
    notes: list[str]
    work: list[t.Any]


def build_site_state(situation: Situation, standing: SummaryFields, kept_copies: t.Sequence[str]) -> SiteState:
    """Return the state of a site.

    :param kept_copies: sentences that describe the retained copies of wiped databases
    """
    overview = situation.overview
    return SiteState(
        is_certain=not overview.is_doubtful,
        members=list(overview.production.hosts),
        name=situation.production_name,
        is_operational=overview.production.works,
        is_wiped=bool(overview.restarted),
        no_failover=_describe_absent_failover(situation),
        standing=standing.as_result(),
        warnings=_list_inventory_warnings(situation),
        notes=[*_describe_listed_strangers(situation), *kept_copies],
        work=[work.as_dict() for work in list_work_for_summary(situation)],
    )


def _describe_absent_failover(situation: Situation) -> str:
    overview = situation.overview
    may_be_running = bool(overview.others or overview.isolated or overview.restarted)
    may_be_over = overview.production.kind == RECOVERED or overview.is_outdated or overview.is_doubtful
    if may_be_running or may_be_over or not situation.groups.dr_nodes:
        return ""
    if unseen := [host for host in situation.groups.dr_nodes if host not in situation.site.nodes]:
        return f"This run cannot detect a failover to {format_hosts(unseen)}."
    return f"No failover to {format_hosts(situation.groups.dr_nodes)} has been detected."


def _list_inventory_warnings(situation: Situation) -> list[str]:
    """Return the warnings about a former production cluster that ``dsm_nodes`` still lists."""
    overview = situation.overview
    warnings = []
    if overview.former:
        warnings.append(
            f"Production is {overview.production.short_names}, according to its own nodes. "
            "The backup store does not confirm this. "
            f"The inventory still lists the former production cluster ({format_hosts(overview.former)})."
        )
    has_predecessor = situation.site.production().generation > 1
    is_replaced = has_predecessor and overview.is_outdated and not situation.has_moved
    listed = overview.former or situation.groups.nodes
    unreachable = [host for host in listed if situation.is_unreachable(host) and not situation.is_member(host)]
    if is_replaced and unreachable:
        warnings.append(
            f"Do not start {join_hosts(unreachable)} where clients can reach them: they hold the former production "
            "cluster."
        )
    return warnings


def _describe_listed_strangers(situation: Situation) -> list[str]:
    """Return a note for each host that is listed in ``dsm_nodes`` but is not a cluster member."""
    overview = situation.overview
    if overview.replacement:
        return []
    return [
        *(f"{host} is in dsm_nodes, but is empty and not a member." for host in overview.unjoined),
        *(f"{host} is in dsm_nodes, but is not a member. Remove it from that group." for host in overview.gone),
    ]
