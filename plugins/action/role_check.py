# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``role_check`` module, which is the first task of a role."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..filter import dsm
from ..module_utils._base.reasons import parse_accepted_codes
from ..modules import role_check
from ..plugin_utils._common import reason_wording
from ..plugin_utils._inventory.checks import role_calls
from ..plugin_utils._output import stdout_owner
from ..plugin_utils._settings import removed_options
from ..plugin_utils._settings.role_needs import ROLE_NEEDS
from ..plugin_utils._settings.setting_lookup import Settings
from . import show

#: Ansible loads an action plugin in its main process, and each later task inherits what the plugin has imported.
#: Without this import, every task of a role would compile the filters again, which takes up to a second.
INHERITED_FILTERS = dsm.FILTERS


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset(role_check.ARGUMENT_SPEC)
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = {**super().run(tmp, task_vars), "changed": False}
        known = task_vars or {}
        settings = Settings(known, self._templar.template)
        accepted = parse_accepted_codes(settings.read_for_play(["dsm_accept"]).get("dsm_accept"))
        role = self._task.args["role"]
        is_nested = role_calls.is_nested_call(known, role)
        only_warns = is_nested or bool(self._task.args.get("only_warn"))
        findings = removed_options.check_role_options(role, known, only_warns, accepted)
        if role in ROLE_NEEDS and not is_nested and not self._task.run_once:
            serial = self._templar.template(self._task.get_play().serial)
            findings.refusals.extend(role_calls.check_batch_size(role, known["ansible_play_hosts_all"], serial))

        if findings.refusals:
            reasons = [reason.as_dict() for reason in findings.refusals]
            return {**result, "failed": True, **reason_wording.build_refusal_result(reasons, accepted)}
        if not findings.warnings:
            return result
        shown = show.build_message_result({"warning": [warning.as_dict() for warning in findings.warnings]})
        # That callback prints the result itself.
        if not stdout_owner.is_steps_callback_active():
            stdout_owner.print_message(shown["msg"])
        return {**result, **shown}
