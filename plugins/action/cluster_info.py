# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The entry point through which meta/runtime.yml finds the shared action.

``ansible-test sanity`` only accepts an action that is named after a module. The code is in ``module_action.py``.
"""

from __future__ import annotations

from ..plugin_utils._action.module_action import ModuleAction


class ActionModule(ModuleAction):
    """Runs any module that has a row in ``module_table.py``."""
