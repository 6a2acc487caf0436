# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the tasks that keep the record of a rehearsal or a recovery. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

from ...observe.host_reports import ClusterView
from ..step_settings import Duration
from .context import Data, RunContext, TaskValues


@dataclass(frozen=True, kw_only=True)
class RecordStart(TaskValues):
    id: str
    #: The phase that the same call starts, or ""
    phase: str
    scenario: str
    node: str
    production: ClusterView
    target_data_loss: Duration
    target_recovery_time: Duration


@dataclass(frozen=True, kw_only=True)
class RunRecord(TaskValues):
    #: None after the first step, and if the run keeps no record
    start: RecordStart | None
    backup_id: str
    version: str
    disaster_at: str
    scope: Data
    #: The members on which config.yaml is compared before and after a rehearsal
    compared_hosts: list[str]
    #: Only a rehearsal must leave production unchanged.
    production: ClusterView
    #: The time from which the run's duration is measured, or 0 in a rehearsal
    timed_since: float
    #: The ID of the host's recovery record, which an earlier run may have started, or ""
    recovery_id: str
    #: What a run has proved once clients are served
    proved: list[str]


def build_run_record(context: RunContext, backup_id: str, start: RecordStart | None) -> RunRecord:
    run, is_rehearsal = context.run, context.role.is_rehearsal
    host, production = run.host(), run.production()
    has_store = "cluster_id" in run.event_log()
    return RunRecord(
        start=start,
        backup_id=backup_id,
        version=host["release"],
        disaster_at=run.format_disaster_time(),
        scope={"checks": list(context.settings.checks), "spares": host["spares"]},
        compared_hosts=production["hosts"] if is_rehearsal else [],
        production=production["described"] if is_rehearsal else ClusterView(),
        timed_since=0 if is_rehearsal else context.role.began,
        recovery_id=(context.settings.run_id or host["run_id"]) if has_store else "",
        proved=[] if run.site.service_is_assumed else ["clients reach the recovery"],
    )


def build_record_start(context: RunContext, begins_with_copy: bool) -> RecordStart:
    run, role = context.run, context.role
    usual_scenario = "rehearsal" if role.is_rehearsal else "failover"
    return RecordStart(
        id=role.new_run_id if role.is_rehearsal else context.settings.run_id,
        phase="copy" if begins_with_copy else "",
        scenario=context.settings.source.read_scenario() or usual_scenario,
        node=run.host()["node"],
        production=run.production()["described"],
        target_data_loss=context.settings.source.read_rpo_target(),
        target_recovery_time=context.settings.source.read_or_default("dsm_target_recovery_time") or "",
    )
