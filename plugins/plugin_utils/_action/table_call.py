# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Builds the backup table on the controller, from the records that the module ``backup_table`` returns."""

from __future__ import annotations

import typing as t

from .._report.backup_table import build_backup_table
from .module_call import Data, ModuleCall


class TableCall(ModuleCall):
    def _call(self, **_unused: t.Any) -> Data:
        return build_backup_table(self._arguments, read_store=super()._call)
