# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Checks the quorum watcher's settings, and collects its files and its configuration."""

from __future__ import annotations

import math
import os
import typing as t
from dataclasses import dataclass

from ....module_utils._api import watch_rules
from ....module_utils._base.names import parse_item_list
from ....module_utils._base.problems import Problem, Problems
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings.duration_settings import check_durations

#: The files in ``module_utils`` that ``_api/watch.py`` imports. It needs only the standard library besides them.
FILES = (
    "_api/client.py",
    "_api/health.py",
    "_api/watch.py",
    "_api/watch_rules.py",
    "_base/errors.py",
    "_base/filesystem/atomic_write.py",
    "_base/filesystem/text_encoding.py",
    "_base/severity.py",
    "_base/manual_steps.py",
    "_base/names.py",
    "_base/output/playbook_commands.py",
    "_base/parsers/certificate.py",
    "_base/parsers/pem.py",
    "_base/problems.py",
    "_base/process/site_commands.py",
    "_base/reasons.py",
)
_DURATIONS = ("quorum_watch_heartbeat", "quorum_watch_interval", "quorum_watch_timeout")
_SEPARATORS = " ,\n"


@dataclass(frozen=True)
class WatcherOptions:
    endpoints: t.Sequence[Result] = ()
    replaced: t.Sequence[Result] = ()
    directory: str = ""


def plan_watcher(task: JobTask, options: WatcherOptions) -> JobResult:
    """The configuration lacks the notification command, which may contain a token."""
    if task.setting("dsm_watch_state") != "present":
        return JobResult({"is_wanted": False})
    if not options.endpoints:
        remedy = "add the cluster members to the group dsm_nodes and set dsm_address for each"
        return JobResult(refusals=Problems.of("GROUP_EMPTY", "there are no nodes to watch", remedy))
    authority = task.api_ca
    metrics = task.setting("dsm_watch_metrics") or ""
    references = parse_item_list(task.setting("dsm_watch_references"), _SEPARATORS)
    notify_on = parse_item_list(task.setting("dsm_watch_notify_on"), _SEPARATORS)
    reasons = [
        *watch_rules.check_reference_hosts(references),
        *watch_rules.check_metrics_path("dsm_watch_metrics", metrics),
        *watch_rules.check_report_kinds(notify_on),
        *watch_rules.check_failover_launch(task.setting("dsm_watch_notify_argv") or (), notify_on),
        *_check_authority(authority),
        *check_durations({name: task.read_variable(name) for name in _DURATIONS}),
    ]
    if reasons:
        return JobResult(refusals=reasons)
    config = {
        "endpoints": list(options.endpoints),
        "replaced": list(options.replaced),
        "host": task.setting("dsm_service_name"),
        "ca_path": f"{options.directory}/ca.pem" if authority else "",
        "references": references,
        "notify_on": notify_on,
        "heartbeat": math.ceil(task.seconds("quorum_watch_heartbeat")),
        "timeout": math.ceil(task.seconds("quorum_watch_timeout")),
        "metrics": metrics,
        "memory": "/var/lib/kmsops-quorum-watch/memory.json",
    }
    return JobResult({"is_wanted": True, "files": list(FILES), "authority": authority, "config": config})


def _check_authority(path: str) -> list[Problem]:
    if not path or os.path.isfile(path):
        return []
    remedy = "correct dsm_api_ca, or omit it to use the system CAs"
    return Problems.of("CA_MISSING", f"{path} does not exist on the controller", remedy)
