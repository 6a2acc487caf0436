# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines the site's state and next step, for the end of a summary."""

from __future__ import annotations

from dataclasses import dataclass

from ..._action import call_notes
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory.site_records import CurrentProduction
from ..._settings import run_state
from ..._status.site_summary import build_site_outlook
from .status_plans import plan_status


@dataclass(frozen=True)
class OutlookOptions:
    store: str = ""
    failed_goal: str = ""
    has_changed: bool = False
    wrote_inventory: bool = False
    needs_step: bool = False


def find_outlook(task: JobTask, options: OutlookOptions) -> JobResult:
    has_compared = run_state.read_record(CurrentProduction).hosts is not None
    recorded = task.site.recorded_production if has_compared and not options.has_changed else None
    planned = plan_status(task, store=options.store)
    outlook = build_site_outlook(recorded, planned, options.failed_goal, options.wrote_inventory, options.needs_step)
    call_notes.note_outlook(task.variables, outlook["fields"])
    return JobResult(outlook)
