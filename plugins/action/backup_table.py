# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the backup table on the controller, from the records that the module ``backup_table`` returns."""

from __future__ import annotations

from ..plugin_utils._action.module_action import ModuleAction
from ..plugin_utils._action.table_call import TableCall


class ActionModule(ModuleAction):
    _supports_async = False
    CALL = TableCall
