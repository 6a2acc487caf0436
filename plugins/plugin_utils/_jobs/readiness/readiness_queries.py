# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Queries one host for the readiness check: a member, the store, a quorum watcher or a second store."""

from __future__ import annotations

from ..._action import call_registry, ssh_arguments
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._action.table_call import TableCall
from ..._common.host_access import quote_program_failure
from ..._plan.observe.host_reports import Result
from ..._settings import value_origins
from ..observation.store_state import WATCHER_CONFIG, survey_store_host
from .readiness_hosts import ReadinessHosts

#: The time that a member gets to describe its cluster, and that a member or a watcher gets to accept a login
_MEMBER_SECONDS, _LOGIN_SECONDS = 60, 5


def query_for_readiness(task: JobTask) -> JobResult:
    host = task.target
    hosts = ReadinessHosts.from_options(task.read_variable, task.settings)
    is_a_store = host in (hosts.store, *hosts.list_second_stores(has_quorum=True))
    has_chosen_timeout = "ansible_ssh_timeout" in value_origins.list_extra_var_names(task.hostvars)
    if not is_a_store and not has_chosen_timeout:
        ssh_arguments.limit_login_time(task.connection, _LOGIN_SECONDS)
    if host in hosts.members:
        _query_member(task)

    # The watchers and the other stores count only while production has a quorum, so an outage does not wait for them.
    has_quorum = bool(hosts.summarise_members()["cluster"])
    is_watcher = has_quorum and host in hosts.watchers
    survey: Result = {}
    if host == hosts.store:
        survey = survey_store_host(task)
    elif is_watcher:
        survey = task.query("host_survey", {"watcher_config": WATCHER_CONFIG})
    python_errors = survey.get("python_failure")
    return JobResult(
        {
            "host": host,
            "watcher": _describe_watcher(survey) if is_watcher else {},
            "python_failure": quote_program_failure({"stderr": python_errors}) if python_errors else "",
            "table": _read_second_store(task) if host in hosts.list_second_stores(has_quorum) else {},
        }
    )


def _describe_watcher(survey: Result) -> Result:
    """Return the fields of an ``InstalledWatcher``, or nothing if the host has no watcher."""
    return {"nodes": survey["watched"], "undelivered": survey["undelivered"]} if survey.get("watched") else {}


def _query_member(task: JobTask) -> None:
    host = task.target
    of_node = omit_unset(
        config_path=task.setting("dsm_config_path", host), version_argv=task.setting("dsm_version_argv", host)
    )
    max_age = call_registry.read_call(task.host).reuse_seconds
    options = CallOptions(node_options={}, skips_if_silent=True, reuse_seconds=max_age)
    task.query("cluster_info", {"timeout": _MEMBER_SECONDS, **of_node}, options)


def _read_second_store(task: JobTask) -> Result:
    """Return the store's newest backups, and any large expiry that is on hold there."""
    arguments = {"store": task.setting("dsm_store_path", task.target), "keep": 1}
    table = task.run_call(TableCall(task, "backup_table", arguments, CallOptions(skips_if_silent=True)))
    return {"newest": table.get("newest", {}), "failure": table.get("msg", ""), "holds": table.get("holds", {})}
