# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders a report on the controller. The module ``report_page`` only reads and writes files on its host."""

from __future__ import annotations

import typing as t

from ..plugin_utils._action import call_notes
from ..plugin_utils._action.module_action import ModuleAction
from ..plugin_utils._action.module_call import ModuleCall
from ..plugin_utils._report.page import write_report_page


class PageCall(ModuleCall):
    def _call(self, **_unused: t.Any) -> dict[str, t.Any]:
        result = write_report_page(self._arguments, read=self._read_report, write=super()._call)
        if "page" in result and not result.get("failed") and not self._is_preview:
            place = "" if self._task.target == "localhost" else f" on {self._task.target}"
            call_notes.note_page(self._task.variables, f"{result['page']}{place}")
        return result

    def _read_report(self, **more: t.Any) -> dict[str, t.Any]:
        """Run the module and wait for it, even if the task is asynchronous."""
        arguments = {**self._arguments, **more}
        return self._task.execute_module("kmsops.fortanix_dsm.report_page", arguments, self._is_preview)


class ActionModule(ModuleAction):
    CALL = PageCall
