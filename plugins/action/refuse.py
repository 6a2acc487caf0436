# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``refuse`` module: fails the task, and withdraws the role's permission, if reasons are given."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..modules import refuse
from ..plugin_utils._action import call_notes, call_registry
from ..plugin_utils._common.reason_wording import build_refusal_result


def build_result(options: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the refusal as text and as data."""
    return build_refusal_result(
        options.get("reasons") or (),
        options.get("accepted"),
        options.get("notes") or (),
        options.get("after") or (),
        options.get("is_refusal", True),
    )


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset(refuse.ARGUMENT_SPEC)
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        known = task_vars or {}
        refused = build_result(self._task.args)
        if refused["reasons"]:
            call_registry.withdraw_permission_of_task(self._task, known)
            call_notes.note_failure(self._task, known, refused)
        return {**result, "changed": False, "failed": bool(refused["reasons"]), **refused}
