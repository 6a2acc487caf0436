# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects a second cluster running alongside production, such as a replaced one that has restarted.

No side effects. Playbooks that do not observe the whole site use this alarm. It refers to ``cluster_status``.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import format_command
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._plan.next_steps.replaced_cluster import describe_replaced_cluster
from ...module_utils._plan.observe.host_reports import Result
from .production_hosts import Answer, Names, list_member_endpoints

_WHICH = f"Do not power off any host until you know which cluster clients are using: {format_command('cluster_status')}"


def find_second_cluster(log: EventLog, names: Names, asked: t.Sequence[Result], read: t.Iterable[Result]) -> Answer:
    """Return what is known about a second cluster. Clusters are identified by fingerprint, as hosts can be reused.

    :param asked: the ``health_info`` results for the ``clusters`` endpoints from an earlier call
    :param read: the ``cluster_info`` results for the ``unidentified`` hosts from an earlier call
    :returns: ``clusters``, the endpoints of all recorded clusters (empty if production is the only one);
        ``unidentified``, the responding hosts outside production; ``beside``, the same hosts without any that have been
        wiped or reused; whether production ``works``; the operator's messages (``told``); the ``urgent`` step
    """
    production_writes = _any_host_writes(host for host in asked if host["cluster"] == log.production)
    unidentified = [host for host in asked if host["state"] != "unreachable" and host["cluster"] != log.production]
    reused = {result["__dsm_endpoint"]["address"] for result in read if _holds_another_cluster(result)}
    others = [host for host in unidentified if host["address"] not in reused]
    replaced = [host for host in others if log.is_retired(host["cluster"])]
    production = ", ".join(host["name"] for host in asked if host["cluster"] == log.production)
    sentences = _format_alarm_and_advice(replaced, others, production, production_writes)
    return {
        "clusters": _list_recorded_endpoints(log, names),
        "unidentified": unidentified,
        "beside": [{**host, "replaced": host in replaced, "writes": _any_host_writes([host])} for host in others],
        "works": production_writes,
        "told": sentences,
        "urgent": sentences[-1] if sentences else "",
    }


def _list_recorded_endpoints(log: EventLog, names: Names) -> list[Answer]:
    """Return the endpoints of all recorded clusters, or an empty list if production is the only one."""
    found: dict[str, Answer] = {}
    clusters = dict([(log.production or "", log.members()), *log.list_other_clusters()])
    # An address belongs to the latest cluster that had it: a recovery, then production, then those that it replaced.
    for cluster in sorted(clusters, key=log.is_accepted):
        for endpoint in list_member_endpoints(clusters[cluster], names):
            if endpoint["address"]:
                found.setdefault(endpoint["address"], {**endpoint, "cluster": cluster})
    has_another = any(endpoint["cluster"] != log.production for endpoint in found.values())
    return list(found.values()) if has_another else []


def _format_alarm_and_advice(
    replaced: t.Sequence[Result], others: t.Sequence[Result], production: str, production_writes: bool
) -> list[str]:
    """Return the alarm and the next step, or an empty list if there is no cause for alarm."""
    if replaced:
        hosts = _format_hosts(replaced)
        return [describe_replaced_cluster(hosts, _any_host_writes(replaced), production, production_writes), _WHICH]
    if production_writes and _any_host_writes(others):
        two = (
            f"TWO CLUSTERS RUN: production ({production}) is operational, and so is the restored cluster on "
            f"{_format_hosts(others)}, which has not been approved."
        )
        return [two, _WHICH]
    return []


def _holds_another_cluster(result: Result) -> bool:
    """Return whether a host reports that it is empty or in a different cluster than recorded.

    An unreachable host does not count.
    """
    recorded = result["__dsm_endpoint"]["cluster"]
    return result.get("membership") == "none" or result.get("fingerprint") not in (None, recorded)


def _any_host_writes(hosts: t.Iterable[Result]) -> bool:
    return any(host["state"] in ("full", "degraded") for host in hosts)


def _format_hosts(hosts: t.Iterable[Result]) -> str:
    return ", ".join(f"{host['name']} ({host['address']})" for host in hosts)
