# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tells whether a second cluster runs beside production, such as a replaced one that has power again. Pure.

This is the alarm of playbooks that observe no site. It leads to ``cluster_status``, which asks the planner.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import format_command
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._plan.observe.host_reports import Result
from .production_hosts import Answer, Names, list_member_endpoints

_WHICH = f"Switch nothing off before you know which cluster clients use: {format_command('cluster_status')}"


def find_second_cluster(log: EventLog, names: Names, asked: t.Sequence[Result], read: t.Iterable[Result]) -> Answer:
    """Return what is known of a second cluster. Its hosts may hold another one by now, so the fingerprint decides.

    :param asked: the ``clusters`` of an earlier call, as ``health_info`` returns them
    :param read: results of ``cluster_info`` from a loop over the ``unidentified`` of an earlier call
    :returns: ``clusters``, the endpoints of production and of clusters that may run beside it, if there are such;
        ``unidentified``, those of the latter that respond, and ``beside``, unless they hold another cluster now;
        whether production ``works``; sentences for people (``told``); the ``urgent`` next step
    """
    production_writes = _any_host_writes(host for host in asked if host["cluster"] == log.production)
    unidentified = [host for host in asked if host["state"] != "unreachable" and host["cluster"] != log.production]
    reused = {result["__dsm_endpoint"]["address"] for result in read if _holds_another_cluster(result)}
    others = [host for host in unidentified if host["address"] not in reused]
    replaced = [host for host in others if log.is_retired(host["cluster"])]
    sentences = _format_alarm_and_advice(replaced, others, production_writes)
    return {
        "clusters": _list_recorded_endpoints(log, names),
        "unidentified": unidentified,
        "beside": [{**host, "replaced": host in replaced, "writes": _any_host_writes([host])} for host in others],
        "works": production_writes,
        "told": sentences,
        "urgent": sentences[-1] if sentences else "",
    }


def _list_recorded_endpoints(log: EventLog, names: Names) -> list[Answer]:
    """Return the endpoints of all recorded clusters, or none if there is only production."""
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
    replaced: t.Sequence[Result], others: t.Sequence[Result], production_writes: bool
) -> list[str]:
    """Return the alarm and the next step, or nothing."""
    if replaced:
        return [
            warn_of_replaced_production(_any_host_writes(replaced), production_writes),
            f"Look at {_format_hosts(replaced)}. {_WHICH}",
        ]
    if production_writes and _any_host_writes(others):
        two = f"TWO CLUSTERS RUN: production is back, and {_format_hosts(others)} has a recovery that was not accepted."
        return [two, _WHICH]
    return []


def warn_of_replaced_production(replaced_works: bool, production_works: bool) -> str:
    """Return the sentence that says that hosts of a replaced production respond."""
    if replaced_works and production_works:
        return "TWO CLUSTERS RUN: production and the one that it replaced, where some clients may still write."
    if replaced_works:
        return "THE REPLACED PRODUCTION RUNS, where some clients may still write, and production does not."
    return "Hosts of the replaced production have power. Its cluster may run again soon."


def _holds_another_cluster(result: Result) -> bool:
    """Return whether a host reports another cluster than the event log has there, or none. Silence proves nothing."""
    recorded = result["__dsm_endpoint"]["cluster"]
    return result.get("membership") == "none" or result.get("fingerprint") not in (None, recorded)


def _any_host_writes(hosts: t.Iterable[Result]) -> bool:
    return any(host["state"] in ("full", "degraded") for host in hosts)


def _format_hosts(hosts: t.Iterable[Result]) -> str:
    return ", ".join(f"{host['name']} ({host['address']})" for host in hosts)
