# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the settings that a step needs, when that step is the next one."""

from __future__ import annotations

import typing as t

from ....module_utils._base.settings.variables import find_variable_default
from ..._action.job_task import JobTask
from ..._plan.execution.step_settings import Duration
from ..._plan.observe.host_reports import Result
from ..._redirect import isolation_endpoints, task_files
from ..._settings import host_variables, scenarios


class TaskSettingSource:
    """The settings as the task of a job sees them."""

    def __init__(self, task: JobTask, store: str) -> None:
        self._task = task
        self._store = store

    def read(self, name: str, host: str | None = None) -> t.Any:
        # This refuses an unreadable value, which must not fall back to the default.
        self._task.settings.read_for_module(host or self._task.host, name)
        return host_variables.evaluate_value(self._task.setting(name, host))

    def read_or_default(self, name: str) -> t.Any:
        """Return a setting, or its default if it is invalid. Use this only if the default is harmless."""
        is_wrong = bool(self._task.settings.check_values(self._task.host, [name]))
        return find_variable_default(name) if is_wrong else self.read(name)

    def read_scenario(self) -> str:
        """Return the scenario, or "" if it is unknown, so that the refusal of such a run can be recorded."""
        given = self.read_or_default("dsm_scenario")
        return "" if scenarios.check_scenario(given) else scenarios.parse_scenario(given)

    def read_rpo_target(self) -> Duration:
        derived = "inventory_hostname | kmsops.fortanix_dsm._derive_rpo_target"
        return t.cast("Duration", self._task.setting("dsm_target_data_loss") or self._task.evaluate_lazily(derived))

    def find_task_file(self, name: str) -> str:
        return task_files.find_task_file(name, self._task.inventory_sources)

    def find_isolation_file(self, host: str) -> str:
        return task_files.find_isolation_file(self.read("dsm_isolation", host), self._task.inventory_sources)

    def list_blocked_endpoints(self, production: t.Sequence[Result]) -> list[Result]:
        task = self._task
        return [
            *isolation_endpoints.list_endpoints_to_block(
                task.hostvars, production, task.site.delivery_hosts, self._store
            )
        ]
