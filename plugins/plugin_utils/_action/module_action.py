# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The action plugin of all modules in ``module_table.py``. It turns a task's variables into :class:`CallOptions`."""

from __future__ import annotations

import contextlib
import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from .._output.stdout_owner import is_collection_file
from .module_call import CallOptions, Data, ModuleCall
from .module_table import MODULES
from .read_back import build_read_back_options
from .running_task import RunningTask

SKIP_SILENT = "__dsm_skip_if_silent"
WAITS_FOR_SITE = "__dsm_waits_for_site"
NEW_LOGIN = "__dsm_new_login"
#: The task is the last of its step that changes the node. Its module then reads the node, as an observation does.
READS_BACK = "__dsm_reads_back"


class ModuleAction(ActionBase):
    """Runs the module of its task."""

    TRANSFERS_FILES = False
    _supports_check_mode = True
    _supports_async = True
    #: A module that does part of its work on the controller has a subclass.
    CALL: type[ModuleCall] = ModuleCall

    def run(self, tmp: t.Any = None, task_vars: Data | None = None) -> Data:
        result: Data = super().run(tmp, task_vars)
        task = RunningTask(self._task, self._connection, task_vars or {}, self._templar.template, self._execute_module)
        return {**result, **self.CALL(task, self._resolve_module(), self._task.args, _read_call_options(task)).run()}

    def cleanup(self, force: bool = False) -> None:
        """Remove the temporary files on the host. Losing a store while signing must not discard the module's result."""
        with contextlib.suppress(AnsibleConnectionFailure):
            super().cleanup(force)

    def _resolve_module(self) -> str:
        """Return the module's name, following any redirect in ``meta/runtime.yml``."""
        name = str(self._task.action).rpartition(".")[2]
        if name in MODULES:
            return name
        loader = self._shared_loader_obj.module_loader
        found = loader.find_plugin_with_context(self._task.action, collection_list=self._task.collections)
        return str(found.resolved_fqcn).rpartition(".")[2]


def _read_call_options(task: RunningTask) -> CallOptions:
    # A user's task, even in a file that one of the roles includes, passes exactly the options that it has.
    is_own_task = is_collection_file(task.definition.get_path())
    return CallOptions(
        node_options={} if is_own_task else None,
        skips_if_silent=bool(task.read_variable(SKIP_SILENT)),
        waits_for_site=bool(task.read_variable(WAITS_FOR_SITE)),
        new_login=bool(task.read_variable(NEW_LOGIN)),
        read_back=build_read_back_options(task.settings, task.target) if task.read_variable(READS_BACK) else {},
    )
