# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses other hosts' results from this run, as collected by the action plugins. No side effects.

This supports the safety rule "evidence of this run".
"""

from __future__ import annotations

import typing as t
from collections import Counter
from dataclasses import dataclass, field, replace

from .._base.errors import Refused
from .._base.names import normalise_name, normalise_names
from .cluster_model import NodeIdentity
from .event_log import EventLog
from .log_records import (
    FoldedLog,
)


@dataclass(frozen=True)
class HostReport:
    """One host's ``cluster_info`` result from this run. ``listed`` contains the cluster nodes that the host sees."""

    host: str
    party: NodeIdentity
    membership: str
    fingerprint: str | None
    listed: tuple[NodeIdentity, ...]
    up: tuple[str, ...]
    marker: dict[str, t.Any] | None
    #: whether a cluster was changed after this result
    outdated: bool = False
    #: whether ``listed`` also has the nodes that only the database knows
    ring_known: bool = False

    def lists(self, party: NodeIdentity) -> bool:
        return any(entry.is_same_as(party) for entry in self.listed)


class PlannedStep(t.NamedTuple):
    """The next step in this run's latest plan, named as in ``TaskArguments``. All fields are empty without a plan."""

    name: str = ""
    #: the name of its host in Kubernetes
    node: str = ""
    #: the fingerprint of the cluster that it is about
    cluster: str = ""
    #: before a wipe: the ID of the final backup that this run took of that cluster
    last_backup: str = ""
    #: before a wipe: no client can have reached that cluster, and its data has not been lost elsewhere
    has_nothing_new: bool = False


@dataclass(frozen=True)
class PeerResults:
    """Results of all queried members, and the event log. ``ledger`` is None if it was not read in this run."""

    reports: tuple[HostReport, ...] = ()
    ledger: FoldedLog | None = None
    unusable: tuple[str, ...] = ()
    #: host that sent requests -> API addresses that it could not connect to
    silent: t.Mapping[str, frozenset[str]] = field(default_factory=dict)
    planned: PlannedStep = field(default_factory=PlannedStep)
    #: identifies this Ansible process. Unlike a run ID, it cannot be chosen by an operator or reused by a later run.
    process: str = ""
    #: seconds since the epoch by the clock of the controller; 0 if unknown
    time: float = 0.0

    def list_member_reports(self, fingerprint: str | None) -> list[HostReport]:
        """Return the hosts that are members of the cluster with this fingerprint, or of any cluster if it is None."""
        return [
            report
            for report in self.reports
            if report.membership == "member" and (fingerprint is None or report.fingerprint == fingerprint)
        ]

    @property
    def log(self) -> EventLog:
        """The event log as a queryable object."""
        return EventLog(self.ledger)

    def recorded_members(self, fingerprint: str | None = None) -> list[NodeIdentity]:
        """Return the last recorded production nodes, or the newest generation's nodes if it matches the fingerprint.

        Addresses shared by several nodes, such as the ``docker0`` address, are omitted because they do not identify a
        node.
        """
        parties = [_read_node_identity(entry) for entry in self.log.members(fingerprint)]
        held = Counter(address for party in parties for address in normalise_names(party.addresses))
        members = []
        for party in parties:
            own = tuple(address for address in party.addresses if held[normalise_name(address)] == 1)
            members.append(replace(party, addresses=own))
        return members

    def list_hosts_cut_off_from(self, parties: t.Iterable[NodeIdentity]) -> list[str]:
        """Return the hosts that tried all of these nodes in this run and could not reach any of them."""
        wanted = [normalise_names(party.addresses) for party in parties]
        hosts = []
        for host, unreachable in self.silent.items():
            if all(not addresses.isdisjoint(unreachable) for addresses in wanted):
                hosts.append(host)
        return sorted(hosts)


def read_peer_results(raw: t.Mapping[str, t.Any] | None) -> PeerResults | None:
    """Parse the data supplied by the action plugin, or return None if there is none.

    Hosts whose result has an unexpected format are listed in ``unusable`` and otherwise ignored.
    """
    if not isinstance(raw, dict) or not isinstance(raw.get("peers"), dict):
        return None
    reports: list[HostReport] = []
    unusable: list[str] = []
    for host, result in raw["peers"].items():
        try:
            reports.append(_read_host_report(str(host), result))
        except (KeyError, TypeError, AttributeError):
            unusable.append(str(host))
    ledger = raw.get("ledger")
    folded: FoldedLog | None = ledger.get("folded") if isinstance(ledger, dict) else None
    silent = {str(host): _list_unreachable_addresses(result) for host, result in (raw.get("health") or {}).items()}
    folded = folded if isinstance(folded, dict) else None
    planned = _read_planned_step(raw.get("planned") or {})
    process, time = str(raw.get("process") or ""), float(raw.get("time") or 0)
    return PeerResults(tuple(reports), folded, tuple(unusable), silent, planned, process, time)


def _read_planned_step(step: t.Mapping[str, t.Any]) -> PlannedStep:
    name, node, cluster, last_backup = (str(step.get(key) or "") for key in ("name", "node", "cluster", "last_backup"))
    return PlannedStep(name, node, cluster, last_backup, step.get("has_nothing_new") is True)


def _list_unreachable_addresses(result: t.Mapping[str, t.Any]) -> frozenset[str]:
    """Return the addresses that could not be reached on any port."""
    states: dict[str, set[str]] = {}
    for endpoint in result.get("endpoints") or ():
        states.setdefault(normalise_name(str(endpoint.get("address"))), set()).add(str(endpoint.get("state")))
    return frozenset(address for address, seen in states.items() if seen == {"unreachable"})


def _read_host_report(host: str, result: t.Mapping[str, t.Any]) -> HostReport:
    cluster = result["cluster"] or {}
    nodes = cluster.get("nodes") or []
    marker = result.get("marker")
    listed = tuple(_read_node_identity(node) for node in nodes)
    return HostReport(
        host,
        _use_listed_addresses(_read_node_identity(result["host"]), listed),
        str(result["membership"]),
        cluster.get("fingerprint"),
        listed,
        tuple(str(node["name"]) for node in nodes if node.get("up")),
        marker if isinstance(marker, dict) else None,
        bool(result.get("outdated")),
        bool(cluster.get("ring_known")),
    )


def _use_listed_addresses(party: NodeIdentity, listed: t.Sequence[NodeIdentity]) -> NodeIdentity:
    """Return a member with only the addresses listed by its cluster, since others (``docker0``) may not be unique."""
    by_name = [entry for entry in listed if normalise_name(entry.name) == normalise_name(party.name)]
    same = by_name or [entry for entry in listed if entry.is_same_as(party)]
    return replace(party, addresses=same[0].addresses) if len(same) == 1 else party


def _read_node_identity(entry: t.Mapping[str, t.Any]) -> NodeIdentity:
    return NodeIdentity(
        normalise_name(str(entry["name"])),
        tuple(str(address).partition("/")[0] for address in entry.get("addresses") or ()),
        str(entry["host_id"]) if entry.get("host_id") else None,
    )


def require_peer_results(params: t.Mapping[str, t.Any]) -> PeerResults:
    """Return the results of other hosts in this run.

    :raises Refused: the module was called without its action plugin (code ``OBSERVATIONS_MISSING``)
    """
    observations = read_peer_results(params.get("observations"))
    if observations is None:
        raise Refused(
            "This module only works through its action plugin, which supplies the state of the other cluster members.",
            "OBSERVATIONS_MISSING",
            "Call it by its fully qualified name (kmsops.fortanix_dsm.<module>) in a play or an ad hoc ansible "
            "command. Do not run it as a script.",
        )
    return observations
