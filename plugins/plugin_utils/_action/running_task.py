# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Gives code outside an action plugin access to the plugin's task, variables and host."""

from __future__ import annotations

import typing as t

from .._settings.setting_lookup import Evaluate, Settings
from . import controller_probe

Data = dict[str, t.Any]

_PYTHON = "ansible_python_interpreter"
_OF_DELEGATES = "ansible_delegated_vars"


class RunningTask:
    """The task that an action plugin is running.

    :param definition: Ansible's task object
    :param execute: the plugin's ``_execute_module``
    """

    def __init__(
        self, definition: t.Any, connection: t.Any, variables: Data, evaluate: Evaluate, execute: t.Callable[..., Data]
    ) -> None:
        self.definition = definition
        self.connection = connection
        self.variables = variables
        self.evaluate = evaluate
        self.settings = Settings(variables, evaluate)
        #: The host of the play, and the host on which modules run
        self.host = str(variables.get("inventory_hostname") or "")
        self.target = str(definition.delegate_to or self.host)
        self.is_preview = bool(definition.check_mode)
        self._execute = execute

    @property
    def identifier(self) -> str:
        """The same on all hosts that run this task."""
        return str(self.definition._uuid)

    @property
    def async_seconds(self) -> int:
        return int(self.definition.async_val or 0)

    @property
    def inventory_sources(self) -> list[str]:
        return [str(source) for source in self.variables.get("ansible_inventory_sources") or ()]

    @property
    def is_on_controller(self) -> bool:
        return self.target == "localhost" and self.connection.transport == "local"

    @property
    def can_work_in_process(self) -> bool:
        """Whether code in this process would behave like a module on the controller."""
        return controller_probe.can_probe_in_thread(self.definition.environment)

    def read_variable(self, name: str) -> t.Any:
        """Return the value of a variable that is not a setting, or None."""
        return self.evaluate(self.variables.get(name))

    def execute_module(
        self, module: str, arguments: Data, is_preview: bool, python: str = "", async_seconds: int = 0
    ) -> Data:
        """Run a module on the target. Ansible takes the check mode from the task, so it is set there for this call."""
        check_mode, self.definition.check_mode = self.definition.check_mode, is_preview
        try:
            variables = self._replace_python(python) if python else self.variables
            return self._execute(
                module_name=module, module_args=arguments, task_vars=variables, wrap_async=async_seconds
            )
        finally:
            self.definition.check_mode = check_mode

    def _replace_python(self, python: str) -> Data:
        """Return the variables with another interpreter. For a delegated task, Ansible reads those of the delegate."""
        of_delegates = {host: {**own, _PYTHON: python} for host, own in self.variables.get(_OF_DELEGATES, {}).items()}
        return {**self.variables, _PYTHON: python, _OF_DELEGATES: of_delegates}
