# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before backups are taken, shipped or deleted, or the store records an event.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import OLDER_DATA, Way
from ..facts.goal_facts import has_tried_last_backup
from ..plan_types import Goal, Refusal, Step
from ..site import Site
from . import remedies
from .join_rules import cluster_has_quorum
from .shared_refusals import (
    REPAIR_STORE_DISK,
    advise_enabling_last_backup,
    advise_on_unusable_store,
    advise_starting_former_production,
    build_module_refusals,
)


def store_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must be reachable and able to list its backups. Without it, the run could miss an earlier failover."""
    if site.store is None:
        yield Refusal("STORE_UNREADABLE", "store", f"the store {site.store_absence}", advise_on_unusable_store(site))
    elif site.store.cannot_list_backups:
        why = "the backups in the store cannot be listed"
        yield Refusal("CATALOGUE_UNREADABLE", "store", why, advise_on_unusable_store(site))


def store_is_writable(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must be writable. Otherwise, a failure to store backups would look like a lack of new backups."""
    if site.store and site.store.problem:
        why = f"the store is not writable because {site.store.problem}"
        yield Refusal("STORE_NOT_WRITABLE", "store", why, REPAIR_STORE_DISK)


def store_is_current(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must have a record of production. Otherwise, it is an old copy, or its disk is not mounted."""
    name = site.production().cluster
    if not site.store or site.store.knows(name):
        return
    if not name:
        why = "cannot identify the production cluster from the hosts that are responding"
        is_lost = site.silent and not site.backups
        yield Refusal("CLUSTER_UNKNOWN", "store", why, remedies.NO_STORE_LEFT if is_lost else remedies.WAIT)
        return
    # During initial setup, production has no generation number yet, and an empty store is expected.
    is_first_day = name in site.clusters and not site.clusters[name].generation
    if is_first_day:
        return
    why = "the store has no record of the production cluster"
    fix = advise_on_unusable_store(site)
    if site.store.log_is_damaged:
        why += " because its event log (ledger.jsonl) is damaged"
    elif site.store.backups and not site.store.accepted:
        why += ": it has backups, but its event log (ledger.jsonl) is missing or incomplete"
        fix = ["restore ledger.jsonl from another copy of the store, if there is one", remedies.RERUN]
    else:
        why += ": either it is an old copy, or its disk is not mounted"
    yield Refusal("OTHER_STORE", name, why, fix, OLDER_DATA)


def store_can_record_members(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must be current, and must not have missed a failover.

    Only an operator may tell the store that another cluster has become production.
    """
    production = site.production_cluster()
    if production and site.store and site.store.has_missed(production.name):
        why = "the store has not recorded that another cluster became production"
        remedy = (
            "use the store that has a record of this cluster, or repeat the command that redirected clients, which "
            "will record it. If dsm_nodes already lists the new production nodes, record them"
        )
        yield Refusal("OTHER_STORE", production.name, why, Way(remedy, remedies.DECLARE_COMMAND))
    else:
        yield from store_is_current(goal, step, site)


def members_are_listed(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster must be responding and have a quorum, so that it can list its members for the store to record."""
    cluster = site.clusters.get(step.cluster)
    if cluster and not cluster.has_quorum:
        yield from cluster_has_quorum(goal, step, site)
    elif step.cluster and not cluster:
        why = "no production node is responding, and the event log does not list the cluster's members"
        yield Refusal("NO_HEALTHY_MEMBER", step.cluster, why, advise_on_unusable_store(site))


def delivery_host_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store must be able to read from the delivery host, which may hold newer backups."""
    if goal.kind == "ship" and site.unshipped:
        # The transfer ships whatever is available, and then reports the same problems itself.
        return
    problems = site.delivery_problems
    if goal.kind == "ship":
        # This run may have pinned the host key since the check. If not, the transfer refuses that host and ships from
        # the others.
        problems = tuple(reason for reason in problems if reason.code != "HOST_KEY_CHANGED")
    if site.delivery_problems:
        yield from build_module_refusals("the store", problems)
    elif site.unshipped is None:
        why = "the delivery host is not responding"
        yield Refusal("SOURCE_UNREACHABLE", "store", why, remedies.WAIT)


def cluster_has_a_destination(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster must have a backup destination, or a joining DR node would never get its golden backup."""
    cluster = site.clusters.get(step.cluster)
    code = cluster.backup_config_problem if cluster else ""
    if code:
        fault = "was never applied" if code == "BACKUP_NOT_APPLIED" else "has no backup destination"
        yield Refusal(
            code,
            step.cluster,
            f"production's config.yaml {fault}",
            Way("configure production's backups", build_command("configure_backup")),
        )


def former_production_can_be_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The former production cluster must have a quorum, and its final backup must not have failed in this run."""
    former = site.clusters.get(step.cluster)
    if not former:
        why = "no host of a former production cluster is responding"
        yield Refusal("NO_FORMER_PRODUCTION", "", why, [remedies.start_apart("its nodes"), remedies.RERUN])
    elif not former.has_quorum:
        why = f"the former production cluster has no quorum, so it cannot take a final backup: {former.why}"
        yield Refusal("NO_HEALTHY_MEMBER", former.name, why, advise_starting_former_production(former, site))
    elif has_tried_last_backup(goal, former):
        yield Refusal(
            "WRITES_MISSING",
            former.name,
            "the final backup of the former production cluster failed",
            advise_enabling_last_backup(site),
        )
