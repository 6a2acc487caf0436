# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares what each playbook requires of the inventory and the command. ``check_inventory.yml`` checks it."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

from .target_hosts import TargetHosts


@dataclass(frozen=True)
class InventoryNeeds:
    #: The groups that must contain a host
    groups: t.Sequence[str] = ()
    #: The groups or hosts of which ``--limit`` must leave at least one
    runs_on: t.Sequence[str] = ()
    #: The required variables, each with the groups or hosts that need it
    variables: t.Mapping[str, t.Sequence[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class Groups:
    """The names that the inventory gives to the site's groups."""

    nodes: str
    dr_nodes: str
    spare_nodes: str
    backup_sources: str
    store: str
    second_store: str
    watch: str


#: Returns the needs for a site
ListNeeds = t.Callable[[TargetHosts, Groups], InventoryNeeds]


@dataclass(frozen=True)
class PlaybookNeeds:
    #: None if the playbook does not import ``check_inventory.yml``
    inventory: ListNeeds | None = None
    #: Whether the playbook runs on localhost, which the limit must then include
    on_controller: bool = False
    #: Whether a decision selects the playbook's hosts, before any role runs
    decides_hosts: bool = False
    #: Whether a mistyped option is only a warning
    tolerates_typos: bool = False
    deletes_backups: bool = False


def _on_store(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.store], [groups.store])


def _on_nodes(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes], [groups.nodes])


def _on_store_with_deliveries(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.backup_sources, groups.store], [groups.store])


def _on_discovered_nodes(site: TargetHosts, _groups: Groups) -> InventoryNeeds:
    return InventoryNeeds(site.discovery_groups[:1], site.discovery_groups[:1])


def _on_node(node: str, *groups: str) -> InventoryNeeds:
    """Return the needs of a playbook that changes one node."""
    return InventoryNeeds(groups, [node], {"dsm_address": [node]})


def _abort_recovery(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    unless_named = [] if site.named_dr_node else [groups.dr_nodes]
    return _on_node(site.dr_node, groups.nodes, groups.store, *unless_named)


def _check_templates(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes, groups.dr_nodes], [groups.nodes])


def _cluster_status(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([] if site.nodes else [groups.dr_nodes], [groups.nodes, groups.dr_nodes, groups.spare_nodes])


def _declare_production(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes, groups.store], [site.store or "localhost"])


def _escrow_parts(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes, groups.store], [groups.store])


def _expand_cluster(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    """Either spare nodes or DR nodes are sufficient."""
    standby = [groups.spare_nodes, groups.dr_nodes]
    joining = groups.spare_nodes if site.spare_nodes else groups.dr_nodes
    return InventoryNeeds([joining, groups.store], standby, {"dsm_address": standby})


def _fail_over(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return _on_node(site.failover_node, groups.nodes if site.only_finishes_failover else groups.dr_nodes, groups.store)


def _label_datacenters(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes], site.nodes[:1] or ["localhost"], {"dsm_datacenter": [groups.nodes]})


def _move_production(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    """The playbook's next play checks the limit."""
    return InventoryNeeds([groups.store], variables={"dsm_address": site.move_destination["hosts"]})


def _prepare_dr_node(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    needs = _on_node(site.dr_nodes_to_prepare, groups.nodes, groups.dr_nodes, groups.backup_sources, groups.store)
    return replace(needs, variables={**needs.variables, "dsm_backup_source": [groups.backup_sources]})


def _quorum_watch(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.nodes, groups.watch], [groups.watch])


def _rehearse(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return _on_node(site.rehearsal_node, groups.nodes, groups.dr_nodes, groups.backup_sources, groups.store)


def _replace_node(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return _on_node(site.new_node, groups.nodes)


def _replicate_backups(_site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.store, groups.second_store], [groups.second_store])


def _save_former_production(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return InventoryNeeds([groups.store], [site.store or "localhost"])


def _test_dr_node(site: TargetHosts, groups: Groups) -> InventoryNeeds:
    return _on_node(site.dr_node, groups.nodes, groups.dr_nodes)


#: By the name in ``__dsm_playbook``. If one playbook imports another, the outer name applies.
PLAYBOOK_NEEDS = {
    # A user's playbook declares its needs in variables such as dsm_needed_groups.
    "": PlaybookNeeds(),
    "abort_recovery": PlaybookNeeds(_abort_recovery),
    "awx_setup": PlaybookNeeds(on_controller=True),
    "begin_molecule": PlaybookNeeds(on_controller=True),
    "build_recovery_kit": PlaybookNeeds(_on_store),
    "check_appliance": PlaybookNeeds(_on_discovered_nodes),
    # Its report lists mistyped names together with all other problems.
    "check_setup": PlaybookNeeds(tolerates_typos=True),
    "check_templates": PlaybookNeeds(_check_templates),
    "clean_sources": PlaybookNeeds(_on_store_with_deliveries, deletes_backups=True),
    "cluster_status": PlaybookNeeds(_cluster_status, tolerates_typos=True),
    "configure_backup": PlaybookNeeds(_on_nodes),
    "create_recovery_account": PlaybookNeeds(_on_store),
    "declare_production": PlaybookNeeds(_declare_production),
    "discover": PlaybookNeeds(_on_discovered_nodes),
    "escrow_parts": PlaybookNeeds(_escrow_parts),
    "expand_cluster": PlaybookNeeds(_expand_cluster),
    "fail_back": PlaybookNeeds(_move_production, decides_hosts=True),
    "fail_over": PlaybookNeeds(_fail_over),
    "follow_store": PlaybookNeeds(_on_store),
    "label_datacenters": PlaybookNeeds(_label_datacenters),
    "list_backups": PlaybookNeeds(_on_store),
    "move_production": PlaybookNeeds(_move_production, decides_hosts=True),
    "prepare_dr_node": PlaybookNeeds(_prepare_dr_node),
    "prune_backups": PlaybookNeeds(_on_store, deletes_backups=True),
    "pull_backups": PlaybookNeeds(_on_store, tolerates_typos=True),
    "quorum_watch": PlaybookNeeds(_quorum_watch),
    "read_only_probe": PlaybookNeeds(on_controller=True),
    "recover_nodes": PlaybookNeeds(_on_nodes),
    "rehearse": PlaybookNeeds(_rehearse),
    "replace_node": PlaybookNeeds(_replace_node, decides_hosts=True),
    "replicate_backups": PlaybookNeeds(_replicate_backups),
    "report_failover": PlaybookNeeds(_cluster_status, on_controller=True, tolerates_typos=True),
    "report_readiness": PlaybookNeeds(_on_store),
    "save_former_production": PlaybookNeeds(_save_former_production),
    "schedule_jobs": PlaybookNeeds(_on_store),
    # A typo must not stop shipping. The run fails at its end instead.
    "ship_backups": PlaybookNeeds(_on_store_with_deliveries, tolerates_typos=True),
    "simulate_quorum": PlaybookNeeds(on_controller=True),
    "test_dr_node": PlaybookNeeds(_test_dr_node),
    "verify_backups": PlaybookNeeds(_on_store),
}
