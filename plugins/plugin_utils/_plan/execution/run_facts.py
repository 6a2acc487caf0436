# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Provides the facts that tasks need in addition to the plan: addresses, a healthy member and the event log.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.names import may_be_same_node
from ....module_utils._base.parsers.json_documents import format_utc_time
from ....module_utils._cluster.event_log import EventLog
from ..._common.member_responses import find_member_address, is_healthy_member
from ..client_gate import measure_data_age
from ..facts.disaster_time import find_current_disaster_note, find_reported_disaster_time
from ..facts.site_facts import list_recovery_hosts, serves_clients
from ..observe.host_reports import (
    ClusterView,
    ModuleReports,
    NodeReport,
    ReportedMember,
    Result,
    read_cluster_marker,
    read_cluster_view,
)
from ..plan_types import Goal, Step
from ..site import NONE, RECOVERY, InventoryHost, Site


class RunSettings(t.NamedTuple):
    """Settings from the operator and the inventory that tasks need but the planner does not."""

    store: str = ""  # the store's host
    store_sends_requests: bool = False  # the store is dsm_api_host, which the isolation admits
    attested_by: str = ""
    accepted_by: str = ""
    fence_attested: Result = {}
    production: t.Sequence[Result] = ()  # the production endpoints listed by the operator
    api_port: int = 0
    at_home: bool = False  # the goal's hosts are at the home site, so dsm_home_service_steps redirects clients
    has_api_key: bool = False
    restore_needs_secrets: bool = False
    check_mode: bool = False
    tried: frozenset[str] = frozenset()  # the probes that have run since the last step


class HostFacts(t.TypedDict):
    """The ``host`` result of the ``plan`` module."""

    node: str
    address: str
    release: str
    run_id: str
    requested: str
    spares: list[str]  # the nodes that join its rehearsal


class ProductionFacts(t.TypedDict):
    """The ``production`` result of the ``plan`` module."""

    hosts: list[str]
    member: str  # a healthy member, which supplies the following values
    address: str
    version: str
    nodes: list[ReportedMember]
    described: ClusterView


