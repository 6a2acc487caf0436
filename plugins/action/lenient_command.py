# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This action is PRIVATE to the collection. It can change at any time.

"""Runs ``ansible.builtin.command`` for a program whose output may not be UTF-8.

Ansible refuses the whole result of such a program, with its exit code, after it has done its work.
"""

from __future__ import annotations

import typing as t

from ansible.plugins.action.command import ActionModule as CommandAction

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.filesystem import text_encoding


class ActionModule(CommandAction):
    def _low_level_execute_command(self, *arguments: t.Any, **options: t.Any) -> dict[str, t.Any]:
        response = super()._low_level_execute_command(*arguments, **options)
        return {**response, "stdout": text_encoding.decode_stray_bytes_in_json(response["stdout"])}
