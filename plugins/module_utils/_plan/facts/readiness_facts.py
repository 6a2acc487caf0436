# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects facts on members, DR nodes, stores and backups for the readiness report and the quorum watcher.

No side effects. The store combines these facts with its own (``_readiness/protection.py``).
"""

from __future__ import annotations

import typing as t

from ..._base.problems import Problem, build_fix_fields, format_fix
from ..._cluster.event_log import EventLog
from ..._lifecycle.guards.member_responses import find_member_address
from ..messages.backup_wording import explain_backup_obstacle
from ..observe.host_reports import NodeReport, ReportedMember, Result, read_first_address, read_listed_members
from ..rules.setup_rules import list_ways_to_enable_backups
from ..site import RECOVERY, Cluster, InventoryHost, Site
from .inventory_choices import InventoryChoice, RemovedOption
from .missing_backups import find_backup_obstacle
from .site_facts import lacks_last_backup

Data = t.Dict[str, t.Any]


class InventoryFacts(t.NamedTuple):
    """The inventory's groups, and any problems with the inventory."""

    nodes: t.Sequence[str] = ()
    dr_nodes: t.Sequence[str] = ()
    spare_nodes: t.Sequence[str] = ()
    home_nodes: t.Sequence[str] = ()
    stores: t.Mapping[str, str] = {}  # the data centres of the store and the second store
    watchers: t.Sequence[str] = ()
    destination_problems: t.Sequence[Problem] = ()  # with a restored cluster's backup destination
    recovery_directories: t.Sequence[str] = ()  # where a restored cluster would deliver on the store
    recovery_destination: str = ""  # the account, host and directory that it would deliver to
    recovery_pulls: t.Sequence[str] = ()  # the same, for its sources on hosts other than the store
    redirections: t.Sequence[str] = ()  # checksums of dsm_open_service_steps, which may differ between hosts
    unreadable: t.Mapping[str, Problem] = {}  # invalid failover or readiness settings, keyed by name
    choices: t.Sequence[InventoryChoice] = ()  # decisions that were left in the inventory
    removed_options: t.Sequence[RemovedOption] = ()


