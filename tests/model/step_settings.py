# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings with which the model's runs build the values of their steps. Every variable has its default."""

from __future__ import annotations

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import find_variable_default
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.step_settings import (
    RoleSettings,
    StepSettings,
)


class Defaults:
    def read(self, name, host=None):
        return find_variable_default(name)

    read_or_default = read

    def find_isolation_file(self, host):
        return ""

    def list_blocked_endpoints(self, production):
        return []


#: The values that only the task files read are empty.
_EMPTY = dict.fromkeys(RoleSettings.__annotations__, "")
SETTINGS = StepSettings(role=RoleSettings(**_EMPTY), source=Defaults(), is_followed=True, checks=(), run_id="run")
