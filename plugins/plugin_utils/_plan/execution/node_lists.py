# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the node lists for task files and for an isolated host's firewall. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.names import normalise_host as address_only
from ....module_utils._base.names import normalise_name, normalise_names
from ..facts.site_facts import find_current_recovery
from ..observe.host_reports import list_host_addresses, read_first_address
from ..observe.observed_appliance import read_recovery_address
from ..plan_types import Plan, Step
from ..site import NONE, RECOVERY
from ..steps.member_steps import JOIN
from .run_facts import ObservedRun


class ListedNode(t.TypedDict):
    """A node in ``dsm_step``."""

    name: str  # the Kubernetes name
    host: str  # the inventory name
    address: str


class StepNodes(t.TypedDict):
    """The part of ``dsm_step`` that comes from the plan."""

    nodes: list[ListedNode]
    leaving: list[ListedNode]
    virtual_address: str


class FirewallArguments(t.TypedDict):
    """The arguments for ``isolate/by_firewall.yml``."""

    host: str
    address: str
    peers: list[str]
    is_empty: bool


def build_isolation_nodes(run: ObservedRun, host: str) -> StepNodes:
    """Return the node list for a task file that isolates or reconnects a host."""
    return StepNodes(nodes=_list_nodes(run, {run.site.nodes[host].name}), leaving=[], virtual_address="")


def build_redirection_nodes(run: ObservedRun, step: Step) -> StepNodes:
    """Return the source and target nodes of a client redirection.

    The source nodes are either other members of the same cluster or the former production nodes.
    """
    cluster = run.site.cluster_on(step.host)
    members = leaving = cluster.members if cluster else NONE
    if run.goal.kind == "open":
        former = next((one for one in run.site.accepted() if not cluster or one.cluster != cluster.name), None)
        known = (former.members if former else NONE) | run.site.listed_as_production
        # Without the store, nothing may identify the former members. They are among the hosts that do not respond.
        leaving = known or (run.site.silent - members)
    return StepNodes(
        nodes=_list_nodes(run, step.nodes),
        leaving=_list_nodes(run, leaving - step.nodes),
        virtual_address=_find_virtual_address(run, step.nodes),
    )


def _find_virtual_address(run: ObservedRun, nodes: frozenset[str]) -> str:
    """Return the built-in load balancer's address if one of these nodes reports holding it, otherwise ""."""
    hosts = [host for host, node in run.site.nodes.items() if node.name in nodes]
    held = normalise_names(address for host in hosts for address in list_host_addresses(run.report(host)))
    known = [
        address for host in hosts for address in (read_recovery_address(run.report(host)), run.service_address(host))
    ]
    return next((normalise_name(address) for address in known if address and normalise_name(address) in held), "")


def build_rehearsal_redirection(run: ObservedRun) -> StepNodes | dict[str, t.Any]:
    """Return the redirection that a rehearsal tests, from production to the rehearsal host. Empty if there is none."""
    node = run.site.nodes.get(run.goal.host)
    if run.goal.kind != "rehearse" or not node or not run.site.redirects_by_tasks:
        return {}
    return StepNodes(
        nodes=_list_nodes(run, {node.name}),
        leaving=_list_nodes(run, run.site.production().members - {node.name}),
        virtual_address=normalise_name(read_recovery_address(run.report(run.goal.host))),
    )


def _list_nodes(run: ObservedRun, names: t.Iterable[str]) -> list[ListedNode]:
    recorded = {str(member["name"]): read_first_address(member) for member in run.log.members()}
    for _cluster, members in run.log.list_other_clusters():
        recorded = {**{str(member["name"]): read_first_address(member) for member in members}, **recorded}
    listed = []
    for name in sorted(names):
        host = run.find_node_host(name)
        address = run.address(host) or recorded.get(name, "")
        listed.append(ListedNode(name=name, host=host or name, address=address_only(address)))
    return listed


def build_firewall_arguments(run: ObservedRun, host: str) -> FirewallArguments:
    """Return the firewall settings for a host.

    In a recovery, the peers are the members and any host that may join. In a rehearsal, they are its other hosts.
    """
    site = run.site
    node = site.nodes[host]
    of_recovery = {node.cluster, *_list_growing_recovery(run)}
    of_production = NONE.union(
        *(accepted.members for accepted in site.accepted() if accepted.cluster not in of_recovery)
    )
    could_join = [other for other in site.hosts_with("") if site.nodes[other].name not in of_production]
    members = [other for cluster in of_recovery - {""} for other in site.hosts_with(cluster)]
    addresses = {address_only(run.address(other)) for other in (*members, *could_join) if other != host}
    # Include members that are down, because they may come back.
    for cluster in of_recovery & site.clusters.keys():
        addresses |= {member["address"] for member in _list_nodes(run, site.clusters[cluster].members - {node.name})}
    if run.goal.traits.is_trial:
        addresses = {address_only(run.address(other)) for other in (run.goal.host, *run.goal.spares) if other != host}
    return FirewallArguments(
        host=host,
        address=address_only(run.address(host)),
        peers=sorted(addresses - {""}),
        is_empty=not node.cluster,
    )


def _list_growing_recovery(run: ObservedRun) -> list[str]:
    """Return the restored cluster that is being expanded, if any."""
    cluster = run.site.cluster_on(run.goal.peer) if run.goal.peer else find_current_recovery(run.site)
    return [cluster.name] if cluster and run.goal.kind == "expand" else []


def list_firewalls_to_renew(run: ObservedRun, planned: Plan) -> list[FirewallArguments]:
    """Return the recovery firewalls from an earlier run that must be renewed to give this run access.

    Broken rules are not repaired, because an operator may have removed them to let clients in.
    """
    begins_to_work = bool(planned.steps) and not run.goal.done and not run.given.check_mode
    if not begins_to_work or any(refusal.is_hard for refusal in planned.refusals):
        return []
    clusters = {step.cluster for step in planned.steps if step.kind is JOIN}
    hosts = [host for host, node in run.site.nodes.items() if node.cluster in clusters]
    if run.goal.traits.is_failover:
        hosts = [run.goal.host]
    return [build_firewall_arguments(run, host) for host in hosts if _is_isolated_recovery(run, host)]


def _is_isolated_recovery(run: ObservedRun, host: str) -> bool:
    cluster = run.site.cluster_on(host)
    return cluster is not None and cluster.purpose == RECOVERY and run.site.nodes[host].firewall == "holds"