class ProductionSurroundings:
    """Describes the production cluster and the DR nodes, stores and watchers that protect it.

    :param reports: ``cluster_info`` results, keyed by host
    """

    def __init__(
        self, site: Site, hosts: t.Iterable[InventoryHost], reports: t.Mapping[str, NodeReport], log: EventLog
    ) -> None:
        self._site = site
        self._reports = reports
        self._log = log
        self._hosts = {host.name: host for host in hosts}
        self._production = site.production_with_quorum()

    def as_result(self, inventory: InventoryFacts, watched_before: Data | None) -> Data:
        """Return the ``around`` result of the ``plan`` module.

        :param watched_before: the result of :meth:`watched` before the last step; None before the first step
        """
        watched = self.watched()
        return {
            "facts": self.facts(inventory),
            "missing_backups": self.explain_missing_backups(),
            "standby": self.standby(inventory),
            "watchers": self.watchers(inventory),
            "watched": watched,
            "watcher_is_behind": bool(watched) and watched_before not in (None, watched),
        }

    def explain_missing_backups(self) -> Data:
        """Return the ``cause``, ``message`` and ``remedy`` to report if backups are missing or late."""
        obstacle = find_backup_obstacle(self._site)
        problem = explain_backup_obstacle(obstacle)
        return {"cause": obstacle.cause.value, "message": problem.message, **build_fix_fields(problem.ways)}

    def watched(self) -> Data:
        """Return the quorum watcher's targets: production's ``endpoints`` and the endpoints of ``replaced`` clusters.

        The result is empty unless production has a quorum, which is needed to list the members.
        """
        if not self._production:
            return {}
        members = self._members()
        replaced = [
            {"name": self._host_of(str(node["name"])), "address": read_first_address(node), "cluster": cluster}
            for cluster, nodes in self._log.list_other_clusters()
            for node in nodes
            if self._log.is_retired(cluster) and node["name"] not in self._site.nodes_without(cluster)
        ]
        return {
            "endpoints": [{"name": name, "address": self._address(name, node)} for name, node in members.items()],
            "replaced": [endpoint for endpoint in replaced if endpoint["address"] and endpoint["name"] not in members],
        }

    def watchers(self, inventory: InventoryFacts) -> list[str]:
        """Return the hosts that may run a quorum watcher, except a store that is known to be unreachable."""
        silent = [] if self._site.store else list(inventory.stores)[:1]
        return [name for name in inventory.watchers if name not in silent] if self._production else []

    def facts(self, inventory: InventoryFacts) -> Data:
        """Return the ``surroundings`` option for ``report_readiness``. It is empty unless production has a quorum."""
        if not self._production:
            return {}
        members = self._members()
        labels = {name: str(node.get("datacenter") or "") for name, node in members.items()}
        wanted = {name: self._hosts[name].datacenter if name in self._hosts else "" for name in members}
        former = [
            cluster
            for cluster in self._site.clusters.values()
            if cluster.has_quorum and lacks_last_backup(cluster, self._site)
        ]
        lines_without_effect: list[InventoryChoice | RemovedOption] = [*inventory.choices, *inventory.removed_options]
        return {
            "members": list(members),
            "listed": list(inventory.nodes),
            "labels": labels,
            "datacenters": wanted,
            "stores": dict(inventory.stores),
            "missing_backups": self.explain_missing_backups(),
            "delivers": self._production.makes_backups,
            "is_configured": self._is_configured(members),
            "to_enable_backups": self._to_enable_backups(self._production),
            "destination_problems": [reason.as_dict() for reason in inventory.destination_problems],
            # If the store is unreachable, the second store produces the report.
            "recovery_directories": list(inventory.recovery_directories) if self._site.store else [],
            "recovery_destination": inventory.recovery_destination,
            "recovery_pulls": list(inventory.recovery_pulls),
            "redirections": list(inventory.redirections),
            "unreadable": {name: reason.as_dict() for name, reason in inventory.unreadable.items()},
            "inventory_choices": [{**line.as_reason().as_dict(), "name": line.name} for line in lines_without_effect],
            "unsaved": sorted(name for cluster in former for name in cluster.up),
        }

    def standby(self, inventory: InventoryFacts) -> list[Data]:
        """Return the ``standby`` option for ``report_readiness``, even if the inventory predates a move."""
        members = self._members()
        nodes = self._site.nodes
        have_left = [name for name in inventory.nodes if name in nodes and not nodes[name].cluster]
        roles = {
            **dict.fromkeys((*inventory.home_nodes, *inventory.nodes), "former"),
            **dict.fromkeys((*inventory.dr_nodes, *have_left), "dr"),
        }
        return [
            {"name": nodes[name].name if name in nodes else name, "role": role}
            for name, role in roles.items()
            if name not in members
        ]

    def _to_enable_backups(self, production: Cluster) -> str:
        """Return instructions for enabling backups if production is a restored cluster without them, or ""."""
        hosts = self._site.hosts_with(production.name)
        if production.purpose != RECOVERY or production.makes_backups or not hosts:
            return ""
        host = production.restored_on if production.restored_on in hosts else hosts[0]
        return format_fix(list_ways_to_enable_backups(host, self._site))

    def _members(self) -> dict[str, Result]:
        """Return the members that Kubernetes lists, keyed by inventory name."""
        production = self._production
        if not production:
            return {}
        listed: dict[str, ReportedMember] = {}
        for host in self._site.hosts_with(production.name):
            listed.update({str(member["name"]): member for member in read_listed_members(self._reports[host])})
        return {self._host_of(name): listed.get(name, {}) for name in sorted(production.permanent_members)}

    def _host_of(self, node: str) -> str:
        responding = (name for name, other in self._site.nodes.items() if other.name == node)
        silent = (name for name, host in self._hosts.items() if host.node == node)
        return next(responding, "") or next(silent, node)

    def _address(self, host: str, node: Result) -> str:
        declared = self._hosts[host].address if host in self._hosts else ""
        return declared or read_first_address(node) or find_member_address(self._reports.get(host, {}))

    def _is_configured(self, members: t.Iterable[str]) -> bool:
        """Return whether any member's config.yaml has the backup settings that the cluster is running with."""
        hosts = (name for name in members if name in self._reports and self._site.cluster_on(name) == self._production)
        schedules = [self._reports[name].get("schedule") for name in hosts]
        return any(
            schedule and schedule["configured"] and schedule["applied"] and not schedule.get("inherited")
            for schedule in schedules
        )
