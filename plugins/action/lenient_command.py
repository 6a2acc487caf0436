# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This action is PRIVATE to the collection. It can change at any time.

"""Runs ``ansible.builtin.command`` for a program whose output may not be UTF-8.

Otherwise, Ansible would reject the whole result, including the exit code, after the program has already run.
"""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action.command import ActionModule as CommandAction

from ..module_utils._base.filesystem import text_encoding
from ..plugin_utils._action import call_registry, ssh_arguments
from ..plugin_utils._action.stopwatch import Stopwatch


class ActionModule(CommandAction):
    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        known = task_vars or {}
        if denial := call_registry.check_permission(self._task, known, "lenient_command", self._task.args):
            return call_registry.build_denial_result(denial)
        if not self._task.args.pop("is_change", False):
            return self._run_command(tmp, known)
        # No plan can observe the effect of a site's command, so the role must not continue after its failure.
        try:
            result = self._run_command(tmp, known)
        except AnsibleError:
            call_registry.withdraw_permission(known["inventory_hostname"])
            raise
        Stopwatch().note_site_command(result)
        if result.get("failed") or result.get("rc"):
            call_registry.withdraw_permission(known["inventory_hostname"])
        return result

    def _run_command(self, tmp: t.Any, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        ssh_arguments.add_ssh_arguments(self._connection, ssh_arguments.KEEP_ALIVE)
        ssh_arguments.allow_time_for_jump_host(self._connection)
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        return {**result, "inherits_no_log": True} if self._inherits_no_log() else result

    def _inherits_no_log(self) -> bool:
        """Return whether an enclosing play or block sets ``no_log``, which also hides the command's output.

        The task's own ``no_log`` protects only its arguments.
        """
        settings = [self._task.get_play().no_log]
        around = self._task._parent
        while around is not None:
            settings.append(around.no_log)
            around = around._parent
        return any(boolean(self._templar.template(setting), strict=False) for setting in settings if setting)

    def _low_level_execute_command(self, *arguments: t.Any, **options: t.Any) -> dict[str, t.Any]:
        response = super()._low_level_execute_command(*arguments, **options)
        return {**response, "stdout": text_encoding.decode_stray_bytes_in_json(response["stdout"])}
