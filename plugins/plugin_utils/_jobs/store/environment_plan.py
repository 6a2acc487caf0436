# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Collects the arguments with which the tasks build a store's Python environment, and explains a failure."""

from __future__ import annotations

import posixpath
import shlex
from dataclasses import dataclass, field
from datetime import datetime, timezone

from ....module_utils._base.problems import Problems
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.host_access import quote_program_failure
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from .store_inspection import StoreInspection
from .store_settings import StoreSettings


@dataclass(frozen=True)
class EnvironmentOptions:
    is_partial: bool = False
    store: str = ""


@dataclass(frozen=True)
class FailureOptions:
    failure: Result = field(default_factory=dict)
    download_command: str = ""


def plan_environment(task: JobTask, options: EnvironmentOptions) -> JobResult:
    """An environment cannot be moved, so each has its own directory. The configured path links to the latest one."""
    store = StoreSettings(task, options.is_partial, options.store)
    lists = store.list_requirements(run_state.read_record(StoreInspection, task.host).look)
    link = posixpath.normpath(store.venv)
    wheels = f"{store.venv}.wheels"
    offline = f"--no-index --find-links={wheels}" if store.wheelhouse else ""
    paths = " -r ".join(shlex.quote(store.locate_role_file(name)) for name in lists)
    return JobResult(
        {
            "link": link,
            "directory": f"{link}.built-{datetime.now(timezone.utc):%Y%m%dT%H%M%S.%f}",
            "wheelhouse": store.wheelhouse,
            "wheels": wheels,
            "lists": lists,
            "pip_arguments": f"--require-hashes --only-binary=:all: {offline}",
            "probe": store.build_probe(),
            "download_command": f"pip download --require-hashes --only-binary :all: -d wheels -r {paths}",
        }
    )


def explain_environment_failure(task: JobTask, options: FailureOptions) -> JobResult:
    reasons = Problems.of(
        "NO_PARAMIKO",
        f"the store could not build its Python environment: {quote_program_failure(options.failure)}",
        f"install the venv module for {task.read_variable('backup_store_system_python')} on the store, and give the "
        "store access to a package index. Alternatively, set dsm_store_wheelhouse to a directory on the controller "
        f"that contains wheels for the store's Python version: {options.download_command}",
    )
    return JobResult(refusals=reasons)
