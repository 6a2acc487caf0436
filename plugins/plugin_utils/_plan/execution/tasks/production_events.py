# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the events that describe production, a move, and the approval of a restored cluster. No side effects."""

from __future__ import annotations

from ...facts.member_serials import list_member_serials
from ...observe import move_record
from ...observe.host_reports import read_cluster_view
from ...site import Cluster, Move
from .context import Data, StepContext
from .events import StepEvent


def build_members_event(context: StepContext, cluster: str, **more: object) -> StepEvent:
    """Return the event that records a cluster's members, as a healthy one describes them."""
    run = context.run
    view = read_cluster_view(run.report(run.healthy_member(run.site.hosts_with(cluster))))
    observed = {
        "fingerprint": view.get("fingerprint") or "",
        "uid": view.get("uid") or "",
        "version": view.get("version") or "",
        "generation": int(view.get("generation") or 1),
        "members": view["nodes"],
        "machines": list_member_serials(cluster, run.site),
    }
    return context.build_event("observed_members", {**observed, **more}, cluster[:16])


def build_move_event(context: StepContext, move: Move | None) -> StepEvent:
    """Return the event that records the state of a move, or its end."""
    production = context.run.site.production().cluster
    return build_members_event(context, production, move=move_record.build_move_record(move))


def build_approval_event(context: StepContext, cluster: Cluster, by: str, is_declared: bool) -> StepEvent:
    """Return the event that makes a cluster production."""
    run = context.run
    data: Data = {"fingerprint": cluster.name, "by": by, "generation": context.step.generation}
    if run.given.at_home:
        data["home"] = True
    # The event log has no restore event for a cluster that was restored manually.
    if is_declared or (cluster.purpose and not cluster.restored):
        data["declared"] = True
        data["after"] = str((run.ledger.get("head") or {}).get("sequence") or 0)
    return context.build_event("accepted", data, cluster.name[:16])


def build_fence_event(context: StepContext, cluster: Cluster) -> StepEvent | None:
    """Return the evidence that the previous production cluster, if there was one, is stopped."""
    run = context.run
    old = next((accepted for accepted in run.site.accepted() if accepted.cluster != cluster.name), None)
    if not old:
        return None
    data = {
        "fingerprint": old.cluster,
        "probed": sorted(old.members | run.site.listed_as_production),
        "probed_from": sorted(run.reports["health_info"]),
        "attested": run.given.fence_attested,
    }
    return context.build_event("fenced", data, old.cluster[:16])
