# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Action plugin that prints the message passed to the ``show`` module."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..modules import show
from ..plugin_utils._action import call_notes
from ..plugin_utils._common.entry_wording import format_fields
from ..plugin_utils._common.summary_fields import SummaryFields, list_entries
from ..plugin_utils._output import stdout_owner
from ..plugin_utils._output.task_results import TaskMessage

#: A task variable: callback steps omits the details, because the summary or its next command provides them.
DETAILS_ARE_EXTRA = "__dsm_details_are_extra"


def build_message_result(options: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the text to print, and the fields for the summary."""
    fields = SummaryFields.from_result(options.get("fields") or {}).extended(SummaryFields.from_result(options))
    details = list_entries(options.get("details"))
    return {
        "msg": "\n".join([*format_fields(fields, has_labels=False), *details]),
        "fields": fields.as_result(),
        "details": list(details),
        "is_lasting": bool(options.get("is_lasting")),
    }


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _VALID_ARGS = frozenset(show.ARGUMENT_SPEC)
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        shown = build_message_result(self._task.args)
        call_notes.note_messages(self._task, task_vars or {}, [TaskMessage.from_result(shown)])
        # That callback prints the result itself.
        if shown["msg"] and not self._task.no_log and not stdout_owner.is_steps_callback_active():
            lines = [*format_fields(SummaryFields.from_result(shown["fields"])), *shown["details"]]
            stdout_owner.print_message("\n".join(lines))
        if (task_vars or {}).get(DETAILS_ARE_EXTRA):
            result["details_are_extra"] = True
        return {**result, "changed": False, **shown}
