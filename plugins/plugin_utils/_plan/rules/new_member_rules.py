# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that keep a run from relying on a new member where DSM does not work. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import DELAY, Risk, Way
from ..facts.goal_facts import find_move_sides
from ..facts.new_members import is_half_joined, list_new_members, list_starting_members
from ..plan_types import Goal, Refusal, Step, join_names
from ..site import Cluster, Site
from . import remedies


def failed_join_may_be_undone(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """An operator must agree before a node is removed, wiped and joined again because its join failed."""
    if goal.kind == "back_out":
        return
    cluster = site.clusters[step.cluster]
    is_wanted = step.node in list_new_members(goal, cluster, site) - goal.dead_nodes
    host = site.find_host_name(step.node)
    if not is_wanted or not is_half_joined(site.nodes[host], cluster):
        return
    why = f"DSM is not working on {host}, whose join failed: {site.nodes[host].join_failure}"
    remedy = [Way(f"override this error to remove {host} from the cluster, wipe it and join it again")]
    if find_move_sides(goal, site).are_equal:
        go_on = build_rerun(dsm_accept=f"NOT_SERVING:{step.node}")
        remedy.append(Way(f"to continue the move without DSM on {host}", go_on, is_override=True))
    yield Refusal("JOIN_HALF_DONE", step.node, why, remedy, DELAY)


def waiting_may_help(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The run must not have just waited in vain for the new members' pods."""
    if goal.done and goal.done[-1].kind is step.kind:
        yield from _check_new_members(goal, site.clusters[step.cluster], site)


def new_members_can_take_clients(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """DSM must work on every new member before a move or replacement redirects clients."""
    if cluster := site.cluster_on(step.host):
        yield from _check_new_members(goal, cluster, site)


def new_members_can_take_over(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """DSM must work on every new member before a move or replacement removes an old member that is running."""
    cluster = site.clusters[step.cluster]
    if step.node in cluster.up - list_new_members(goal, cluster, site):
        yield from _check_new_members(goal, cluster, site)


def _check_new_members(goal: Goal, cluster: Cluster, site: Site) -> t.Iterator[Refusal]:
    """Yield a refusal for each new member whose pods are not ready. No override lets a move end without any DSM."""
    unready = list_starting_members(goal, cluster, site)
    new = list_new_members(goal, cluster, site)
    have_all_joined = goal.kind == "move" and len(new) == len(goal.hosts)
    if unready and have_all_joined and new.isdisjoint(cluster.working):
        why = f"no DSM pod is ready on the nodes that production is moving to ({join_names(unready)})"
        remedy = remedies.check_pods(site.find_host_name(min(unready)))
        yield Refusal("NOT_SERVING", cluster.name, why, remedy)
        return
    # A DR node is prepared only by a backup that is taken while DSM works on it.
    risk: Risk | None = DELAY if goal.traits.exchanges_members else None
    for node in sorted(unready):
        host = site.find_host_name(node)
        why = f"{host} has joined the cluster, but its own DSM pods are not ready"
        yield Refusal("NOT_SERVING", node, why, remedies.check_pods(host), risk)
