# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the Result field for a failover, an expansion, an abort or a back-out that has reached its goal.

No side effects.
"""

from __future__ import annotations

from ....module_utils._base.output.formatting import format_count
from ..._common.summary_fields import CAUTION, SummaryFields
from ..facts.site_facts import find_current_recovery
from ..goals.result_rules import warn_of_copies
from ..plan_types import Goal
from ..site import Cluster, Site, Stage
from .active_cluster import format_host_names


def build_goal_result(goal: Goal, site: Site) -> SummaryFields:
    """Return the outcome of a reached goal, with the warnings that still apply."""
    if goal.kind == "abort":
        return SummaryFields(result=_describe_abort(goal, site))
    if goal.kind == "back_out":
        return SummaryFields(result=[_describe_back_out(goal, site)], next=_list_checks_after_back_out(goal))
    cluster = find_goal_recovery(goal, site)
    if not cluster:
        return SummaryFields()
    if goal.kind == "expand":
        return _build_expansion_result(goal, cluster, site)
    if goal.kind == "open":
        return _build_failover_result(goal, cluster, site)
    if cluster.stage is not Stage.RESTORED:
        return SummaryFields(result=["Nothing to restore."])
    proof = " Its canary keys work." if cluster.keys_proved else ""
    return SummaryFields(result=[f"Restored on {goal.host}.{proof}"])


def find_goal_recovery(goal: Goal, site: Site) -> Cluster | None:
    """Return the restored cluster that a goal acts on."""
    if goal.traits.is_failover:
        return site.cluster_on(goal.host)
    return find_current_recovery(site) if goal.kind == "expand" and not goal.peer else None


def _build_expansion_result(goal: Goal, cluster: Cluster, site: Site) -> SummaryFields:
    """Return the cluster's size, and any doubt about its replicas that does not fail the run."""
    size = format_count(len(cluster.up), "node")
    result = f"The cluster has {size}: {format_host_names(cluster.up, site)}."
    return SummaryFields(result=[result], warning=warn_of_copies(goal, site))


def _describe_back_out(goal: Goal, site: Site) -> str:
    outcome = "BACKED OUT." if goal.done else "Nothing to back out."
    members = format_host_names(site.production().members, site)
    state = "is not one of them" if site.cluster_on(goal.host) else "is empty"
    return f"{outcome} Production's members are {members}. {goal.host} {state}."


def _list_checks_after_back_out(goal: Goal) -> list[str]:
    """Return the manual check for an etcd member, which a failed join can leave although no node is listed."""
    if not goal.done:
        return []
    check = (
        f"Run etcdctl member list on a production node. Remove any member with the address of {goal.host}, because it "
        "can block the next join or count towards the quorum."
    )
    return [check]


def _describe_abort(goal: Goal, site: Site) -> list[str]:
    outcome = "RECOVERY ABORTED." if goal.done else "Nothing to abort."
    if not goal.host:
        return [f"{outcome} No reachable host holds a restored cluster or a rehearsal cluster."]
    is_empty = goal.host in site.nodes and not site.cluster_on(goal.host)
    state = "is empty" if is_empty else "has no restored cluster"
    return [f"{outcome} {goal.host} {state}."]


def _build_failover_result(goal: Goal, cluster: Cluster, site: Site) -> SummaryFields:
    """Return the outcome of a failover that has redirected clients.

    If the failover is incomplete, the plan's warning gives the reason.
    """
    fields = SummaryFields(warning=warn_of_replaced_hosts(cluster, site))
    if cluster.makes_backups:
        fields = fields._replace(backups=["Enabled."])
    if not cluster.purpose:
        return fields._replace(
            result=[f"Nothing was restored. Clients are served by the existing cluster on {goal.host}."]
        )
    if cluster.makes_backups and site.is_production(cluster):
        return fields._replace(result=[f"FAILOVER COMPLETE. Production runs on {format_host_names(cluster.up, site)}."])
    outcome = f"Clients are redirected to {goal.host}, but the failover is not complete."
    return fields._replace(result=[outcome], severity=CAUTION)


def warn_of_replaced_hosts(cluster: Cluster, site: Site, will_start: bool = False) -> list[str]:
    """Return a warning that lists the hosts of every production cluster that this cluster has replaced.

    :param will_start: whether the summary's next steps start some of these hosts
    """
    if not site.is_production(cluster):
        return []
    members: set[str] = set()
    for replaced in site.accepted():
        members |= replaced.members - site.nodes_without(replaced.cluster) - cluster.members
    exception = ", except where no client can connect" if will_start else ""
    return [f"Keep {format_host_names(members, site)} powered off{exception}."] if members else []
