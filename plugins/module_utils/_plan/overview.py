# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the planner sees of production and of the clusters beside it, as plain data for :mod:`advice`. Pure."""

from __future__ import annotations

import typing as t

from .._cluster.event_log import EventLog
from . import plan_wording
from .goals import is_abandoned
from .identities import Host, Identities
from .planner import plan
from .site import NONE, RECOVERY, Cluster, Site
from .steps import Goal

Data = t.Dict[str, t.Any]
#: Kinds of clusters, besides a recovery that nobody has accepted. RECOVERED: a recovery that became production.
PRODUCTION, RECOVERED, REPLACED, ABANDONED = "production", "recovered", "replaced", "abandoned"


def overview(site: Site, hosts: t.Sequence[Host], told: t.Mapping[str, t.Any]) -> Data:
    """Describe the whole site.

    :param told: results by module and host
    :returns: ``production`` and the ``others`` (see :class:`advice.Seen`); the ``generation`` of production; the
        addresses of the ``service`` name, and whether it is only ``assumed`` where it leads; the steps that an opening
        has left ``undone``; the ``correction`` if clients use something else; whether the ``store`` responds;
        hosts of a lost production on which a recovery was ``restarted``
    """
    known, production = Identities(hosts, told["cluster_info"], EventLog(None)), site.production()
    here = site.clusters.get(production.cluster)
    members = [one for one in hosts if known.name(one.node, one.name, one.address) in production.members]
    endpoints = (one for said in told["health_info"].values() for one in said["endpoints"])
    elsewhere = (one for one in plan(Goal("status"), site).refusals if one.code == "CLIENTS_ELSEWHERE")
    return {
        "production": {
            "name": production.cluster,
            "kind": RECOVERED if here and here.purpose else PRODUCTION,
            "hosts": {one.name: one.address for one in members},
            "works": bool(here and here.works),
            "led": is_led_to(production.members, site),
        },
        "others": [_other(one, kind, site, hosts) for one in site.clusters.values() if (kind := _kind(one, site))],
        "generation": production.generation,
        "service": sorted({str(one["address"]) for one in endpoints if one["service"]}),
        "assumed": site.assumed,
        "undone": _undone(here, site) if here and here.purpose and here.works else {},
        "correction": next((plan_wording.remedy(one.way) for one in elsewhere), ""),
        "store": site.store is not None,
        "restarted": [] if here else _restarted(production.members, site),
    }


def _restarted(members: frozenset[str], site: Site) -> list[str]:
    """Return the hosts that were members, and have a new recovery."""
    hosts = (name for name, one in site.nodes.items() if one.name in members)
    return [name for name in hosts if (there := site.on(name)) and there.recovers]


def is_led_to(nodes: frozenset[str], site: Site) -> bool:
    """Whether the service name is known to lead to one of these nodes."""
    return not site.assumed and not site.service.isdisjoint(nodes)


def is_left_behind(cluster: Cluster, site: Site) -> bool:
    """Whether a cluster is an abandoned recovery. It stays one if the service name leads there by mistake."""
    return cluster.recovers and is_abandoned(cluster, site._replace(service=NONE))


def _kind(cluster: Cluster, site: Site) -> str:
    """Return what a cluster with production's keys is, unless it is production or a rehearsal."""
    if cluster.name == site.production().cluster:
        return ""
    if cluster.recovers:
        return ABANDONED if is_left_behind(cluster, site) else RECOVERY
    return REPLACED if cluster.generation else ""


def _other(cluster: Cluster, kind: str, site: Site, hosts: t.Sequence[Host]) -> Data:
    there = [one for one in hosts if one.name in site.nodes and site.on(one.name) == cluster]
    recorded = (one.members for one in site.accepted() if one.cluster == cluster.name)
    return {
        "name": cluster.name,
        "kind": kind,
        # A host that the inventory lacks was asked by its address.
        "hosts": {one.name: one.address or one.name for one in there},
        "works": cluster.works,
        "led": is_led_to(cluster.members.union(*recorded) - site.production().members, site),
    }


def _undone(production: Cluster, site: Site) -> dict[str, str]:
    """Return the steps that are left of the failover to a production, in words, each with its kind."""
    hosts = [name for name, one in site.nodes.items() if site.on(name) == production and one.name in production.up]
    # Only a backup in the store shows that a cluster makes them.
    visible = ("connect", "redirect", "deliver") if site.backups else ("connect", "redirect")
    steps = plan(Goal("open", hosts[0], keep=True), site).steps if hosts else ()
    return {plan_wording.step(one, site): one.do for one in steps if one.do in visible}
