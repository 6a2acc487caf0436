# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the hosts of other recorded clusters that a run queries, and reports those that are running.

No side effects. Only the site's assessment can tell which cluster clients are using, so the warning refers to it.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import Problem, Way
from ...module_utils._cluster.event_log import EventLog
from .._plan.observe.host_reports import Result
from .production_hosts import Answer, Names, list_member_endpoints

_FIND_CLIENTS = Way(
    "before you power off any host, see which cluster clients are using", build_command("cluster_status")
)


def find_second_cluster(log: EventLog, names: Names, asked: t.Sequence[Result], read: t.Iterable[Result]) -> Answer:
    """Return what is known about a second cluster. Clusters are identified by fingerprint, as hosts can be reused.

    :param asked: the ``health_info`` results for the ``clusters`` endpoints from an earlier call
    :param read: the ``cluster_info`` results for the ``unidentified`` hosts from an earlier call
    :returns: ``clusters``, the endpoints of all recorded clusters (empty if production is the only one);
        ``unidentified``, the responding hosts outside production; a warning (``told``), which is also ``urgent``
    """
    unidentified = [host for host in asked if host["state"] != "unreachable" and host["cluster"] != log.production]
    reused = {result["__dsm_endpoint"]["address"] for result in read if _holds_another_cluster(result)}
    running = [host for host in unidentified if host["address"] not in reused]
    hosts = ", ".join(f"{host['name']} ({host['address']})" for host in running)
    warning = Problem("", f"A cluster other than production is running on {hosts}.", _FIND_CLIENTS)
    told = [warning.as_dict()] if running else []
    return {
        "clusters": _list_recorded_endpoints(log, names),
        "unidentified": unidentified,
        "told": told,
        "urgent": told,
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


def _holds_another_cluster(result: Result) -> bool:
    """Return whether a host reports that it is empty or in a different cluster than recorded.

    An unreachable host does not count.
    """
    recorded = result["__dsm_endpoint"]["cluster"]
    return result.get("membership") == "none" or result.get("fingerprint") not in (None, recorded)
