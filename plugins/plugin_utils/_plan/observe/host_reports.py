# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Types for the module results that the planner reads, limited to the values that it uses. No side effects.

A public module's ``RETURN`` documents its values. Some values are missing from failed results and from older releases.
"""

from __future__ import annotations

import typing as t

from ....module_utils._cluster.cluster_model import MEMBER_APPS
from ..._common.host_access import AccessProblem

#: A result, or part of one, whose structure is defined in another package
Result = t.Mapping[str, t.Any]


class ReportedIdentity(t.TypedDict, total=False):
    name: str
    serial: str | None
    addresses: list[str]
    on_loopback: list[str]


class ReportedPod(t.TypedDict, total=False):
    app: str
    ready: bool


class ReportedMember(t.TypedDict, total=False):
    """A node as listed by its cluster."""

    name: str
    addresses: list[str]
    up: bool | None
    guest: bool | None  # None if it has no label
    datacenter: str | None
    created: str  # when it joined (UTC)
    host_id: str | None
    pods: list[ReportedPod]


class ClusterView(t.TypedDict, total=False):
    """A cluster as seen by one of its members."""

    fingerprint: str
    uid: str
    version: str | None
    generation: int | None
    nodes: list[ReportedMember]
    health: dict[str, Result]  # the result of each health check


class ReportedMarker(t.TypedDict, total=False):
    """The marker written to a host when this collection creates a cluster on it or joins it to such a cluster."""

    fingerprint: str | None  # None until the cluster has been created
    purpose: t.Literal["drill", "recovery"]
    run_id: str
    process: str  # identifies the Ansible process, and is unique to one run
    host: str
    created_on: str  # the cluster's first host
    created_at: str
    production_fingerprint: str | None
    redirecting: bool  # the client redirection commands have started but not finished
    opened: bool


class ReportedJournal(t.TypedDict, total=False):
    """A host's record of its last restore."""

    fingerprint: str
    candidate: str  # the backup ID
    state: str
    key_opens: bool | None
    chosen: bool
    before: str | None  # the last known good time, if that was used to choose the backup
    newest_known: float | None  # the time of the newest backup that the restore skipped
    proved: bool
    replaces: int


class ReportedSchedule(t.TypedDict, total=False):
    """The backup settings in config.yaml."""

    configured: bool
    applied: bool
    inherited: bool  # the host has joined a cluster since the file was applied


class NodeReport(t.TypedDict, total=False):
    """The result of ``cluster_info``."""

    host: ReportedIdentity
    membership: t.Literal["none", "member", "leftover", "unknown"]
    fingerprint: str | None
    generation: int | None
    release: str | None
    cluster: ClusterView | None
    kubectl_failure: Result | None
    marker: ReportedMarker | None
    restore: ReportedJournal | None
    schedule: ReportedSchedule | None  # None if the host has no config.yaml
    create_config: Result | None
    misfits: list[Result]
    joining: bool
    join_running: bool
    join_failure: str | None
    isolated: bool
    firewall: t.Literal["holds", "broken"] | None
    requested: str | None
    requester: Result | None
    redirect_request: str | None
    limits: Result | None
    staged: Result | None
    free: int | None
    state_files: list[str]
    kept_copies: list[Result]
    store_keys: list[str]
    plain_secrets: str | None


class ReportedEndpoint(t.TypedDict, total=False):
    """An API endpoint, as reported by ``health_info``."""

    name: str
    address: str
    service: bool  # the address belongs to the service name
    state: str
    answers: dict[str, Result]


class HealthReport(t.TypedDict):
    endpoints: list[ReportedEndpoint]


class ModuleReports(t.TypedDict, total=False):
    """The latest results in this run, keyed by module and then by the host that ran it."""

    cluster_info: t.Mapping[str, NodeReport]
    silent: t.Mapping[str, Result]  # hosts that could not be queried, with the reason
    health_info: t.Mapping[str, HealthReport]
    isolation_probe: t.Mapping[str, HealthReport]  # ``health_info`` results for production, from isolated nodes
    ledger: t.Mapping[str, Result]
    missing_store: t.Mapping[str, Result]  # stores whose directory could not be listed, with the reason
    backup_info: t.Mapping[str, Result]
    canary: t.Mapping[str, Result]  # keyed by the target address
    cluster_copies: t.Mapping[str, Result]  # production's replicas, under the key ""
    backup_ship: t.Mapping[str, Result]  # this module and the next two run in check mode
    cluster_join: t.Mapping[str, Result]
    restore: t.Mapping[str, Result]


def read_access_problems(reports: ModuleReports) -> dict[str, AccessProblem]:
    """Return the hosts that could not be queried for a reason other than being unreachable."""
    problems = {host: AccessProblem.from_dict(result) for host, result in reports.get("silent", {}).items() if result}
    return {host: problem for host, problem in problems.items() if not problem.is_silence}


def read_store_problem(reports: ModuleReports, store: str) -> AccessProblem | None:
    """Return the reason why the store did not report, or None if it did report or its host is unreachable."""
    if store in reports.get("silent", {}):
        return read_access_problems(reports).get(store)
    missing = reports.get("missing_store", {}).get(store)
    if missing and not reports["ledger"].get(store):
        return AccessProblem.from_dict(missing)
    return None


def read_cluster_view(report: NodeReport) -> ClusterView:
    return report.get("cluster") or ClusterView()


def read_listed_members(report: NodeReport) -> list[ReportedMember]:
    return read_cluster_view(report).get("nodes") or []


def lacks_ready_pod(member: ReportedMember) -> bool:
    """Return whether a member's list of pods lacks a ready database pod or a ready back-end pod."""
    if "pods" not in member:
        return False
    ready = {pod["app"] for pod in member["pods"] if pod["ready"]}
    return not ready.issuperset(MEMBER_APPS)


def read_cluster_marker(report: NodeReport) -> ReportedMarker:
    return report.get("marker") or ReportedMarker()


def read_restore_journal(report: NodeReport) -> ReportedJournal:
    return report.get("restore") or ReportedJournal()


def list_host_addresses(report: NodeReport) -> list[str]:
    """Return a host's addresses, including any service addresses that it holds."""
    host = report.get("host") or ReportedIdentity()
    return [*host.get("addresses", ()), *host.get("on_loopback", ())]


def list_reported_endpoints(reports: ModuleReports) -> list[ReportedEndpoint]:
    """Return the endpoints that any host has queried."""
    return [endpoint for report in reports["health_info"].values() for endpoint in report["endpoints"]]


def read_first_address(node: Result) -> str:
    """Return the first address of a listed or recorded node without its prefix length, or ""."""
    return str(next(iter(node.get("addresses") or ()), "")).partition("/")[0]
