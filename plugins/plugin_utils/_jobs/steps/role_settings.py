# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the settings that the ``carry_out`` role needs throughout a call."""

from __future__ import annotations

import dataclasses
import getpass
import os
import re
import time
import typing as t
from dataclasses import dataclass, field

from ansible.module_utils.parsing.convert_bool import boolean

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory.inventory_filters import normalize_endpoints
from ..._plan.execution.step_settings import RoleOptions, RoleSettings
from ..._plan.execution.tasks.context import as_plain
from ..._plan.goal_traits import GOAL_TRAITS
from ..._plan.observe.host_reports import Result
from ..._settings import typed_values
from ..._shipping.known_sources import merge_sources

#: Other roles that restore a backup. The ``dr_restore`` options apply to them, so a rehearsal matches a real recovery.
_RESTORING = ("open_service", "rehearsal")
#: The last part of a source's path, from the first one that has a wildcard
_WILDCARD_PART = re.compile(r"/[^/]*[*?\[].*$")


@dataclass(frozen=True)
class RoleCallOptions:
    caller: str = ""
    goal: Result = field(default_factory=dict)
    hosts: t.Sequence[str] = ()
    sources: t.Sequence[Result] = ()


def read_role_settings(task: JobTask, call: RoleCallOptions) -> JobResult:
    given = _read_caller_options(task, call.caller)
    store = str(given.pop("store", "") or task.site.store)
    service_name = str(task.setting("dsm_service_name")).strip()
    api_host = str(task.setting("dsm_api_host"))
    recovery_sources = task.derived_setting("dsm_recovery_sources")
    former_sources = task.derived_setting("dsm_former_sources")
    given["production"] = normalize_endpoints(given.get("production", ()), service_name)
    given.setdefault("report_host", task.setting("dsm_control_host"))
    if "forbidden_paths" not in given:
        paths = (source["path"] for source in (*call.sources, *recovery_sources))
        given["forbidden_paths"] = [_WILDCARD_PART.sub("", path) for path in paths]

    # The first plan refuses an unknown goal.
    goal = call.goal.get("goal", "status")
    traits = GOAL_TRAITS.get(goal, GOAL_TRAITS["status"])
    is_rehearsal = goal == "rehearse"
    of_awx = task.read_plain_variables(("awx_user_name", "tower_user_name", "awx_job_id", "tower_job_id"))
    began = task.read_plain_variables(["__dsm_recovery_began"]).get("__dsm_recovery_began")
    settings = RoleSettings(
        **given,
        is_status=goal == "status",
        is_rehearsal=is_rehearsal,
        cleans_up=is_rehearsal and not boolean(call.goal.get("keep", False)),
        is_failover=traits.is_failover,
        admits_clients=goal == "open",
        goes_on_unrecorded=traits.goes_on_unrecorded,
        began=float(began or time.time()),
        operator=str(of_awx.get("awx_user_name") or of_awx.get("tower_user_name") or _read_login()),
        awx_job=str(of_awx.get("awx_job_id") or of_awx.get("tower_job_id") or ""),
        accept=task.accepted,
        run_id=str(task.setting("dsm_run_id")),
        new_run_id=("drill" if is_rehearsal else "recovery") + time.strftime("-%Y%m%dT%H%M%SZ", time.gmtime()),
        nodes=list(dict.fromkeys((*task.site.known_nodes, *call.hosts))),
        api_host=api_host,
        probers=[*(host for host in dict.fromkeys((api_host, store)) if host not in ("", "localhost")), "localhost"],
        senders=list(dict.fromkeys((task.host, *task.site.dr_nodes, *task.site.spare_nodes))),
        api_ca=task.api_ca,
        service_name=service_name,
        service_address=str(task.setting("dsm_service_address")).strip(),
        config_path=task.setting("dsm_config_path"),
        store=store,
        store_host=store or task.host,
        other_stores=[other for other in task.site.comparable_stores if other != store],
        # The inventory may define the store's variables for that host only.
        cluster_id=str(task.setting("dsm_cluster_id", store)),
        store_path=task.setting("dsm_store_path", store),
        store_key=task.setting("dsm_store_key_file", store),
        store_python=task.setting("dsm_store_python", store),
        known_hosts=task.setting("dsm_store_known_hosts", store),
        sources=merge_sources(call.sources, recovery_sources, former_sources, store, task.site.is_outdated),
        report_directory=task.setting("dsm_report_directory"),
    )
    return JobResult(as_plain(settings))


def load_role_settings(result: Result) -> RoleSettings:
    """Return the registered result of the job as a typed value."""
    return RoleSettings(**{one.name: result[one.name] for one in dataclasses.fields(RoleSettings)})


def _read_caller_options(task: JobTask, caller: str) -> dict[str, t.Any]:
    """Return the options that are set, without their role's name. Those of ``carry_out`` itself take precedence."""
    owners = [*(["dr_restore"] if caller in _RESTORING else []), *filter(None, [caller]), "carry_out"]
    suffixes = {"production_endpoints": "production", **{one.name: one.name for one in dataclasses.fields(RoleOptions)}}
    # An AWX workflow allows more time after a manual redirection.
    options = {"__dsm_default_timeout": "timeout"}
    options.update({f"{owner}_{suffix}": option for owner in owners for suffix, option in suffixes.items()})
    given: dict[str, t.Any] = {}
    for name, value in task.read_plain_variables(options).items():
        option = options[name]
        is_blank = value is None or value == "" or (option == "production" and not value)
        if not is_blank:
            given[option] = _convert_option(name, option, value)
    return given


def _convert_option(name: str, option: str, value: t.Any) -> t.Any:
    if option in ("port", "minimum_size"):
        return typed_values.parse_typed_value(name, "int", value)
    if option == "isolate_become":
        return typed_values.parse_typed_value(name, "bool", value)
    return value


def _read_login() -> str:
    """Return the login that runs Ansible. An account without a name has its user ID."""
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return str(os.getuid())
