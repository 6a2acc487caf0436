# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``goal_check`` module, which fails if a role has ended before it reached its goal."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..module_utils._base.output.playbook_commands import build_rerun
from ..module_utils._base.problems import Fix, Problem, Way
from ..modules import goal_check
from ..plugin_utils._action import call_notes, call_registry
from ..plugin_utils._common.reason_wording import build_refusal_result


def explain_early_end(host: str, work: str) -> Problem:
    message = f"the run on {host} ended early and without an error. Its next step would have been: {work}"
    ways: Fix = [
        "remove meta: end_host and similar tasks from your task files, and from the files and roles that they include",
        Way("then rerun the playbook, which will continue or clean up", build_rerun()),
    ]
    return Problem("GOAL_NOT_REACHED", message, ways, subject=host)


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset(goal_check.ARGUMENT_SPEC)
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = {**super().run(tmp, task_vars), "changed": False}
        own_host = (task_vars or {})["inventory_hostname"]
        if "remaining" in self._task.args:
            call_registry.write_remaining_work(own_host, self._task.args["remaining"])
            return result
        reasons = []
        for host in self._task.args.get("hosts", [own_host]):
            if work := call_registry.read_remaining_work(host):
                reasons.append(explain_early_end(host, work).as_dict())
                call_registry.withdraw_permission(host)
        if not reasons:
            return result
        failure = build_refusal_result(reasons, is_refusal=False)
        call_notes.note_failure(self._task, task_vars or {}, failure)
        return {**result, "failed": True, **failure}
