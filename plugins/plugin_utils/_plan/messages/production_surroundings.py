# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes production's members and missing backups for readiness, shipping and the watcher. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import build_fix_fields
from ....module_utils._cluster.event_log import EventLog
from ..._common.member_responses import find_member_address
from ..facts.missing_backups import find_backup_obstacle
from ..facts.readiness_facts import InventoryFacts, Member
from ..observe.host_reports import NodeReport, ReportedMember, Result, read_first_address, read_listed_members
from ..site import InventoryHost, Site
from .backup_wording import explain_backup_obstacle

Data = dict[str, t.Any]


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
            "missing_backups": self.explain_missing_backups(),
            "redirections": list(inventory.redirections),
            "rehearsed": dict(inventory.rehearsed),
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

    def list_members(self) -> dict[str, Member]:
        """Return production's members, keyed by host. The result is empty unless production has a quorum."""
        return {
            name: Member(
                label=str(node.get("datacenter") or ""),
                datacenter=self._hosts[name].datacenter if name in self._hosts else "",
                has_backup_settings=self._has_backup_settings(name),
            )
            for name, node in self._members().items()
        }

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

    def _has_backup_settings(self, host: str) -> bool:
        schedule = self._reports[host].get("schedule") if host in self._reports else None
        if not schedule or self._site.cluster_on(host) != self._production:
            return False
        return bool(schedule["configured"] and schedule["applied"] and not schedule.get("inherited"))
