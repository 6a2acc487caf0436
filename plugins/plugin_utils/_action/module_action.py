# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The action plugin of all modules in ``module_table.py``. It turns a task's variables into :class:`CallOptions`."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from .module_call import CallOptions, Data, ModuleCall
from .module_table import MODULES
from .read_back import build_read_back_options
from .running_task import RunningTask

REUSE = "__dsm_reuse_seconds"
SKIP_SILENT = "__dsm_skip_if_silent"
WAITS_FOR_SITE = "__dsm_waits_for_site"
PROBES_ISOLATION = "__dsm_probes_isolation"
LISTS_FOR_PLANS = "__dsm_lists_for_plans"
NEW_LOGIN = "__dsm_new_login"
TAKES_READ_BACK = "__dsm_takes_read_back"
#: It is true, or has the values that the role has for some of the node options. As arguments of the task, these could
#: not be told from the ``module_defaults`` of the play.
NODE_OPTIONS = "__dsm_node_options"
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

    def _resolve_module(self) -> str:
        """Return the module's name, following any redirect in ``meta/runtime.yml``."""
        name = str(self._task.action).rpartition(".")[2]
        if name in MODULES:
            return name
        loader = self._shared_loader_obj.module_loader
        found = loader.find_plugin_with_context(self._task.action, collection_list=self._task.collections)
        return str(found.resolved_fqcn).rpartition(".")[2]


def _read_call_options(task: RunningTask) -> CallOptions:
    node_options = task.read_variable(NODE_OPTIONS)
    return CallOptions(
        node_options={} if node_options is True else node_options or None,
        reuse_seconds=float(task.read_variable(REUSE) or 0),
        skips_if_silent=bool(task.read_variable(SKIP_SILENT)),
        waits_for_site=bool(task.read_variable(WAITS_FOR_SITE)),
        probes_isolation=bool(task.read_variable(PROBES_ISOLATION)),
        lists_for_plans=bool(task.read_variable(LISTS_FOR_PLANS)),
        new_login=bool(task.read_variable(NEW_LOGIN)),
        takes_read_back=bool(task.read_variable(TAKES_READ_BACK)),
        read_back=build_read_back_options(task.settings, task.target) if task.read_variable(READS_BACK) else {},
    )
