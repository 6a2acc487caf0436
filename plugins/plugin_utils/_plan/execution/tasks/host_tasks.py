# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that prepare, inspect or wipe one host. No side effects."""

from __future__ import annotations

import posixpath
from dataclasses import dataclass

from ...facts import last_copies
from ...facts.client_facts import never_had_clients
from ...facts.goal_facts import is_said_not_to_decrypt, name_recovery_in_progress
from ...observe.host_reports import read_cluster_marker, read_restore_journal
from ...site import UNACCEPTED, Cluster, Stage
from ..restore_facts import read_staged_note
from ..run_facts import ObservedRun
from ..step_settings import Duration
from .context import Data, StepContext, TaskValues
from .events import StepEvent
from .member_tasks import BACKED_OUT


@dataclass(frozen=True, kw_only=True)
class CopyConfigTasks(TaskValues):
    source: str
    source_path: str
    host: str
    directory: str
    path: str


@dataclass(frozen=True, kw_only=True)
class DeriveConfigTasks(CopyConfigTasks):
    old_address: str
    new_address: str


@dataclass(frozen=True, kw_only=True)
class AwaitStartTasks(TaskValues):
    host: str
    timeout: Duration


@dataclass(frozen=True, kw_only=True)
class InspectTasks(AwaitStartTasks):
    has_cluster: bool


@dataclass(frozen=True, kw_only=True)
class ResetTasks(TaskValues):
    #: Recorded before the wipe, so that an interrupted cancellation can be completed
    cancellation: StepEvent | None
    host: str
    node: str
    keep_days: int
    accept: list[str]
    serial: str
    #: Whether this run has been working on the cluster, so that nobody else should have wiped it
    is_own_recovery: bool
    event: StepEvent | None
    #: The patterns of the backups in the staging directory that also exist elsewhere
    spare_backups: list[str]


def build_copy_config(context: StepContext) -> CopyConfigTasks:
    host, source = context.target.host, context.step.source
    path = str(context.read("dsm_config_path", host))
    return CopyConfigTasks(
        source=source,
        source_path=str(context.read("dsm_config_path", source)),
        host=host,
        directory=posixpath.dirname(path),
        path=path,
    )


def build_derive_config(context: StepContext) -> DeriveConfigTasks:
    configs, source = context.node.configs, context.step.source
    return DeriveConfigTasks(
        source=source,
        source_path=str(context.read("dsm_config_path", source)),
        host=context.target.host,
        directory=posixpath.dirname(configs.recovery_path),
        path=configs.recovery_path,
        old_address=configs.find_address_to_replace(context.run.site.nodes[source].configs.of_node),
        new_address=configs.address,
    )


def build_await_start(context: StepContext) -> AwaitStartTasks:
    return AwaitStartTasks(host=context.target.host, timeout=context.read("dsm_start_timeout"))


def build_inspect(context: StepContext) -> InspectTasks:
    target = context.target
    return InspectTasks(host=target.host, timeout=context.role.prove_timeout, has_cluster=bool(target.cluster))


def build_reset(context: StepContext) -> ResetTasks:
    run, target = context.run, context.target
    cluster = run.site.cluster_on(target.host)
    cancellation = _build_cancellation_event(context, cluster) if cluster else None
    return ResetTasks(
        cancellation=cancellation,
        host=target.host,
        node=target.node,
        keep_days=context.read("dsm_keep_wiped_days", target.host),
        accept=context.accept,
        serial=context.read_serial(target.host),
        is_own_recovery=target.cluster == name_recovery_in_progress(run.goal, run.site),
        event=_build_wipe_event(context, cluster) if cluster and not cancellation else None,
        spare_backups=last_copies.match_spare_backups(read_staged_note(run, target.host), cluster, run.site),
    )


def _build_cancellation_event(context: StepContext, cluster: Cluster) -> StepEvent | None:
    run = context.run
    if cluster.stage is not Stage.RESTORED or run.goal.kind != "abort":
        return None
    data = {"fingerprint": cluster.name, "called_off": True, "by": run.given.attested_by}
    return context.build_event("trial_reset", {**data, **_build_idle_backup_record(run, cluster)}, run.goal.host)


def _build_idle_backup_record(run: ObservedRun, cluster: Cluster) -> Data:
    """Return the last backup of a restored cluster that never served clients.

    This can be determined only at the first wipe, while all of the cluster's nodes still exist.
    """
    backup = last_copies.find_last_backup(run.goal, cluster, run.site)
    is_idle = cluster.name not in run.goal.wiped and never_had_clients(cluster, run.site)
    return {"idle_backup": backup} if backup and is_idle else {}


def _build_wipe_event(context: StepContext, cluster: Cluster) -> StepEvent | None:
    run, node, host = context.run, context.node, context.target.host
    # As in the removal event, a host whose join failed is not recorded as the machine that was a member.
    machine = {"platform_id": f"former {node.name}" if node.join_failure else node.machine, "version": node.release}
    if run.goal.kind == "abort" and read_cluster_marker(run.report(host)).get("purpose") != "drill":
        return None
    if cluster.stage in UNACCEPTED:
        journal = read_restore_journal(run.report(host))
        command_says_so = cluster.has_failed and journal.get("key_opens") is False
        key_did_not_open = command_says_so or is_said_not_to_decrypt(run.goal, cluster)
        backup = journal.get("candidate") if key_did_not_open else ""
        data = {"fingerprint": cluster.name, "did_not_open": backup or "", **machine}
        return context.build_event("trial_reset", {**data, **_build_idle_backup_record(run, cluster)})
    if run.goal.kind == "back_out":
        return context.build_event("set_aside", BACKED_OUT)
    if run.goal.kind == "move" and host not in run.goal.hosts:
        return context.build_event("set_aside", {**machine, "moved": True, "home": run.given.at_home})
    return context.build_event("set_aside", machine) if run.goal.kind == "prepare" else None
