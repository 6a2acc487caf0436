# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the events for joins and departures that are derived from the observed membership. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.names import normalise_name
from ..observe.host_reports import read_cluster_view
from ..plan_types import Step
from .run_facts import ObservedRun

Data = dict[str, t.Any]

#: The data of the events that a back-out records. It omits the machine, which may never have had the master key.
BACKED_OUT: Data = {"backed_out": True}


def build_join_record_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the ``events`` that ``steps/join.yml`` would have recorded. There is only one."""
    cluster = run.site.clusters[step.cluster]
    view = read_cluster_view(run.report(run.healthy_member(run.site.hosts_with(cluster.name))))
    member = next(member for member in view["nodes"] if normalise_name(member["name"]) == normalise_name(step.node))
    data = {
        "joined_at": member["created"],
        "version": cluster.release,
        "platform_id": run.site.nodes[run.find_step_host(step)].machine,
        "addresses": member.get("addresses") or [],
        "host_id": member.get("host_id") or "",
    }
    return {"events": [{"kind": "joined" if step.node in cluster.guests else "expanded", "data": data}]}


def build_departure_record_arguments(run: ObservedRun, step: Step) -> Data:
    """Return the ``events`` that end a preparation. A removal is recorded only if the log still has the join."""
    has_open_join = run.log.find_last_join(step.node) and not run.log.find_last_removal(step.node)
    kinds = ["removed", "set_aside"] if has_open_join else ["set_aside"]
    return {"events": [{"kind": kind, "data": BACKED_OUT} for kind in kinds]}
