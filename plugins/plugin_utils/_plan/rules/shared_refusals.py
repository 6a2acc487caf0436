# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Refusals and fixes that are shared by the rules of several steps. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Condition, When
from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import DELAY, Fix, Problem, Risk, Way, list_ways
from ..facts.site_facts import can_serve_again, is_production_inaccessible, list_known_members
from ..plan_types import Refusal, join_names
from ..site import Cluster, Site
from . import remedies

REPAIR_STORE_DISK = Way("repair the backup store's disk, or free space on it")


def build_module_refusals(subject: str, reasons: t.Iterable[Problem]) -> t.Iterator[Refusal]:
    """Convert the problems that a module reported about a host, or another subject, into refusals."""
    for reason in reasons:
        risk: Risk | None = None if reason.is_hard else DELAY
        yield Refusal(reason.code, subject, f"{subject}: {reason.message}", reason.ways, risk)


def refuse_untrusted_certificate(cluster: Cluster) -> Refusal:
    why = f"the cluster's nodes are responding, but their API certificate is not trusted: {cluster.certificate_problem}"
    return Refusal("API_CERTIFICATE", cluster.name, why, remedies.TRUST_CERTIFICATE)


def check_cluster_was_asked(code: str, name: str, site: Site) -> Refusal | None:
    """Return a refusal if a cluster may have a quorum, but this run was unable to query it."""
    cluster = site.clusters.get(name)
    if cluster and cluster.kubectl_problem and not cluster.has_quorum:
        problem = cluster.kubectl_problem
        return Refusal(code, name, f"DSM is operational, but {problem.message}", problem.ways)
    if name == site.production().cluster and is_production_inaccessible(site):
        member = min(site.production().members.intersection(site.inaccessible))
        access = site.inaccessible[member]
        return Refusal(code, name, access.describe(member), access.ways)
    return None


def advise_regaining_quorum(cluster: Cluster, site: Site) -> Fix:
    """Return the fix that restores a cluster's quorum."""
    if cluster.certificate_problem:
        return remedies.TRUST_CERTIFICATE
    if cluster.missing:
        start = remedies.start(join_names(cluster.missing), site)
        if not _may_clients_use_another(cluster, site):
            return start
        members = tuple(sorted(cluster.members | cluster.missing))
        return [remedies.FIND_CLIENTS, start._replace(condition=Condition(When.KEEP_CLUSTER, members))]
    return remedies.check_pods(min(cluster.members, default=""))


def _may_clients_use_another(cluster: Cluster, site: Site) -> bool:
    """Return whether another cluster that has been production is operational. A load balancer may lead there."""
    return any(other.has_quorum and other.generation for other in site.clusters.values() if other.name != cluster.name)


def advise_starting_former_production(former: Cluster, site: Site, then: Fix = remedies.RERUN) -> Fix:
    """Return the fix that restores a former production cluster's quorum, if enough nodes still hold its data.

    :param then: what to do once the nodes are running
    """
    members = list_known_members(former, site)
    wiped = members & site.nodes_without(former.name)
    if not can_serve_again(former, site):
        return Way(
            f"the cluster's data is gone from {join_names(wiped)}, so only the vendor might still be able to recover it"
        )
    if former.certificate_problem:
        return remedies.TRUST_CERTIFICATE
    return [remedies.start_apart(join_names(members - wiped - former.up) or "its other nodes"), *list_ways(then)]


def advise_on_unusable_store(site: Site) -> Fix:
    """Return the fix for a store that cannot be used."""
    if site.store and site.store.log_is_damaged:
        return remedies.REPAIR_EVENT_LOG
    if site.second_store:
        other = Way("alternatively, use the second store", build_rerun(dsm_store_group=site.second_store))
        return [*remedies.start_store(site), remedies.RERUN, other]
    return remedies.start_store(site)


def advise_enabling_last_backup(site: Site) -> Fix:
    """Return the fix for a former production cluster that has a quorum but cannot take its final backup."""
    if site.store is None:
        return advise_on_unusable_store(site)
    if site.store.problem:
        return REPAIR_STORE_DISK
    if "dsm_backup_now_argv" in site.unset:
        return remedies.set_variable("dsm_backup_now_argv")
    return "check that the store can read dsm_former_sources, where that cluster delivers its backups"
