# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Collects the options with which the store pulls the new backups."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ....module_utils._base.names import parse_item_list
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._common.reason_wording import format_reasons
from ..._plan.observe.host_reports import Result
from ..._settings.bandwidth import parse_bandwidth_limit
from ..._shipping.ship_plan import add_measurements
from .clock_readings import compute_clock_skews
from .delivery_listing import describe_new_backup
from .shipment import Shipment, read_shipment, write_shipment

#: Added to the quiet time if the listing has already waited for the new backup
_SPARE_SECONDS = 60


@dataclass(frozen=True)
class TransferOptions:
    started: Result = field(default_factory=dict)


def plan_transfer(task: JobTask, options: TransferOptions) -> JobResult:
    """Return options of ``backup_ship``, and the messages about ``unhashed`` deliveries."""
    shipment = read_shipment(task)
    store = shipment.store
    new_backup = describe_new_backup(shipment, options.started)
    write_shipment(task, replace(shipment, snapshot_started=new_backup.get("snapshot_started", "")))
    checksums = shipment.plan_checksums()
    skews = compute_clock_skews(store, shipment.managed)
    running = {"running_clusters": shipment.around["running"]} if "running" in shipment.around else {}
    return JobResult(
        {
            "is_predictable": shipment.is_predictable,
            "cluster": shipment.cluster,
            "sources": add_measurements(shipment.sources, checksums["found"], skews),
            "skipped_sources": list(shipment.skipped_sources),
            "sealed_for": list(shipment.sealed_for),
            "complete": checksums["complete"] if shipment.has_waited else [],
            "patience": choose_patience(task, shipment),
            "if_locked": choose_lock_handling(shipment, task.is_preview),
            "extend_exclude": parse_item_list(task.setting("dsm_backup_exclude")),
            "accept": task.accepted,
            "unhashed": format_reasons(checksums["reasons"]),
            **new_backup,
            **running,
            **omit_unset(
                cron_schedule=task.derived_setting("dsm_backup_schedule"),
                rate_limit=parse_bandwidth_limit(task.setting("dsm_bandwidth_limit", store)),
            ),
        }
    )


def choose_patience(task: JobTask, shipment: Shipment) -> float:
    """Return the seconds for which the transfer waits for a delivery."""
    if shipment.has_waited:
        return task.seconds("dsm_backup_quiet") + _SPARE_SECONDS
    return task.seconds("backup_ship_wait")


def choose_lock_handling(shipment: Shipment, is_preview: bool) -> str:
    """Return what the transfer does if another run holds the store's lock."""
    if shipment.is_urgent or is_preview:
        return "look"
    # A backup that this run has started must be shipped even if a scheduled shipment is already queued.
    return "wait" if shipment.wants_backup else "queue"
