# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What must be true before backups are taken, shipped or deleted, and before the store records anything. Pure."""

from __future__ import annotations

import typing as t

from ..facts.goal_facts import has_tried_last_backup
from ..messages.remedies import Remedy, RemedyAction
from ..plan_types import OLDER_DATA, Goal, Refusal, Step
from ..site import Site
from .join_rules import cluster_has_quorum
from .shared_refusals import (
    advise_enabling_last_backup,
    advise_on_unusable_store,
    advise_starting_former_production,
    build_module_refusals,
)


def store_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store responds, and lists its backups. Without it, nobody knows who became production since."""
    if site.store is None:
        yield Refusal("STORE_UNREADABLE", "store", f"the store {site.store_absence}", advise_on_unusable_store(site))
    elif site.store.cannot_list_backups:
        why = "the backups in the store cannot be listed"
        yield Refusal("CATALOGUE_UNREADABLE", "store", why, advise_on_unusable_store(site))


def store_is_writable(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store can be written. One that cannot looks like one without news."""
    if site.store and site.store.problem:
        why = f"the store is not writable because {site.store.problem}"
        yield Refusal("STORE_NOT_WRITABLE", "store", why, Remedy(RemedyAction.FREE_SPACE, "store"))


def store_is_current(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store knows production. Otherwise it is an old copy, or an empty directory where a disk should be."""
    name = site.production().cluster
    if not site.store or site.store.knows(name):
        return
    if not name:
        why = "cannot identify the production cluster from the hosts that are responding"
        is_lost = site.silent and not site.backups
        yield Refusal(
            "CLUSTER_UNKNOWN", "store", why, Remedy(RemedyAction.NO_STORE_LEFT if is_lost else RemedyAction.WAIT)
        )
        return
    # On the first day, production has no generation yet, and every store is new.
    is_first_day = name in site.clusters and not site.clusters[name].generation
    if not is_first_day:
        why = "the store has no record of the production cluster: either it is an old copy, or its disk is not mounted"
        if site.store.log_is_damaged:
            why = "the store has no record of the production cluster because its event log is damaged"
        yield Refusal("OTHER_STORE", name, why, advise_on_unusable_store(site), OLDER_DATA)


def store_can_record_members(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store is current, and has missed no failover. Only a person tells it of another production."""
    production = site.production_cluster()
    if production and site.store and site.store.has_missed(production.name):
        why = "the store has not recorded that another cluster became production"
        host = site.hosts_with(production.name)[0]
        yield Refusal("OTHER_STORE", production.name, why, Remedy(RemedyAction.DECLARE_TO_STORE, host))
    else:
        yield from store_is_current(goal, step, site)


def members_are_listed(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster responds, and has a quorum. Only then can it list the members that the store is to record."""
    cluster = site.clusters.get(step.cluster)
    if cluster and not cluster.has_quorum:
        yield from cluster_has_quorum(goal, step, site)
    elif step.cluster and not cluster:
        why = "no production node is responding, and the event log does not list the cluster's members"
        yield Refusal("NO_HEALTHY_MEMBER", step.cluster, why, advise_on_unusable_store(site))


def delivery_host_responds(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The store can read the delivery host. A silent one may have newer backups."""
    if goal.kind == "ship" and site.unshipped:
        # The transfer takes what it can get, and then fails with the same reasons.
        return
    problems = site.delivery_problems
    if goal.kind == "ship":
        # This run may have pinned the key since. If not, the transfer refuses that host, and ships from the others.
        problems = tuple(reason for reason in problems if reason.code != "HOST_KEY_CHANGED")
    if site.delivery_problems:
        yield from build_module_refusals("the store", problems)
    elif site.unshipped is None:
        why = "the delivery host is not responding"
        yield Refusal("SOURCE_UNREACHABLE", "store", why, Remedy(RemedyAction.WAIT))


def cluster_has_a_destination(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster has a destination for its backups. Otherwise a guest would wait for its golden backup for ever."""
    cluster = site.clusters.get(step.cluster)
    code = cluster.backup_config_problem if cluster else ""
    if code:
        fault = "was never applied" if code == "BACKUP_NOT_APPLIED" else "has no backup destination"
        yield Refusal(code, step.cluster, f"production's config.yaml {fault}", Remedy(RemedyAction.CONFIGURE_BACKUP))


def former_production_can_be_saved(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The cluster responds with a quorum, and its last backup has not failed in this run."""
    former = site.clusters.get(step.cluster)
    if not former:
        why = "no host of a former production cluster is responding"
        yield Refusal("NO_FORMER_PRODUCTION", "", why, Remedy(RemedyAction.START_FORMER, "its nodes"))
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
