# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a run reports success, but that no step can enforce. No side effects.

Each goal verifies all its other results itself: it keeps planning a step until the site shows that step's effect.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import DATA_LOSS, DELAY, Fix, Problem, Way
from ..facts.back_out_facts import is_absent_guest, is_store_unread
from ..facts.expansion_facts import copies_can_wait, find_cluster_to_replicate
from ..facts.new_members import list_joined_members
from ..facts.site_facts import find_current_recovery, serves_clients
from ..plan_types import Goal, Refusal, join_names
from ..rules import remedies
from ..rules.rehearsal_rules import spares_are_seen_empty
from ..rules.setup_rules import goes_without_backups
from ..site import Site
from ..steps.service_steps import ACCEPT


def check_result(goal: Goal, site: Site) -> list[Refusal]:
    """Return the reasons why a goal has not been reached, although it has no steps left."""
    rules = (
        first_backup_is_stored,
        declaration_is_recorded,
        back_out_is_recorded,
        declared_is_reached,
        new_members_are_up,
        spares_are_seen_empty,
    )
    return [refusal for rule in rules for refusal in rule(goal, site)]


def first_backup_is_stored(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The store must hold a backup of the new production cluster, unless the operator has waived backups."""
    cluster = site.cluster_on(goal.host)
    if goal.kind != "open" or not cluster or not goal.accepted_by_person:
        return
    if not cluster.makes_backups and not goes_without_backups(goal, site):
        yield _refuse_for_the_store(f"backups are enabled on {goal.host}, but the run has not seen one arrive", site)


def declaration_is_recorded(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The event log must list the declared or reinstated production cluster.

    Otherwise, a failover would restore another cluster's backup.
    """
    has_undone_approval = goal.kind == "abort" and goal.did(ACCEPT)
    is_recorded = site.store is not None and not site.store.has_missed(site.production().cluster)
    if goal.kind == "declare" and not is_recorded:
        yield _refuse_for_the_store("cannot confirm that the event log lists this cluster as production", site)
    if has_undone_approval and not is_recorded:
        yield _refuse_for_the_store("the event log still lists the cancelled recovery as production", site)


def back_out_is_recorded(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The event log must show that the preparation has ended. Until then, the store's timers do not ship backups."""
    if goal.kind == "back_out" and (is_store_unread(site) or is_absent_guest(goal.host, site)):
        yield _refuse_for_the_store(f"{goal.host} is not in production, but the back-out is not recorded", site)


def declared_is_reached(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """The load balancer must not report that it has no node, because clients then reach no cluster at all."""
    if goal.kind == "declare" and site.is_balanced and site.balancer_has_no_node:
        why = f"the cluster on {goal.host} is recorded as production, but the service name reports that it is down"
        yield Refusal(
            "CLIENTS_ELSEWHERE", "service", why, ["add its working nodes to the load balancer", remedies.RERUN]
        )


def new_members_are_up(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """DSM must be running on every host that has joined during a replacement or a move."""
    production = site.production_with_quorum()
    if not goal.traits.exchanges_members or not production:
        return
    for host in goal.hosts or [goal.host]:
        if site.nodes[host].name in production.members - production.up:
            why = f"{host} is a member of production, but the cluster reports it as down"
            yield Refusal("NOT_SERVING", host, why, remedies.check_pods(host))


def check_expanded_size(goal: Goal, site: Site) -> list[Refusal]:
    """Return a refusal if an expansion has left the cluster too small, unless the operator has overridden it.

    This check is not part of any plan, because each plan covers one host and another host may still join.
    """
    cluster = find_current_recovery(site) if goal.kind == "expand" and not goal.peer else None
    if not cluster or goal.only_checks:
        return []
    size = len(list_joined_members(cluster, site))
    if size >= goal.wanted_size:
        return []
    if goal.only_if_served and not serves_clients(cluster, site):
        return []
    why = f"the restored cluster has {size} of {goal.wanted_size} nodes, and this run has no more nodes to add"
    remedy = remedies.EXPAND._replace(text="list enough empty nodes in dsm_spare_nodes, then expand without --limit")
    refusal = Refusal("TOO_FEW_NODES", cluster.name, why, remedy, DELAY)
    return [] if refusal.is_accepted(goal.accept) else [refusal]


def check_expanded_copies(goal: Goal, site: Site) -> list[Refusal]:
    """Return a refusal if an expanded cluster serves clients with too few replicas, unless it has been overridden.

    This check is not part of any plan, because it must not keep another host from joining.
    """
    refusal = explain_missing_copies(goal, site)
    if not refusal or goal.only_checks or copies_can_wait(goal, site) or refusal.is_accepted(goal.accept):
        return []
    return [refusal]


def warn_of_copies(goal: Goal, site: Site) -> list[Problem]:
    """Return a warning if an expanded cluster's replicas are unknown, or are too few without failing the run."""
    cluster = find_cluster_to_replicate(goal, site)
    if cluster and not cluster.copies:
        why = "the database did not report whether every node holds a copy of the data"
        return [Problem("COPIES_UNKNOWN", why, "check that nodetool status KEYSPACE shows 100 % for each node")]
    missing = explain_missing_copies(goal, site)
    if not missing or check_expanded_copies(goal, site):
        return []
    return [Problem(missing.code, missing.message, missing.ways)]


def explain_missing_copies(goal: Goal, site: Site) -> Refusal | None:
    """Return the problem of an expanded cluster that is known to have too few replicas."""
    cluster = find_cluster_to_replicate(goal, site)
    if not cluster or not cluster.copies or not cluster.copies.has_too_few(cluster.up):
        return None
    why = (
        f"the cluster has {len(cluster.members)} nodes, but not every node holds a copy of the data. If one node "
        "fails, keys may become unavailable and recent writes may be lost"
    )
    if "dsm_replication_steps" in site.unset:
        fix = 'set dsm_replication_steps to the commands in the vendor\'s FAQ "How to perform Cassandra replication"'
    elif cluster.up != cluster.members:
        fix = f"start or repair {join_names(cluster.members - cluster.up)}"
    else:
        fix = "check that dsm_replication_steps change every keyspace"
    ways = [Way(fix), remedies.EXPAND._replace(text="then raise the replication")]
    return Refusal("TOO_FEW_COPIES", cluster.name, why, ways, DATA_LOSS)


def _refuse_for_the_store(lack: str, site: Site) -> Refusal:
    def refuse(code: str, problem: str, remedy: Fix) -> Refusal:
        return Refusal(code, "store", f"{lack}, because the store {problem}", remedy, DELAY)

    if site.store is None:
        return refuse("STORE_UNREADABLE", site.store_absence, [*remedies.start_store(site), remedies.RERUN])
    if site.store.log_is_damaged:
        return refuse("LEDGER_BROKEN", "has a damaged event log", remedies.REPAIR_EVENT_LOG)
    if site.store.problem:
        repair = [Way("repair the store's disk, or free some space on it"), remedies.RERUN]
        return refuse("STORE_NOT_WRITABLE", f"is not writable ({site.store.problem})", repair)
    return refuse("OTHER_STORE", "has no record of the production cluster", ["mount the store's disk", remedies.RERUN])
