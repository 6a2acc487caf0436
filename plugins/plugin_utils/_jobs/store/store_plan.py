# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines which steps of its setup a store still needs, and gives each step its arguments."""

from __future__ import annotations

import glob
import os
from dataclasses import asdict, dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.checks.preflight import is_python_suitable
from ..._output.task_results import TaskMessage
from ..._settings import run_state, value_checks
from ..._setup.store_setup import StoreState, StoreWish, plan_store_setup
from . import store_timers
from .drop_box import DropBox, describe_drop_box, inspect_drop_box
from .store_inspection import StoreInspection
from .store_settings import StoreSettings

_DESCRIPTIONS = {
    "directories": "create the store's directories",
    "python": "install its Python environment",
    "key": "create its SSH key",
    "introduce": "give it read access to the delivery hosts",
    "let_in": "give it read access to the other store's directory",
    "drop_box": "create the delivery account",
    "no_drop_box": "remove the delivery account",
    "timers": "install the timers",
    "no_timers": "remove the timers that are no longer configured",
}
_NOTHING_TO_DO = "the store is already set up, nothing to do"


@dataclass(frozen=True)
class StorePlanOptions:
    is_partial: bool = False
    only_checks: bool = False


def plan_store(task: JobTask, options: StorePlanOptions) -> JobResult:
    """The store and its sources have just been inspected. The drop box and the timers are inspected here."""
    store = StoreSettings(task, options.is_partial)
    found = run_state.read_record(StoreInspection, task.host)
    choice = store_timers.choose_timers(task, store)
    timers = store_timers.describe_timer_files(task, store, choice, found.look.get("unit_suffix", ""))
    box = describe_drop_box(task, store)
    state = store_timers.inspect_timers(task, choice, timers, _read_state(store, found))
    state = inspect_drop_box(task, box, state)
    plan = plan_store_setup(_build_wish(task, store, found, choice, box), state)
    reasons = [
        *plan.reasons,
        *store_timers.check_timer_durations(choice, task.read_variable("backup_store_timer_spread")),
        *value_checks.check_variable_value("dsm_bandwidth_limit", task.setting("dsm_bandwidth_limit")),
    ]

    python_minimum = "3.11" if store.timers else "3.9"
    has_findings = bool(plan.steps or reasons or plan.changed_keys or choice.warnings)
    is_settled = not options.only_checks and not has_findings and _needs_no_other_task(task, found, python_minimum)
    announcement = f"{task.host}: {', '.join(_DESCRIPTIONS[step] for step in plan.steps) or _NOTHING_TO_DO}"
    responding = [answer["source"] for answer in found.host_keys if "stdout" in answer]
    to_authorize = responding if store.authorizes else []
    values = {
        "steps": plan.steps,
        "descriptions": _DESCRIPTIONS,
        "announcement": announcement,
        "is_settled": is_settled,
        "reasons": [reason.as_dict() for reason in reasons],
        "changed_keys": [reason.as_dict() for reason in plan.changed_keys],
        "pruning_warnings": list(choice.warnings),
        "python_minimum": python_minimum,
        "known_hosts": "\n".join(plan.known_hosts) + "\n",
        "delivery_hosts": [] if store.is_second else to_authorize,
        "other_stores": to_authorize if store.is_second else [],
        "drop_box": asdict(box),
        "timers": {**asdict(timers), "units": list(timers.units), "files": list(timers.files)},
        "has_collection": bool(state.collection.get("stat", {}).get("exists")),
        "leftovers": plan.leftovers,
    }
    return JobResult(values, [TaskMessage(SummaryFields(plan=[announcement] if is_settled else []))])


def _needs_no_other_task(task: JobTask, found: StoreInspection, python_minimum: str) -> bool:
    """Return whether the preflight checks would have nothing to say, and there are no credentials to install."""
    ansible = task.variables["ansible_version"]["full"]
    if not is_python_suitable(found.look.get("python_version", ""), python_minimum, ansible):
        return False
    # The preflight checks compare the store's data centre with those of these nodes.
    if task.read_variable("backup_store_production_nodes"):
        return False
    return not task.evaluate_lazily("'dsm_bucket_credentials' | kmsops.fortanix_dsm._setting | length > 0")


def _read_state(store: StoreSettings, found: StoreInspection) -> StoreState:
    look = found.look
    return StoreState(
        directories=look.get("directories", [{}]),
        python=look.get("python", {}),
        wheels=glob.glob(os.path.join(glob.escape(store.wheelhouse), "*.whl")) if store.wheelhouse else [],
        key=look.get("key", {}),
        key_line=found.key_line,
        file_system=look.get("file_system", {}),
        host_keys=found.host_keys,
        authorized_keys=found.authorized_keys,
        access=found.access,
        known_hosts=look.get("known_hosts", {}),
        units=look.get("units", []),
    )


def _build_wish(
    task: JobTask, store: StoreSettings, found: StoreInspection, choice: store_timers.TimerChoice, box: DropBox
) -> StoreWish:
    return StoreWish(
        path=store.path,
        sources=store.sources,
        buckets=store.reads_buckets,
        authorize=store.authorizes,
        second=store.is_second,
        accept=task.accepted,
        wheelhouse=store.wheelhouse,
        lists=store.list_requirements(found.look),
        drop_user=box.user,
        drop_state=task.setting("dsm_drop_state"),
        drop_path=box.path,
        drop_keys=store.drop_keys,
        drop_texts=[box.rule, box.public_keys],
        timers=choice.timers,
        stop_pruning=choice.stops_pruning,
        leave_timers=store.leaves_timers,
        unit_suffix=found.look.get("unit_suffix", ""),
    )
