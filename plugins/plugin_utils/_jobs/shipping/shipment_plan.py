# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines the cluster and the sources of a shipment, and what has to happen before the transfer."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field

from ....module_utils._base.problems import Problem, Problems
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._common.summary_fields import SummaryFields, list_entries
from ..._inventory.inventory_filters import list_api_endpoints
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import value_checks
from ..._shipping import ship_plan
from ..observation.member_search import ChosenMember, find_healthy_member
from .clock_readings import list_clocks_to_read
from .shipment import Shipment, read_shipment, write_shipment

_READ_LOG = {"state": "read", "events": False, "brief": True}
_REUSE_SECONDS = 30
#: The steps of the store's setup on which a transfer does not depend
_UNRELATED_SETUP = ("no_drop_box", "timers", "no_timers")


@dataclass(frozen=True)
class ShipmentOptions:
    members: t.Sequence[str] = ()
    sources: t.Sequence[Result] = ()
    cluster_id: str | None = None
    backup_now: bool | None = None
    plan: Result = field(default_factory=dict)
    around: Result | None = None
    listed: Result = field(default_factory=dict)
    silent_cluster: Result | None = None
    before_failover: bool = False
    is_alone: bool = False
    is_repeated: bool = False


def plan_shipment(task: JobTask, options: ShipmentOptions) -> JobResult:
    """The task's target is the store, and the members have just been queried."""
    store = task.target
    cluster_id = str(task.setting("dsm_cluster_id", store)) if options.cluster_id is None else options.cluster_id
    if options.is_alone:
        log = task.require("ledger", _build_log_options(task, cluster_id=cluster_id))
        cluster_id = log["cluster_id"]
        if reasons := ship_plan.build_cluster_options(log.get("folded") or {})["reasons"]:
            return _refuse(task, reasons)
    if options.plan.get("refusals"):
        return _refuse(task, options.plan["refusals"])
    limit = task.setting("dsm_bandwidth_limit", store)
    if invalid := value_checks.check_variable_value("dsm_bandwidth_limit", limit):
        return JobResult(refusals=invalid)

    member = find_healthy_member(task, options.members)
    seen = member.cluster if options.silent_cluster is None else options.silent_cluster
    around = options.plan.get("around", {}) if options.around is None else options.around
    folded = _read_event_log(task, cluster_id, member)
    # When production is lost, the delivery host may still hold a backup that is newer than all others.
    is_unidentified = not cluster_id and "fingerprint" not in member.cluster
    only = task.ask("ledger", _build_log_options(task)).get("folded") if is_unidentified else None
    endpoints = list_api_endpoints(options.members, task.hostvars) if only else ()
    whose = ship_plan.build_cluster_options(folded, seen, only, endpoints, around.get("machines"))
    if not whose["cluster"]["fingerprint"]:
        return JobResult(refusals=_explain_unknown_cluster(options.members))
    login = {
        "key_file": task.setting("dsm_store_key_file", store),
        "known_hosts": task.setting("dsm_store_known_hosts", store),
    }
    sources = ship_plan.select_cluster_sources(
        options.sources, task.groups["all"], login, folded, seen.get("fingerprint", ""), task.accepted
    )
    if sources["reasons"]:
        return _refuse(task, sources["reasons"])

    wants_backup = task.setting("dsm_backup_now") if options.backup_now is None else options.backup_now
    wants_checksums = bool(task.setting("dsm_source_hashes") and sources["managed"]) and not task.is_preview
    # A timer's job has no members to query.
    has_lost_members = bool(options.members) and not member.member
    shipment = Shipment(
        store=store,
        attempt=read_shipment(task).attempt + 1 if options.is_repeated else 1,
        wants_backup=wants_backup,
        wants_checksums=wants_checksums,
        is_predictable=not task.is_preview or not (wants_backup or _awaits_setup(task)),
        is_urgent=options.before_failover or has_lost_members,
        has_member=bool(member.member),
        release=seen.get("version", ""),
        around=around,
        missing_backups=options.plan.get("around", {}).get("missing_backups"),
        cluster=whose["cluster"],
        sealed_for=whose["sealed_for"],
        sources=sources["options"],
        skipped_sources=sources["skipped"],
        places=sources["places"],
        addresses=[{key: one[key] for key in ("address", "port") if key in one} for one in options.sources],
        managed=[{"name": one["name"], "address": one["address"]} for one in sources["managed"]],
        listing=as_value(options.listed) if wants_checksums else {},
    )
    write_shipment(task, shipment)
    return JobResult(_list_preparations(task, shipment, member, folded), _announce(task, shipment, options.plan))


