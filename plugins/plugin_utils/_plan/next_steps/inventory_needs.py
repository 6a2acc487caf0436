# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Adds the inventory changes that are required before a suggested command can run. No side effects.

The status also queries recorded nodes by address, so it can see hosts that the other playbooks cannot use.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.manual_steps import Action, ManualStep
from ....module_utils._base.problems import Way
from ..facts.cluster_overview import ClusterOverview
from ..site import Cluster
from .situation import Situation
from .work import Work

#: These playbooks need a host in ``dsm_dr_nodes``, and their own host in the inventory.
_NEED_DR_NODE = ("abort_recovery", "fail_over")
#: The effect of these playbooks depends on the groups that ``discover`` rewrites after a failover.
_DEPEND_ON_GROUPS = ("abort_recovery", "declare_production")
_HOST_VARIABLES = ("dsm_dr_host", "dsm_confirm")


def depends_on_groups(work: Work) -> bool:
    """Return whether a work item's commands would be invalid once ``discover`` has rewritten the inventory groups."""
    return any(way.command.playbook in _DEPEND_ON_GROUPS for way in work.ways if way.command)


def add_inventory_needs(way: Way, situation: Situation) -> Way:
    """Prepend steps to ``way`` that add any hosts required by its command to the inventory."""
    edits_groups = any(step.action in (Action.ADD_TO_GROUP, Action.ADD_HOST) for step in way.first)
    if not way.command or not situation.has_node_groups or edits_groups:
        return way
    if way.command.playbook not in _NEED_DR_NODE:
        return way

    host = way.command.variables["dsm_confirm"]
    cluster = situation.site.cluster_on(host)
    steps = _list_steps_for_recovery(host, cluster, situation)
    if not steps:
        return way
    name = _choose_inventory_name(host, situation)
    renamed = {variable: name for variable in _HOST_VARIABLES if variable in way.command.variables}
    command = way.command._replace(variables={**way.command.variables, **renamed})
    preview = way.preview._replace(variables={**way.preview.variables, **renamed}) if way.preview else None
    return way._replace(first=(*steps, *way.first), command=command, preview=preview)


def list_steps_to_standby(dr_node: str, hosts: t.Sequence[str], situation: Situation) -> list[ManualStep]:
    """Return the steps that list one host as a DR node, and the other hosts as spare nodes."""
    dr_nodes = [host for host in hosts if host == dr_node]
    spare_nodes = [host for host in hosts if host != dr_node]
    additions = {"dsm_dr_nodes": dr_nodes, "dsm_spare_nodes": spare_nodes}
    return [_build_addition(added, group, situation) for group, added in additions.items() if added]


def list_steps_to_query(cluster: ClusterOverview, situation: Situation) -> tuple[ManualStep, ...]:
    """Return the step that adds a former production cluster to the inventory, if only the event log knows its hosts."""
    if not situation.has_node_groups or any(situation.is_listed(host) for host in cluster.hosts):
        return ()
    group = "dsm_spare_nodes" if situation.groups.home_nodes else "dsm_home_nodes"
    return (ManualStep(Action.ADD_TO_GROUP, tuple(cluster.hosts), group, tuple(cluster.hosts.values())),)


def _list_steps_for_recovery(host: str, cluster: Cluster | None, situation: Situation) -> list[ManualStep]:
    """Return the inventory changes that a playbook needs in order to run on a host and the rest of its cluster."""
    groups = situation.groups
    if host in groups.nodes:
        return []
    hosts = situation.site.hosts_with(cluster.name) if cluster else [host]
    missing = [other for other in hosts if not situation.is_listed(other)]
    if not groups.dr_nodes and host not in missing:
        missing.append(host)
    return list_steps_to_standby(host, missing, situation)


def _is_known_only_by_address(host: str, situation: Situation) -> bool:
    return situation.find_address(host) == host and not situation.is_listed(host)


def _choose_inventory_name(host: str, situation: Situation) -> str:
    return situation.name_node(host) if _is_known_only_by_address(host, situation) else host


def _build_addition(hosts: t.Sequence[str], group: str, situation: Situation) -> ManualStep:
    names = tuple(_choose_inventory_name(host, situation) for host in hosts)
    needs_addresses = any(_is_known_only_by_address(host, situation) for host in hosts)
    addresses = tuple(map(situation.find_address, hosts)) if needs_addresses else ()
    return ManualStep(Action.ADD_TO_GROUP, names, group, addresses)
