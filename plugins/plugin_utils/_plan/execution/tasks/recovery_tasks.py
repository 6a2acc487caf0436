# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that copy a backup, create a cluster, restore it and check its keys. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...rules.newer_data import check_rehearsal_fallback
from ...site import REHEARSAL
from .. import node_lists, restore_facts
from ..production_endpoints import list_production_endpoints
from ..step_settings import Duration
from .context import ApiEndpoint, Data, StepContext, TaskValues
from .events import StepEvent
from .site_steps import SiteStep, describe_for_task_file, list_site_steps

#: The files in ``roles/carry_out/tasks/rehearsal/``
FollowUp = t.Literal["fail_on_old_backup", "run_checks", "begin_expansion"]

#: The module need not check these, because the planner has chosen the backup using all available records.
_CHECKED_BY_PLANNER = ("JOIN_UNKNOWN", "LEDGER_MISSING", "OLDER_THAN_JOIN", "PLATFORM", "UNVERIFIED", "VERSION")


@dataclass(frozen=True, kw_only=True)
class IsolationCheck:
    """The ``isolation`` option, with which a module checks for itself that its host is isolated."""

    service_name: str
    service_address: str
    production_endpoints: list[Data]


@dataclass(frozen=True, kw_only=True)
class CopyBackupTasks(TaskValues):
    backup: Data
    address: str
    run_id: str
    #: Recorded on the node with the copy's location, so that the copy can be restored without the store
    note: Data
    #: The isolate step starts by reading the node's state.
    reads_back: bool


@dataclass(frozen=True, kw_only=True)
class CreateTasks(TaskValues):
    node: str
    self_address: str
    addresses: list[str]
    isolation: IsolationCheck
    purpose: t.Literal["drill", "recovery"]
    run_id: str
    accept: list[str]
    serial: str
    event: StepEvent
    #: A host without a cluster may be unable to report its DSM version, which determines the usable backups.
    knows_release: bool


@dataclass(frozen=True, kw_only=True)
class RestoreTasks(TaskValues):
    backup: Data
    #: Whether an earlier run has left a copy on the node, which ``backup`` then describes
    is_staged: bool
    notes: Data
    node: str
    addresses: list[str]
    isolation: IsolationCheck
    secrets_path: str
    keeps_copy: bool
    start_timeout: Duration
    run_id: str
    accept: list[str]
    serial: str
    event: StepEvent


@dataclass(frozen=True, kw_only=True)
class RehearsalCheck(SiteStep):
    name: str


@dataclass(frozen=True, kw_only=True)
class CheckKeysTasks(TaskValues):
    endpoint: ApiEndpoint
    disaster_at: str
    notes: Data
    event: StepEvent
    follow_ups: list[FollowUp]
    #: The reasons for a rehearsal to fail even though its keys work
    too_old: list[Data]
    checks: list[RehearsalCheck]
    for_tasks: dict[str, object]


def build_copy_backup(context: StepContext, precedes_isolation: bool) -> CopyBackupTasks:
    """Return the copy for a restore step, which may be later in the plan."""
    run = context.run
    backup = restore_facts.find_step_backup(run, context.step)
    if backup is None:
        raise LookupError("a restore was planned without a backup")
    return CopyBackupTasks(
        backup=restore_facts.find_catalogue_entry(run, context.step),
        address=context.target.address,
        run_id=context.settings.run_id,
        note={
            "cluster": backup.cluster,
            "taken": list(backup.taken or ()),
            "production": list_production_endpoints(run),
        },
        reads_back=precedes_isolation,
    )


def build_create(context: StepContext) -> CreateTasks:
    target = context.target
    is_rehearsal = context.step.purpose == REHEARSAL
    prefix = context.read("dsm_prefix")
    return CreateTasks(
        node=target.node,
        self_address=f"{target.address}/{prefix}" if prefix else target.address,
        addresses=[target.address],
        isolation=_build_isolation_check(context),
        purpose="drill" if is_rehearsal else "recovery",
        run_id=context.settings.run_id,
        accept=context.accept,
        serial=context.read_serial(target.host),
        event=context.build_event("trial_created", {"drill": is_rehearsal}),
        knows_release=bool(context.node.release),
    )


def build_restore(context: StepContext) -> RestoreTasks:
    run, step, target = context.run, context.step, context.target
    backup = restore_facts.find_step_backup(run, step)
    return RestoreTasks(
        backup=restore_facts.find_catalogue_entry(run, step),
        is_staged=bool(backup and backup.staged_on),
        notes=restore_facts.build_restore_notes(run, step),
        node=target.node,
        addresses=[target.address],
        isolation=_build_isolation_check(context),
        secrets_path=str(context.read("dsm_secrets_path") or ""),
        keeps_copy=context.settings.source.read_or_default("dsm_keep_wiped_days") != 0,
        start_timeout=context.read("dsm_start_timeout"),
        run_id=context.settings.run_id,
        accept=[*context.accept, *_CHECKED_BY_PLANNER],
        serial=context.read_serial(target.host),
        event=context.build_event("restored", restore_facts.describe_restore_with_loss(run, step)),
    )


def build_check_keys(context: StepContext) -> CheckKeysTasks:
    run, step, node = context.run, context.step, context.node
    cluster = run.site.cluster_on(step.host)
    is_rehearsal = run.goal.kind == "rehearse"
    too_old = list(check_rehearsal_fallback(run.goal, cluster, run.site)) if cluster and is_rehearsal else []
    checks = _list_rehearsal_checks(context)
    is_due: dict[FollowUp, bool] = {
        "fail_on_old_backup": bool(too_old),
        "run_checks": bool(checks),
        "begin_expansion": bool(run.goal.spares),
    }
    proved = {**restore_facts.describe_restore(run, step), "platform_id": node.machine, "version": node.release}
    return CheckKeysTasks(
        endpoint=context.build_node_endpoint(context.target.address),
        disaster_at=str(context.read("dsm_disaster_at") or ""),
        notes=restore_facts.build_restore_notes(run, step),
        event=context.build_event("proved", proved),
        follow_ups=[name for name, due in is_due.items() if due],
        too_old=[problem.as_dict() for problem in too_old],
        checks=checks,
        for_tasks=describe_for_task_file(node_lists.build_isolation_nodes(run, step.host), context.role.service_name),
    )


def _list_rehearsal_checks(context: StepContext) -> list[RehearsalCheck]:
    names = context.settings.checks
    steps = list_site_steps(context.read("dsm_rehearsal_checks"), context.settings.source) if names else []
    return [RehearsalCheck(name=name, **vars(step)) for name, step in zip(names, steps, strict=True)]


def _build_isolation_check(context: StepContext) -> IsolationCheck:
    return IsolationCheck(
        service_name=context.role.service_name,
        service_address=context.role.service_address,
        production_endpoints=list_production_endpoints(context.run),
    )
