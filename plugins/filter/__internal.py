# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The filters for the playbooks of this collection. ansible-doc lists no file that begins with two underscores."""

from __future__ import annotations

import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.filter.dsm import FILTERS, FOR_USERS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.host_text import mark_results_unsafe


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {name: mark_results_unsafe(function) for name, function in FILTERS.items() if name not in FOR_USERS}
