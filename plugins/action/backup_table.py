# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the backup table on the controller, from the records that the module ``backup_table`` returns."""

from __future__ import annotations

import typing as t

from ..plugin_utils._action.module_action import ModuleAction
from ..plugin_utils._action.module_call import ModuleCall
from ..plugin_utils._report.backup_table import build_backup_table


class TableCall(ModuleCall):
    def _call(self, **_unused: t.Any) -> dict[str, t.Any]:
        return build_backup_table(self._arguments, read_store=super()._call)


class ActionModule(ModuleAction):
    _supports_async = False
    CALL = TableCall
