# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``role_check`` module, which is the first task of a role and permits it to make changes."""

from __future__ import annotations

import dataclasses
import secrets
import typing as t

from ansible.plugins.action import ActionBase

from ..filter import dsm
from ..module_utils._base.problems import Problem
from ..module_utils._base.reasons import parse_accepted_codes
from ..modules import role_check
from ..plugin_utils._action import ansible_internals, call_notes, call_registry, role_arguments
from ..plugin_utils._action.permissions import RoleCall
from ..plugin_utils._common import reason_wording
from ..plugin_utils._inventory.checks import role_calls
from ..plugin_utils._output import stdout_owner
from ..plugin_utils._output.task_results import TaskMessage
from ..plugin_utils._settings.role_needs import can_do_harm
from ..plugin_utils._settings.setting_lookup import Settings
from . import show

#: Ansible loads an action plugin in its main process, and each later task inherits what the plugin has imported.
#: Without this import, every task of a role would compile the filters again, which takes up to a second.
INHERITED_FILTERS = dsm.FILTERS
REUSE_SECONDS = 60


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset(role_check.ARGUMENT_SPEC)
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = {**super().run(tmp, task_vars), "changed": False}
        known = task_vars or {}
        host = known["inventory_hostname"]
        role = self._task.args["role"]
        is_nested = role_calls.is_nested_call(known, role)
        previous = call_registry.read_call(host)
        if is_nested:
            call = previous
        else:
            call = self._describe_call(role, previous, role_calls.has_own_playbook(known))
            # The call permits nothing until all checks have passed, even if one of them raises an error.
            call_registry.write_call(host, call)
            call_notes.begin_notes(role, known)
        result.update(is_preview=call.is_preview, reuse_seconds=call.reuse_seconds)

        refusals: list[Problem] = []
        warnings: list[Problem] = []
        if not is_nested:
            needs_internals = can_do_harm(role) and not self._task.args.get("only_warn")
            (refusals if needs_internals else warnings).extend(self._check_internals(known))
            refusals += self._check_caller(role, known)
        if self._task.args.get("validate"):
            refusals += role_arguments.check_option_values(role, known, self._templar.template)
        if refusals:
            settings = Settings(known, self._templar.template)
            accepted = parse_accepted_codes(settings.read_for_play(["dsm_accept"]).get("dsm_accept"))
            refused = reason_wording.build_refusal_result([reason.as_dict() for reason in refusals], accepted)
            call_notes.note_failure(self._task, known, refused)
            return {**result, "failed": True, **refused}
        if not is_nested:
            call_registry.write_call(host, dataclasses.replace(call, is_withdrawn=False))
        shown = _show_warnings(warnings)
        call_notes.note_messages(self._task, known, [TaskMessage.from_result(shown)] if shown else [])
        return {**result, **shown}

    def _describe_call(self, role: str, previous: RoleCall, has_own_playbook: bool) -> RoleCall:
        play = self._task.get_play()
        serial = self._templar.template(play.serial)
        runs_in_lockstep = str(play.strategy).endswith(("linear", "debug"))
        # The playbook may have dealt with the cause of an earlier call's failure.
        is_later_call = has_own_playbook and bool(previous.role) and can_do_harm(previous.role)
        return RoleCall(
            role,
            identifier=str(self._task._uuid) if runs_in_lockstep else "",
            has_single_batches={str(size) for size in serial} == {"1"},
            run_name=secrets.token_hex(8) if has_own_playbook else "",
            reuse_seconds=0 if is_later_call else REUSE_SECONDS,
            is_preview=bool(self._task.check_mode),
        )

    def _check_internals(self, task_vars: dict[str, t.Any]) -> list[Problem]:
        consequences = []
        if not call_registry.is_role_task(self._task, task_vars):
            consequences.append("recognise the tasks of its roles")
        if role_arguments.read_passed_arguments(self._task) is None:
            consequences.append("validate the arguments of a role")
        return ansible_internals.check_internals(task_vars["hostvars"], consequences)

    def _check_caller(self, role: str, task_vars: dict[str, t.Any]) -> list[Problem]:
        """Return the problems with the keywords and arguments that a user's playbook gives to a role."""
        if not role_calls.has_own_playbook(task_vars):
            return []
        overrides_check = bool(task_vars["ansible_check_mode"]) and not self._task.check_mode
        reasons = role_calls.check_keywords(role, overrides_check, is_delegated=bool(self._task.delegate_to))
        if passed := role_arguments.read_passed_arguments(self._task):
            entry_point = self._task.args.get("entry_point", "main")
            reasons += role_arguments.check_role_arguments(role, entry_point, passed, task_vars, self._templar.template)
        return reasons


def _show_warnings(warnings: list[Problem]) -> dict[str, t.Any]:
    """Print the warnings, and return them for the summary."""
    if not warnings:
        return {}
    shown = show.build_message_result({"warning": [warning.as_dict() for warning in warnings]})
    # That callback prints the result itself.
    if not stdout_owner.is_steps_callback_active():
        stdout_owner.print_message(shown["msg"])
    return shown