class ObservedRun:
    """The site as observed by a run, together with the reports that it was built from."""

    def __init__(
        self, goal: Goal, site: Site, hosts: t.Iterable[InventoryHost], reports: ModuleReports, given: RunSettings
    ) -> None:
        self.goal = goal
        self.site = site
        self.reports = reports
        self.given = given
        self.ledger = reports["ledger"].get(given.store) or {}
        self.log = EventLog(self.ledger.get("folded"))
        self._hosts = {host.name: host for host in hosts}

    def report(self, host: str) -> NodeReport:
        """Return a host's report, which is empty if the host is unreachable."""
        return self.reports["cluster_info"].get(host, NodeReport())

    def address(self, host: str) -> str:
        """Return a host's address in the cluster network, or ""."""
        if host not in self._hosts:
            return ""
        return self._hosts[host].address or find_member_address(self.report(host))

    def service_address(self, host: str) -> str:
        """Return a host's ``dsm_service_address``, or ""."""
        return self._hosts[host].service_address if host in self._hosts else ""

    def find_step_host(self, step: Step) -> str:
        """Return the inventory host that a step applies to, or "". The step may specify a node name instead."""
        if step.subject in self.site.nodes:
            return step.subject
        return next((host for host, node in self.site.nodes.items() if node.name == step.subject), "")

    def find_node_host(self, node: str) -> str:
        """Return the inventory host for a node name, even if the host is unreachable, or ""."""
        responding = (host for host, other in self.site.nodes.items() if other.name == node)
        silent = (name for name, host in self._hosts.items() if may_be_same_node(host.node or name, node))
        return next(responding, "") or next(silent, "")

    def find_step_cluster(self, step: Step) -> str:
        """Return the cluster that a step specifies or, failing that, the cluster on its host, or ""."""
        if step.cluster in self.site.clusters:
            return step.cluster
        host = self.find_step_host(step)
        return self.site.nodes[host].cluster if host else ""

    def subject(self) -> str:
        """Return the goal's host. A cancellation without a host applies to the first host that has a recovery."""
        if self.goal.host or self.goal.kind != "abort":
            return self.goal.host
        return next(iter(list_recovery_hosts(self.site)), "")

    def host(self) -> HostFacts:
        """Return the facts about the goal's host."""
        name = self.subject()
        node = self.site.nodes.get(name)
        address = self._hosts[name].address if name in self._hosts else ""
        marker = read_cluster_marker(self.report(name))
        # An interrupted recovery continues its record, so that its duration is measured from the start.
        is_left_by_join = bool(marker.get("created_on")) and not (node and node.cluster)
        goes_on = marker.get("purpose") == "recovery" and not self.goal.start_over and not is_left_by_join
        return HostFacts(
            node=node.name if node else name,
            address=self.production()["address"] if self.goal.kind == "move" else address,
            release=node.release if node else "",
            run_id=str(marker.get("run_id") or "") if goes_on else "",
            requested=self._requested_backup(),
            spares=[self.site.nodes[host].name if host in self.site.nodes else host for host in self.goal.spares],
        )

    def judge_rehearsal_host(self) -> t.Literal["", "unreachable", "taken over", "isolated", "connected"]:
        """Return the state that the rehearsal host would be left in if the run ended now, or "" for other goals."""
        if self.goal.kind != "rehearse":
            return ""
        node = self.site.nodes.get(self.goal.host)
        if node is None:
            return "unreachable"
        cluster = self.site.cluster_on(self.goal.host)
        if cluster and (cluster.purpose == RECOVERY or cluster.generation):
            return "taken over"
        return "isolated" if node.isolated else "connected"

    def _requested_backup(self) -> str:
        """Return the dsm_backup_id value that a failover requests, or "" for the newest backup."""
        if not self.goal.traits.is_failover:
            return ""
        if named := self.site.find_backup_with(self.goal.choice.content):
            return named.name
        return f"before:{self.goal.choice.before_time}" if self.goal.choice.before_time else ""

    def build_limits_note(self) -> dict[str, list[float]]:
        """Return the disaster time and RPO target that the DR node stores for later runs, or {} if unchanged."""
        site = self.site
        node = site.nodes.get(self.subject())
        if not node or node.inventory.identity_problems or site.now is None:
            return {}
        earlier = {str(limit.name): [limit.value, limit.given_at] for limit in site.noted_limits}
        if self.goal.kind == "abort" and find_current_disaster_note(site):
            return {**earlier, "called_off": [site.now, site.now]}
        if not self.goal.traits.is_failover:
            return {}
        cluster = site.cluster_on(self.goal.host)
        if cluster and (not cluster.purpose or serves_clients(cluster, site)):
            return {}
        given = {
            "disaster_at": site.disaster_at,
            "target": site.literal_target if site.target_is_extra_var else None,
        }
        news = {name: [value, site.now] for name, value in given.items() if value is not None}
        if "disaster_at" in news:
            earlier.pop("called_off", None)
        return {**earlier, **news} if news else {}

    def format_disaster_time(self) -> str:
        """Return the time up to which a recovery's record measures the data loss, or "" if none is plausible."""
        recovery = self.site.cluster_on(self.goal.host)
        if not self.goal.traits.is_failover or not recovery:
            return ""
        origin = self.site.find_origin_backup(recovery)
        time = find_reported_disaster_time(origin, self.site)
        if time is None:
            return ""
        age = measure_data_age(origin, [time], self.site)
        is_plausible = age is not None and age.until == time
        return format_utc_time(time) if is_plausible else ""

    def production(self) -> ProductionFacts:
        """Return production's hosts and a healthy member's description of the cluster."""
        cluster = self.site.production_cluster()
        members = cluster.permanent_members if cluster else NONE
        with_its_state = self.site.hosts_with(cluster.name) if cluster else []
        hosts = [host for host in with_its_state if self.site.nodes[host].name in members]
        healthy = self.healthy_member(hosts)
        view = read_cluster_view(self.report(healthy))
        return ProductionFacts(
            hosts=hosts,
            member=healthy,
            address=self.address(healthy),
            version=str(view.get("version") or ""),
            nodes=[member for member in view.get("nodes") or () if member["name"] in members],
            described=view,
        )

    def healthy_member(self, hosts: t.Iterable[str]) -> str:
        """Return the first of these hosts that reports a quorum, or "". Hosts whose join failed come last."""
        healthy = [host for host in hosts if is_healthy_member(self.report(host))]
        return min(healthy, key=lambda host: bool(self.report(host).get("join_failure")), default="")

    def event_log(self) -> dict[str, str]:
        """Return the ``ledger`` module options that identify the event log, or {} if nothing should be recorded."""
        if not self.ledger or self.ledger.get("unwritable") or self.goal.kind == "test_node":
            return {}
        if self.ledger["known"]:
            return {"cluster_id": self.ledger["cluster_id"]}
        # On the first day, there is no event log yet.
        production = self.site.production().cluster
        return {"fingerprint": production} if production else {}