def _refuse(task: JobTask, reasons: t.Iterable[Result]) -> JobResult:
    return JobResult(refusals=[Problem.from_dict(reason) for reason in reasons], accepted=task.accepted)


def _build_log_options(task: JobTask, **cluster: str) -> Result:
    return {"store": task.setting("dsm_store_path", task.target), **omit_unset(**cluster), **_READ_LOG}


def _read_event_log(task: JobTask, cluster_id: str, member: ChosenMember) -> t.Any:
    """Return the state of the cluster that is specified, or else of the member's cluster."""
    fingerprint = "" if cluster_id else member.cluster.get("fingerprint", "")
    if not cluster_id and not fingerprint:
        return {}
    arguments = _build_log_options(task, cluster_id=cluster_id, fingerprint=fingerprint)
    log = task.ask("ledger", arguments, CallOptions(reuse_seconds=_REUSE_SECONDS))
    would_be_created = task.is_preview and log.get("error_code") == "STORE_MISSING"
    if log.get("failed") and not would_be_created:
        raise QueryFailed(log)
    return log.get("folded") or {}


def _explain_unknown_cluster(members: t.Sequence[str]) -> list[Problem]:
    if not members:
        return Problems.of(
            "CLUSTER_UNKNOWN",
            "backup_ship_members is empty, so no member was queried",
            "list the production nodes in the inventory, or pass them to the role",
        )
    return Problems.of(
        "CLUSTER_UNKNOWN",
        f"none of {', '.join(members)} is responding, and the store's event log does not list a cluster",
        "start a cluster member, or set dsm_cluster_id",
    )


def _awaits_setup(task: JobTask) -> bool:
    of_store = task.hostvars[task.target] if task.target in task.hostvars else {}
    return any(step not in _UNRELATED_SETUP for step in of_store.get("backup_store_plan", ()))


def _list_preparations(task: JobTask, shipment: Shipment, member: ChosenMember, folded: Result) -> Result:
    """Return what the tasks before the transfer need to know."""
    nodes = member.cluster.get("nodes") or ()
    needs_labels = any("guest" in node and node["guest"] is None for node in nodes)
    # If the event log has no production yet, this cluster is recorded as the first one.
    first_generation = {"fingerprint": member.cluster.get("fingerprint"), "generation": 1}
    needs_record = needs_labels and not folded.get("generations") and not task.is_preview
    first_event = {"subject": shipment.cluster["fingerprint"][:16], "data": shipment.cluster}
    clocks = list_clocks_to_read(shipment.store, shipment.managed)
    starts_backup = shipment.wants_backup and not task.is_preview
    needs_listing = shipment.wants_checksums and (starts_backup or not _has_settled_listing(task, shipment))
    return {
        "member": member.member,
        "member_address": member.address,
        "fingerprint": shipment.cluster["fingerprint"],
        "first_event": first_event if needs_record else {},
        "needs_labels": needs_labels,
        "generations": (folded.get("generations") or [first_generation]) if needs_labels else [],
        "guests": folded.get("guests", []) if needs_labels else [],
        "clocks": clocks,
        "starts_backup": starts_backup,
        "needs_listing": needs_listing,
        "needs_preparation": needs_labels or bool(clocks) or starts_backup or needs_listing,
        "hashing_hosts": list(shipment.managed) if shipment.wants_checksums else [],
    }


def _has_settled_listing(task: JobTask, shipment: Shipment) -> bool:
    """Return whether the playbook has listed the deliveries, and none of them may still be growing."""
    if "backups" not in shipment.listing:
        return False
    return bool(shipment.plan_checksums()["newest"] <= time.time() - task.seconds("dsm_backup_quiet"))


def _announce(task: JobTask, shipment: Shipment, plan: Result) -> list[TaskMessage]:
    steps = plan["lines"] if task.is_preview and plan.get("steps") else []
    start = "A backup will be started. " if shipment.wants_backup else ""
    transfer = f"{start}{shipment.store} copies new backups from {', '.join(shipment.places)} and verifies them."
    return [TaskMessage(SummaryFields(plan=list_entries(lines))) for lines in (steps, transfer)]
