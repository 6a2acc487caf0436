# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``cluster_remove`` module, which removes another node from this host's cluster."""

from __future__ import annotations

import typing as t

from .._base import errors, module
from .._base.names import normalise_name, normalise_names
from .._base.problems import Problem
from .._base.process import site_commands
from .._cluster import cluster_reader, peer_results, topology
from .._cluster.cluster_model import (
    ClusterReading,
    Member,
    NodeIdentity,
)
from .._cluster.log_records import NodeRecord
from . import vendor_command
from .guards import membership_guards

REPEAT = "Check the cluster state with cluster_info, then rerun the task to complete the removal."
#: The codes of ``nodetool status`` for a node that is joining, whether it is up or down
_JOINING = ("UJ", "DJ")


def build_diff_state(cluster: ClusterReading) -> dict[str, list[str]]:
    """Return the cluster state for the module's ``before`` and ``after`` diff."""
    return {"nodes": sorted(member.name for member in cluster.members)}


def advise_on_joining_node(name: str) -> str:
    """Return the fix for a node that is not in the token ring yet, which Cassandra refuses to remove."""
    return (
        f"Cassandra cannot remove {name} while its database is joining. Wait until nodetool status shows it as UN, "
        f"then rerun. If the join makes no progress, leave {name} powered on and stop its kubelet and its database "
        "container. Rerun once nodetool status no longer lists it, which can take five minutes."
    )


def require_safe_removal(
    context: module.ModuleContext, cluster: ClusterReading, target: Member, host: module.LocalHostIdentity
) -> list[Problem]:
    """Run the removal checks and return the overridden reasons. Raise :class:`Refused` if any are not overridden."""
    params = context.params
    observations = peer_results.require_peer_results(params)
    reasons = context.check_confirmed_host(host)
    reasons += site_commands.check_argv_characters([params["node"], *params["extra_args"]])
    reasons += membership_guards.check_removal(
        cluster,
        target,
        NodeIdentity(host.name, tuple(host.addresses)),
        params["also_dead"],
        params["minimum_size"],
        observations,
    )
    return errors.refuse_unless_accepted(reasons, params["accept"], f"{target.name} was not removed.")


def list_former_nodes(context: module.ModuleContext) -> list[frozenset[str]]:
    """Return each former member's names and addresses, as known to this host, its peers and the event log."""
    observations = peer_results.read_peer_results(context.params["observations"]) or peer_results.PeerResults()
    log = observations.log
    recorded: list[tuple[str, NodeRecord]] = [(member["name"], member) for member in log.newest_members]
    recorded += [*log.joins.items(), *log.removals.items()]
    former = cluster_reader.list_nodes_removed_here(context.operations)
    for report in observations.reports:
        former += [party.names for party in report.listed]
    for name, entry in recorded:
        aliases = (name, *(entry.get("addresses") or ()), entry.get("host_id"))
        former.append(normalise_names(filter(None, aliases)))
    return former


def run_remove_command(
    context: module.ModuleContext, reader: cluster_reader.ClusterReader, name: str, target: Member
) -> ClusterReading:
    """Run or attach to the vendor's remove command.

    Return the cluster once the node has left Kubernetes and the ring.
    """
    params = context.params
    removed = [*map(sorted, cluster_reader.list_nodes_removed_here(context.operations)), sorted(target.known_as)]
    is_down = not (target.ring.up if target.ring else target.ready)
    earlier = context.operations.status("remove")
    if earlier and earlier.running:
        # Attach to a running removal with its original arguments, even if the node has gone down since it started.
        is_down = bool((earlier.note or {}).get("is_down"))
    note = {"nodes": removed, "is_down": is_down}
    settings = [*context.appliance.remove_args, *(context.appliance.remove_dead_args if is_down else ())]
    ended = vendor_command.run_vendor_command(
        context,
        vendor_command.build_remove_command(
            name, [*vendor_command.fill_placeholders(context, settings), *params["extra_args"]]
        ),
        note=note,
    )
    keys = ("remove_args", "remove_dead_args") if is_down else ("remove_args",)
    remedy = f"{REPEAT} {vendor_command.format_settings_hint(*keys)}"

    def gone() -> tuple[bool, dict[str, t.Any]]:
        seen = reader.read()
        member = next((member for member in seen.members if member.answers_to(target.known_as)), None)
        return member is None and seen.ring_known, {"node": member.as_dict() if member else None, "cluster": seen}

    try:
        _elapsed, seen = cluster_reader.poll_until_met(
            gone, params["timeout"] if ended.rc == 0 else 30.0, 2.0, f"{name} is gone"
        )
    except errors.TimedOut as error:
        node = (error.details.get("last_state") or {}).get("node")
        is_joining = node is not None and node["ring"] in _JOINING
        raise vendor_command.build_command_error(
            context,
            "remove",
            ended,
            f"but {name} is still in the cluster",
            "REMOVE_INCOMPLETE",
            advise_on_joining_node(name) if is_joining else remedy,
            node=node,
        ) from None
    vendor_command.warn_of_exit_code(context, "remove", ended, f"{name} was removed")
    cluster: ClusterReading = seen["cluster"]
    return cluster


def remove_node(context: module.ModuleContext) -> module.ModuleOutcome:
    params = context.params
    host = context.read_host_identity()
    reader = cluster_reader.build_cluster_reader(context)
    cluster = reader.read(prefer_node=host.name)
    former = list_former_nodes(context)
    target = cluster_reader.find_named_node(cluster, params["node"], former)
    before = build_diff_state(cluster)
    if target is None and cluster.ring_known:
        reasons = cluster_reader.check_unknown_node_name(cluster, params["node"], former)
        accepted = errors.refuse_unless_accepted(reasons, params["accept"], "No node was removed.")
        described = topology.build_cluster_result(cluster)
        shown = [reason.as_dict() for reason in accepted]
        return module.ModuleOutcome(False, before, before, state="absent", node=None, cluster=described, accepted=shown)
    if target is None:
        raise errors.Refused(
            f"Cannot determine whether {params['node']} was removed. It is not a Kubernetes node, but the database "
            f"ring could not be read: {cluster.ring_problem}.",
            "RING_UNKNOWN",
            f"{REPEAT} {membership_guards.IF_NODETOOL_FAILS}",
        )
    status = context.operations.status("remove")
    under_way = status is not None and status.running
    accepted = [] if under_way else require_safe_removal(context, cluster, target, host)
    name = target.name if target.in_kubernetes else normalise_name(params["node"])
    after = {"nodes": [known for known in before["nodes"] if known != target.name]}
    if not context.check_mode:
        context.require_confirmed_host()
        cluster = run_remove_command(context, reader, name, target)
        after = build_diff_state(cluster)
    return module.ModuleOutcome(
        True,
        before,
        after,
        state="removed",
        node=target.as_dict(),
        cluster=topology.build_cluster_result(cluster),
        accepted=[reason.as_dict() for reason in accepted],
    )
