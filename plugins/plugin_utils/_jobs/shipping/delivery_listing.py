# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Lists the deliveries without shipping them, before a backup is started and before the checksums are computed."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ....module_utils._base.names import parse_item_list
from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value
from ..._action.module_call import CallOptions
from ..._plan.observe.host_reports import Result
from ..._shipping.ship_plan import add_measurements
from .clock_readings import compute_clock_skews
from .shipment import Shipment, read_shipment, write_shipment

_NO_MEMBER = Problem(
    "NO_HEALTHY_MEMBER",
    "no healthy cluster member is responding, so no backup can be started",
    Way("check the cluster", build_command("cluster_status")),
)


@dataclass(frozen=True)
class ListingOptions:
    before_backup: bool = False
    started: Result = field(default_factory=dict)


def list_deliveries(task: JobTask, options: ListingOptions) -> JobResult:
    shipment = read_shipment(task)
    if options.before_backup:
        return _list_earlier_deliveries(task, shipment)
    waiting = {"quiet": task.seconds("dsm_backup_quiet"), "patience": task.seconds("backup_ship_wait")}
    listing = _look(task, shipment, {**waiting, **describe_new_backup(shipment, options.started)})
    write_shipment(task, replace(shipment, listing=as_value(listing), has_waited=True))
    return JobResult()


def describe_new_backup(shipment: Shipment, started: Result) -> Result:
    """Return the options by which ``backup_ship`` recognises the backup that this shipment has started.

    :param started: the result of ``backup_run``. If this shipment has not started a backup, it is an earlier one's.
    """
    if shipment.found_before is None:
        return {}
    options = {"snapshot_started": started["snapshot_started"]} if "snapshot_started" in started else {}
    # A backup that was already running may have been delivered before the list was made.
    if started.get("attached"):
        return options
    # A discarded backup may have been delivered afterwards, so the list counts as unknown.
    return {**options, "there_before": [] if started.get("discarded") else list(shipment.found_before)}


def _list_earlier_deliveries(task: JobTask, shipment: Shipment) -> JobResult:
    """Files that are delivered after this list belong to the new backup. Without the list, no backup counts as new."""
    if not shipment.has_member:
        return JobResult(refusals=[_NO_MEMBER])
    listing = _look(task, shipment, {"quiet": 0, "patience": 0})
    write_shipment(task, replace(shipment, found_before=read_deliveries(listing)))
    return JobResult()


def read_deliveries(listing: Result) -> list[Result]:
    """Return the deliveries in a result of ``backup_ship``. After a failure, they are in its details."""
    returns = listing if "at_sources" in listing else listing.get("details") or {}
    return list(returns.get("at_sources") or ())


def _look(task: JobTask, shipment: Shipment, waiting: Result) -> Result:
    store = shipment.store
    arguments = {
        "store": task.setting("dsm_store_path", store),
        "cluster": shipment.cluster,
        "sources": add_measurements(shipment.sources, {}, compute_clock_skews(store, shipment.managed)),
        "if_locked": "look",
        "extend_exclude": parse_item_list(task.setting("dsm_backup_exclude")),
        "accept": task.accepted,
        **waiting,
    }
    return task.ask(
        "backup_ship", arguments, CallOptions(is_preview=True, python=task.setting("dsm_store_python", store))
    )
