# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares what each public role requires of the inventory and of the play that calls it. No side effects."""

from __future__ import annotations

import typing as t


class RequiredOption(t.NamedTuple):
    """An option that must not be empty, and where in the inventory its default comes from."""

    name: str
    #: The variable that specifies the group
    group: str
    #: The variable that each host in that group needs, if any
    host_variable: str = ""


class RoleNeeds(t.NamedTuple):
    """The checks that a role shares with its playbook."""

    #: What to do if the inventory lists a former production cluster, as for ``dsm_if_outdated``. If it is empty, the
    #: event log is not read.
    if_outdated: str
    #: The option that lists the production nodes in place of their group
    members: str = ""
    required: RequiredOption | None = None
    #: Whether the role may wipe or join its host, which then needs an address
    changes_node: bool = False
    #: Whether the role changes a cluster's members or their databases, which must happen for one node at a time
    is_serial: bool = False
    #: Whether the role changes a cluster's configuration
    configures_cluster: bool = False
    deletes_backups: bool = False
    #: Whether the role makes its host a backup store, or fills it with backups
    fills_store: bool = False
    #: Shipping and reports must continue despite a mistyped option.
    must_continue: bool = False


_SOURCES = "dsm_backup_sources_group"
_NODES = "dsm_nodes_group"
ROLE_NEEDS = {
    "abort_recovery": RoleNeeds("follow", changes_node=True),
    "backup_config": RoleNeeds("refuse", configures_cluster=True),
    "backup_parts": RoleNeeds("follow"),
    "backup_prune": RoleNeeds("refuse", deletes_backups=True),
    "backup_replicate": RoleNeeds(
        "", required=RequiredOption("backup_replicate_other", "dsm_store_group"), must_continue=True
    ),
    "backup_ship": RoleNeeds(
        "follow",
        required=RequiredOption("backup_ship_sources", _SOURCES, "dsm_backup_source"),
        fills_store=True,
        must_continue=True,
    ),
    "backup_store": RoleNeeds("follow", fills_store=True, must_continue=True),
    "backup_verify": RoleNeeds("report"),
    "cluster_status": RoleNeeds("report", required=RequiredOption("cluster_status_nodes", _NODES), must_continue=True),
    "discover": RoleNeeds("follow"),
    "dr_node": RoleNeeds(
        "refuse",
        "dr_node_members",
        RequiredOption("dr_node_backup_sources", _SOURCES, "dsm_backup_source"),
        changes_node=True,
        is_serial=True,
    ),
    "dr_restore": RoleNeeds("follow", changes_node=True),
    "evidence": RoleNeeds("", must_continue=True),
    "expand_cluster": RoleNeeds("follow", changes_node=True, is_serial=True),
    "join_node": RoleNeeds("follow", is_serial=True),
    "label_datacenters": RoleNeeds(
        "refuse",
        "label_datacenters_nodes",
        RequiredOption("label_datacenters_labels", _NODES, "dsm_datacenter"),
        is_serial=True,
    ),
    "node_state": RoleNeeds("report", must_continue=True),
    "open_service": RoleNeeds("follow", changes_node=True),
    "quorum_watch": RoleNeeds("report"),
    "readiness": RoleNeeds("report", must_continue=True),
    "recover_nodes": RoleNeeds("report", required=RequiredOption("recover_nodes_nodes", _NODES)),
    "recovery_kit": RoleNeeds("report"),
    "rehearsal": RoleNeeds("refuse", "rehearsal_members", changes_node=True, is_serial=True),
    "replace_node": RoleNeeds("refuse", "replace_node_nodes", changes_node=True, is_serial=True),
    "source_clean": RoleNeeds(
        "refuse", required=RequiredOption("source_clean_sources", _SOURCES, "dsm_backup_source"), deletes_backups=True
    ),
}


def can_do_harm(role: str) -> bool:
    """Return whether a role can change a cluster or delete backups. The private role ``carry_out`` can do both."""
    if role not in ROLE_NEEDS:
        return True
    needs = ROLE_NEEDS[role]
    return needs.changes_node or needs.is_serial or needs.configures_cluster or needs.deletes_backups
