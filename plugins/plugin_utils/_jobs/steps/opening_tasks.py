# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Builds the values for the tasks that ``carry_out`` runs between its first plan and its first step."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._action.job_task import JobTask
from ..._plan.execution.next_round import BEGIN_RECORD
from ..._plan.execution.step_settings import RoleSettings
from ..._plan.execution.tasks.context import TaskValues, as_plain
from ..._plan.goal_traits import GOAL_TRAITS
from ..._plan.observe.host_reports import Result
from ..._settings import scenarios


@dataclass(frozen=True, kw_only=True)
class PreflightRequest:
    """The ``carry_out_preflight`` option."""

    confirm: bool = False
    #: The name that confirms the host, if it does not come from ``dsm_confirm``
    confirmed: str | None = None
    hosts: t.Sequence[str] = ()
    standby: int = -1
    datacenters: bool = False
    checks: t.Sequence[Result] = ()


@dataclass(frozen=True, kw_only=True)
class OpeningTasks(TaskValues):
    #: The task files that run before and after the preflight checks
    records: list[str]
    housekeeping: list[str]
    shows_steps: bool
    #: No steps run in check mode, so the task that shows them represents them in the recap.
    previews_changes: bool
    # The options of the preflight role
    confirmed: str
    confirm_required: bool
    allowed_hosts: t.Sequence[str]
    standby: int
    checks: list[Result]
    production_nodes: t.Sequence[Result]
    datacenter: str
    store_datacenter: str
    notes: t.Sequence[str]


def build_opening_tasks(task: JobTask, role: RoleSettings, params: Result, planned: Result, given: Result) -> Result:
    """Return :class:`OpeningTasks` for a plan that was made with these ``params``."""
    request = PreflightRequest(**given)
    confirmed = str(task.setting("dsm_confirm")).strip() if request.confirmed is None else request.confirmed
    checks = list(request.checks)
    if GOAL_TRAITS[params["goal"]].restores:
        checks += [{**one.as_dict(), "refuse": True} for one in scenarios.check_scenario(task.setting("dsm_scenario"))]

    own_names = (planned["host"]["node"], task.host, task.host.lower(), task.setting("dsm_node_name") or task.host)
    # Otherwise, a typing error could leave a failure on a node on which no later rehearsal may run.
    is_allowed = confirmed in own_names and not any(check.get("code") == "REHEARSAL_NOT_ALLOWED" for check in checks)
    records = {
        # A refused rehearsal is also recorded, with all the reasons.
        BEGIN_RECORD: role.cleans_up and not params["ended"] and is_allowed,
        # Recorded even if the run is refused, so that a later command cannot relax the target by omitting it.
        "record/note_limits": planned["around"]["limits"],
    }
    housekeeping = {
        "housekeeping/delete_expired_copies": planned["around"]["expired"],
        "housekeeping/remove_store_keys": planned["around"]["store_keys"],
    }
    has_steps, is_refused = bool(planned["steps"]), bool(planned["refusals"])
    # The preflight checks explain why a plan is refused. The steps of a move are still useful in that case.
    steps_are_useful = not is_refused or params["goal"] == "move"
    opening = OpeningTasks(
        records=[] if task.is_preview else [file for file, is_due in records.items() if is_due],
        housekeeping=[file for file, is_due in housekeeping.items() if is_due],
        shows_steps=(has_steps or not planned["answer"]) and steps_are_useful,
        previews_changes=task.is_preview and has_steps and not is_refused,
        confirmed=confirmed,
        confirm_required=request.confirm,
        allowed_hosts=request.hosts,
        standby=request.standby,
        checks=checks,
        production_nodes=planned["production"]["nodes"] if request.datacenters else [],
        datacenter=str(task.setting("dsm_datacenter")),
        store_datacenter=str(role.store_datacenter or _read_store_datacenter(task, role.store)),
        notes=planned["refusal_notes"] if is_refused else [],
    )
    return dict(as_plain(opening))


def _read_store_datacenter(task: JobTask, store: str) -> object:
    return task.settings.read_for_host(store, ["dsm_datacenter"]).get("dsm_datacenter") or ""
