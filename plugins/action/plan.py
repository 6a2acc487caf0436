# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``plan`` module on the controller, using the hosts' reports from this run."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..module_utils._base.errors import DsmError
from ..plugin_utils._action import call_registry, plan_call
from ..plugin_utils._plan.goal_traits import GOAL_TRAITS


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        known = task_vars or {}
        is_followed = self._is_followed_by_role(known)
        try:
            params = plan_call.validate_options(self._task.args)
            extra_vars = self._task.get_variable_manager().extra_vars
            planned = plan_call.make_plan(params, known, self._templar.template, self._task.check_mode, extra_vars)
            if is_followed:
                plan_call.permit_next_step(known["inventory_hostname"], params, planned["next"])
            result.update(planned)
            plan_call.announce_next_step(planned)
        except DsmError as error:
            result.update(error.as_result(), failed=True, changed=False)
            if is_followed:
                call_registry.withdraw_permission(known["inventory_hostname"])
        return result

    def _is_followed_by_role(self, task_vars: t.Mapping[str, t.Any]) -> bool:
        """Return whether a role carries out this plan, instead of only reporting it."""
        traits = GOAL_TRAITS.get(self._task.args.get("goal"))
        if traits is None or not traits.is_carried_out:
            return False
        return call_registry.is_role_task(self._task, task_vars)
