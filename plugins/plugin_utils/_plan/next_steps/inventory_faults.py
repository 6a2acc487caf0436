# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects inventory errors that hide part of production and would make any other advice unreliable.

No side effects.
"""

from __future__ import annotations

from ....module_utils._base.manual_steps import Action, Condition, ManualStep, When
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command
from ....module_utils._base.output.tables import format_hosts
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from .outages import list_failover_ways
from .protection_gaps import find_unusable_store
from .situation import Situation
from .work import Kind, Work, build_work


def find_inventory_fault(situation: Situation, has_other_clusters: bool) -> Work | None:
    """Return a work item for any inventory error that must be fixed before production can be assessed."""
    if not situation.has_node_groups:
        return None
    return (
        _find_confused_host(situation, has_other_clusters)
        or _find_unlisted_members(situation, has_other_clusters)
        or _find_unlisted_move_hosts(situation)
        or _find_unidentified_production(situation, has_other_clusters)
    )


def _build_fault(hosts: tuple[str, ...], finding: str, ways: list[Way], situation: Situation) -> Work:
    severity = Severity.NO_MARGIN if situation.production.works else Severity.NO_SERVICE
    return build_work(Kind.OUTDATED_INVENTORY, severity, hosts, finding, ways, forbids_start=True)


def _find_confused_host(situation: Situation, has_other_clusters: bool) -> Work | None:
    """Return a work item if a host has a member's name but another node's address."""
    confused = [host for host, node in situation.site.nodes.items() if node.confused_with]
    if not confused or not situation.production.works:
        return None
    host = confused[0]
    finding = f"The inventory's address for {host} belongs to {situation.name_node(host)}."
    correct = ManualStep(Action.REPAIR, (host,), f"correct the address of {host} in the inventory")
    # The steps for another cluster could name the wrong machine, so the correction is listed before them.
    severity = Severity.TWO_CLUSTERS if has_other_clusters else Severity.NO_MARGIN
    return build_work(Kind.OWN_CONNECTION, severity, (host,), finding, Way(first=(correct,)))


def _list_unqueried(hosts: tuple[str, ...], situation: Situation) -> tuple[str, ...]:
    return tuple(host for host in hosts if host not in situation.site.nodes and host not in situation.site.silent)


def _describe_unlisted(hosts: tuple[str, ...]) -> str:
    return f"Production needs {format_hosts(hosts)}, which the inventory does not list and this run could not query."


def _find_unlisted_members(situation: Situation, has_other_clusters: bool) -> Work | None:
    members = situation.name_hosts(situation.site.production().members)
    missing = _list_unqueried(members, situation)
    if not missing:
        return None
    ways = [Way(first=(ManualStep(Action.LIST_AS_PRODUCTION, members),))]
    # An inventory that was written during a disaster lists no production hosts, and a failover does not need them.
    is_disaster = not situation.groups.nodes and not situation.production.works
    if is_disaster and not has_other_clusters:
        ways = [ways[0]._replace(condition=Condition(When.MAY_RETURN, missing)), *list_failover_ways(situation)]
    return _build_fault(missing, _describe_unlisted(missing), ways, situation)


def _find_unlisted_move_hosts(situation: Situation) -> Work | None:
    """Return a work item if the inventory is missing hosts that a move still has to join or wipe."""
    move = situation.site.move
    if not move:
        return None
    needed = dict.fromkeys([*move.hosts, *situation.name_hosts(move.leaving)])
    missing = _list_unqueried(tuple(host for host in needed if host not in move.dead), situation)
    finding = _describe_unlisted(missing)
    if not missing and not move.target:
        missing = tuple(host for host in move.hosts if host not in move.dead and not situation.is_listed(host))
        finding = f"The failback needs {format_hosts(missing)}, which the inventory does not list."
    if not missing:
        return None
    add = ManualStep(Action.ADD_TO_GROUP, missing, "dsm_spare_nodes")
    return _build_fault(missing, finding, [Way(first=(add,))], situation)


def _find_unidentified_production(situation: Situation, has_other_clusters: bool) -> Work | None:
    """Return a work item if production cannot be identified from either the records or the service name."""
    site = situation.site
    running = site.production_with_quorum()
    is_recorded = site.store is not None and site.store.knows(situation.production.name)
    # Any cluster on a standby host would pass for production, and ``discover`` has no record to correct the groups by.
    is_only_assumed = running is not None and not running.generation and not is_recorded and not situation.groups.nodes
    if is_only_assumed or (not situation.production_hosts and not has_other_clusters):
        finding = "Cannot tell which hosts are production: dsm_nodes is empty, and no record lists them."
        return _build_fault((), finding, [Way(first=(ManualStep(Action.LIST_AS_PRODUCTION),))], situation)
    listed = tuple(situation.groups.nodes)
    is_listed_operational = any(cluster and cluster.has_quorum for cluster in map(site.cluster_on, listed))
    if situation.production.name or not is_listed_operational:
        return None
    if not site.can_record:
        # The listed cluster is running, so this is no outage. Production can be declared when the store works again.
        return find_unusable_store(situation)
    declare = Way(
        condition=Condition(When.CLIENTS_USE, listed),
        command=build_command("declare_production", dsm_attested_by=YOUR_NAME),
        text="record that cluster as production",
    )
    if len(site.clusters) > 1:
        finding = (
            "Cannot tell which cluster is production: several are running, and the backup store has no record yet."
        )
        return build_work(Kind.UNDETERMINED, Severity.NO_BACKUPS, listed, finding, declare)
    # The service name may point to a member that has failed, so the repair of that member is listed first.
    finding = (
        "Cannot confirm which cluster is production: clients were not detected on a running node, and the backup store "
        "has no record yet."
    )
    return build_work(Kind.UNDETERMINED, Severity.NO_MARGIN, listed, finding, declare)
