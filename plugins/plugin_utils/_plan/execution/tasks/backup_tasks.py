# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that take, ship and verify backups. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

from ...facts.site_facts import store_takes_backups
from ...site import LAST_BACKUP, Stage
from ..production_endpoints import list_probed_endpoints
from ..step_settings import Duration
from .context import Data, StepContext, TaskValues


@dataclass(frozen=True, kw_only=True)
class ShipTasks(TaskValues):
    members: list[str]


@dataclass(frozen=True, kw_only=True)
class BackUpTasks(ShipTasks):
    wait: Duration
    golden_for: str


@dataclass(frozen=True, kw_only=True)
class VerifyTasks(TaskValues):
    backup_ids: list[str]


@dataclass(frozen=True, kw_only=True)
class EnableBackupsTasks(TaskValues):
    accept: list[str]
    others: list[str]
    ships_first_backup: bool
    #: A backup without a new canary value is better than none.
    writes_canary: bool


@dataclass(frozen=True, kw_only=True)
class LastBackupTasks(ShipTasks):
    is_of_recovery: bool
    #: Its config.yaml has production's destination, where its backup could be mistaken for a production backup.
    needs_destination: bool
    sources_variable: str
    wait: Duration
    pinned_by: str
    pinned_because: str
    #: The endpoints that the cluster's nodes cannot reach while they are isolated
    production: list[Data]


def build_ship(context: StepContext) -> ShipTasks:
    return ShipTasks(members=context.run.production()["hosts"])


def build_back_up(context: StepContext) -> BackUpTasks:
    run = context.run
    return BackUpTasks(
        members=run.production()["hosts"],
        wait=context.role.backup_wait,
        golden_for=run.host()["node"] if run.goal.kind == "prepare" else "",
    )


def build_verify(context: StepContext) -> VerifyTasks:
    return VerifyTasks(backup_ids=[context.target.backup_id])


def build_enable_backups(context: StepContext) -> EnableBackupsTasks:
    return EnableBackupsTasks(
        accept=context.accept,
        others=context.target.others,
        ships_first_backup=store_takes_backups(context.run.site),
        writes_canary=not context.run.site.canary_problems,
    )


def build_take_last_backup(context: StepContext) -> LastBackupTasks:
    run, step = context.run, context.step
    cluster = run.site.clusters[step.cluster]
    is_of_recovery = bool(step.source)
    is_on_this_host = is_of_recovery and step.source == run.goal.host
    can_probe_isolation = cluster.stage is Stage.RESTORED and run.site.production_with_quorum() is not None
    return LastBackupTasks(
        members=context.target.others,
        is_of_recovery=is_of_recovery,
        needs_destination=is_on_this_host and not cluster.makes_backups,
        sources_variable="dsm_recovery_sources" if is_of_recovery else "dsm_former_sources",
        wait=context.role.backup_wait,
        pinned_by=run.given.attested_by or "kmsops.fortanix_dsm",
        pinned_because=LAST_BACKUP,
        production=list_probed_endpoints(run) if can_probe_isolation else [],
    )
