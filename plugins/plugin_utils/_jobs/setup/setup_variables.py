# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads a host's variables for ``check_setup``, which must work even if some of them are unreadable."""

from __future__ import annotations

import typing as t

from ..._action.job_task import JobTask
from ..._inventory import discovery
from ..._settings import host_variables
from ..._settings.setting_lookup import look_up_setting_in


class SetupVariables:
    """A host's groups and readable variables. The report lists the variables that are omitted here."""

    def __init__(self, task: JobTask, host: str) -> None:
        known = task.hostvars[host]
        names = task.site.group_names
        self.given, _broken = host_variables.read_dsm_variables(known)
        #: The default names of the host's groups
        self.groups = [group for group in discovery.GROUPS if names[group] in (known.get("group_names") or ())]

    @property
    def is_node(self) -> bool:
        return any(group in self.groups for group in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes"))

    @property
    def is_store(self) -> bool:
        return "dsm_store" in self.groups

    def setting(self, name: str) -> t.Any:
        """Return a variable, or its default."""
        return look_up_setting_in(self.given, name)
