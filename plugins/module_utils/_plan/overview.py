# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the planner sees of production and of the clusters beside it, as plain data for :mod:`advice`. Pure."""

from __future__ import annotations

import typing as t

from .._cluster.event_log import EventLog
from . import kept_report
from .identities import Host, Identities
from .plan_types import Goal
from .planner import plan
from .reports import Reports, endpoints_in
from .rules.goal_rules import hosts_of_recoveries
from .site import NONE, RECOVERY, Cluster, Site, Stage
from .site_facts import is_abandoned
from .steps.host_steps import LIFT_ISOLATION
from .steps.service_steps import ENABLE_BACKUPS, REDIRECT

Data = t.Dict[str, t.Any]
#: Kinds of clusters, besides a recovery that nobody has accepted
PRODUCTION = "production"
RECOVERED = "recovered"  # a recovery that became production
REPLACED = "replaced"
ABANDONED = "abandoned"


def overview(site: Site, hosts: t.Sequence[Host], reports: Reports) -> Data:
    """Describe the whole site.

    :returns: ``production`` and the ``others`` (see :class:`advice.Seen`); the ``generation`` of production; the
        addresses of the ``service`` name, and whether it is only ``assumed`` where it leads; the steps that an opening
        has left ``undone``; the ``correction`` if clients use something else; whether the ``store`` responds;
        hosts of a lost production on which a recovery was ``restarted``; lines about the ``kept`` databases
    """
    production = site.production()
    cluster = site.production_cluster()
    others = [other for other in site.clusters.values() if _kind(other, site)]
    elsewhere = [refusal for refusal in plan(Goal("status"), site).refusals if refusal.code == "CLIENTS_ELSEWHERE"]
    restarted = [host for host in hosts_of_recoveries(site) if site.nodes[host].name in production.members]
    return {
        "production": _production(site, hosts, reports),
        "others": [_other(other, site, hosts) for other in others],
        "generation": production.generation,
        "service": sorted({str(endpoint["address"]) for endpoint in endpoints_in(reports) if endpoint["service"]}),
        "assumed": site.service_is_assumed,
        "undone": _undone(site),
        "correction": elsewhere[0].remedy.text if elsewhere else "",
        "store": site.store is not None,
        "restarted": [] if cluster else restarted,
        "kept": kept_report.lines(reports["cluster_info"]),
    }


def is_led_to(nodes: frozenset[str], site: Site) -> bool:
    """Return whether the service name is known to lead to one of these nodes."""
    return not site.service_is_assumed and not site.service.isdisjoint(nodes)


def is_left_behind(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster is an abandoned recovery. It stays one if the service name leads there by mistake."""
    return cluster.stage is Stage.RESTORED and is_abandoned(cluster, site._replace(service=NONE))


def _production(site: Site, hosts: t.Sequence[Host], reports: Reports) -> Data:
    production = site.production()
    cluster = site.production_cluster()
    known = Identities(hosts, reports["cluster_info"], EventLog(None))
    members = [host for host in hosts if known.name(host.node, host.name, host.address) in production.members]
    return {
        "name": production.cluster,
        "kind": RECOVERED if cluster and cluster.purpose else PRODUCTION,
        "hosts": {host.name: host.address for host in members},
        "works": bool(cluster and cluster.has_quorum),
        "led": is_led_to(production.members, site),
    }


def _kind(cluster: Cluster, site: Site) -> str:
    """Return what a cluster with production's keys is, or "" if it is production or a rehearsal."""
    if site.is_production(cluster):
        return ""
    if cluster.stage is Stage.RESTORED:
        return ABANDONED if is_left_behind(cluster, site) else RECOVERY
    return REPLACED if cluster.generation else ""


def _other(cluster: Cluster, site: Site, hosts: t.Sequence[Host]) -> Data:
    own_hosts = [host for host in hosts if site.cluster_on(host.name) == cluster]
    recorded = [accepted.members for accepted in site.accepted() if accepted.cluster == cluster.name]
    return {
        "name": cluster.name,
        "kind": _kind(cluster, site),
        # A host that the inventory lacks was asked by its address.
        "hosts": {host.name: host.address or host.name for host in own_hosts},
        "works": cluster.has_quorum,
        "led": is_led_to(cluster.members.union(*recorded) - site.production().members, site),
    }


def _undone(site: Site) -> dict[str, str]:
    """Return the steps that are left of the failover to production, in words, each with its name."""
    production = site.production_with_quorum()
    if not production or not production.purpose:
        return {}
    hosts = [host for host in site.hosts_with(production.name) if site.nodes[host].name in production.up]
    steps = plan(Goal("open", hosts[0], may_restore=False), site).steps if hosts else ()
    # Only a backup in the store shows that a cluster makes them.
    visible = (LIFT_ISOLATION, REDIRECT, ENABLE_BACKUPS) if site.backups else (LIFT_ISOLATION, REDIRECT)
    return {step.summary(site): step.kind.name for step in steps if step.kind in visible}
