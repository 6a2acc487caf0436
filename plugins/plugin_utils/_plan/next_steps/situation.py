# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects the facts needed to list outstanding work, and provides common queries on them.

No side effects.
"""

from __future__ import annotations

import functools
import typing as t

from ....module_utils._cluster.event_log import EventLog
from ..facts.cluster_overview import ClusterOverview, SiteOverview, build_site_overview
from ..messages.active_cluster import name_production
from ..observe.host_reports import ModuleReports
from ..observe.node_identities import NodeIdentities
from ..site import InventoryHost, ProductionGeneration, Site
from .work import Groups


class Situation:
    """An observed site together with its inventory. A *host* has an inventory name; a *node* has a Kubernetes name."""

    def __init__(
        self, site: Site, hosts: t.Sequence[InventoryHost], reports: ModuleReports, log: EventLog, groups: Groups
    ) -> None:
        self.site = site
        self.log = log
        self.groups = groups
        self._hosts = hosts
        self._reports = reports

    @functools.cached_property
    def overview(self) -> SiteOverview:
        return build_site_overview(self.site, self._hosts, self._reports, log=self.log, listed=self.groups.nodes)

    @functools.cached_property
    def _identities(self) -> NodeIdentities:
        return NodeIdentities(self._hosts, self._reports["cluster_info"], self.log)

    @property
    def production(self) -> ClusterOverview:
        return self.overview.production

    @property
    def production_hosts(self) -> tuple[str, ...]:
        """Production's members. Falls back to the inventory if neither the nodes nor the records identify them."""
        return tuple(self.production.hosts or self.name_hosts(self.site.production().members) or self.groups.nodes)

    @property
    def production_name(self) -> str:
        """Production and its hosts, for use in the middle of a sentence."""
        return name_production(self.production_hosts, self.site)

    @property
    def has_node_groups(self) -> bool:
        """Whether the inventory lists the site's nodes. The inventory used by a timer does not."""
        return bool(self.groups.nodes or self.groups.dr_nodes)

    @property
    def is_inventory_outdated(self) -> bool:
        """Whether ``dsm_nodes`` lists a former production cluster, or no host at all."""
        return self.overview.is_outdated and self.has_node_groups

    @property
    def home_hosts(self) -> list[str]:
        """The hosts to which ``fail_back`` would move production."""
        if self.groups.home_nodes:
            return list(self.groups.home_nodes)
        return list(self.groups.nodes) if self.is_inventory_outdated and not self.has_moved else []

    @property
    def has_moved(self) -> bool:
        """Whether production has completed a failback or a planned move."""
        return bool(self.log.generation(self.production.name).get("moved_at"))

    def find_former_production(self, host: str) -> ProductionGeneration | None:
        """Return the former production cluster whose data is on a host.

        For an unreachable host, the records are used.
        """
        node = self.name_node(host)
        for former in self.site.accepted()[1:]:
            if node in former.members - self.site.nodes_without(former.cluster):
                return former
        return None

    def list_remaining_hosts(self, former: ProductionGeneration) -> tuple[str, ...]:
        """Return the hosts that may still hold a former production cluster's data."""
        gone = self.site.nodes_without(former.cluster) | self.site.production().members
        return self.name_hosts(former.members - gone)

    def name_node(self, host: str) -> str:
        node = self.site.nodes.get(host)
        return node.name if node else self._identities.name_node_of_host(host)

    def name_hosts(self, nodes: t.Iterable[str]) -> tuple[str, ...]:
        """Return the inventory names of nodes. A node that the inventory does not list keeps its own name."""
        hosts: dict[str, str] = {}
        for host in (*self.production.hosts, *self.site.nodes, *sorted(self.site.silent)):
            hosts.setdefault(self.name_node(host), host)
        return tuple(sorted(hosts.get(node, node) for node in nodes))

    def find_address(self, host: str) -> str:
        """Return a host's address in the inventory, or "" if it has none."""
        return next((listed.address for listed in self._hosts if listed.name == host), "")

    def is_listed(self, host: str) -> bool:
        """Return whether a host is in one of the node groups. The status also queries hosts that are not."""
        groups = self.groups
        return host in (*groups.nodes, *groups.dr_nodes, *groups.spare_nodes, *groups.home_nodes)

    def is_unreachable(self, host: str) -> bool:
        """Return whether a host is not responding at all. A host that rejects the login counts as reachable."""
        is_running = host in self.site.nodes or host in self.site.inaccessible
        return not is_running and self.name_node(host) not in self.site.api_responds

    def is_empty(self, host: str) -> bool:
        node = self.site.nodes.get(host)
        return node is not None and not node.cluster and not node.is_joining

    def is_member(self, host: str) -> bool:
        """Return whether a host is a permanent member of production."""
        return self.name_node(host) in self.site.production().members

    def choose_working_host(self, cluster: ClusterOverview) -> str:
        """Choose the host that identifies a cluster in a command, preferring a DR node on which DSM is running."""

        def rank(host: str) -> tuple[bool, bool, bool]:
            observed = self.site.cluster_on(host)
            is_up = observed is not None and self.name_node(host) in observed.up
            return not is_up, host not in self.site.nodes, host not in self.groups.dr_nodes

        return min(cluster.hosts, key=rank)
