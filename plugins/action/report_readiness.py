# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Assesses readiness on the controller, from the records that the module ``report_readiness`` returns."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..module_utils._base.errors import DsmError
from ..module_utils._base.module import ModuleContext
from ..module_utils._base.problems import Problem
from ..module_utils._base.settings import variables
from ..modules import plan
from ..plugin_utils._action import planner_observations
from ..plugin_utils._action.module_action import ModuleAction
from ..plugin_utils._action.module_call import ModuleCall
from ..plugin_utils._assessment import readiness_run
from ..plugin_utils._assessment.readiness_input import ReadinessInput
from ..plugin_utils._common.unreadable_variables import SECRETS
from ..plugin_utils._inventory.discovery import GROUPS
from ..plugin_utils._inventory.inventory_problems import list_inventory_refusals
from ..plugin_utils._inventory.site_inventory import SiteInventory
from ..plugin_utils._settings.setting_lookup import Settings

#: Task variable: the run has observed the site, and these are its DR nodes. Otherwise, only the options count.
_DR_NODES = "__dsm_assessed_dr_nodes"
_RESTORE_STEPS = "dsm_restore_steps"


class ReadinessCall(ModuleCall):
    def _call(self, **_unused: t.Any) -> dict[str, t.Any]:
        of_run = self._observe_site() if _DR_NODES in self._task.variables else ReadinessInput()
        return readiness_run.report_on_store(self._arguments, of_run, super()._call, write=not self._is_preview)

    def _observe_site(self) -> ReadinessInput:
        """Return the inventory's settings, and the site as a status plan sees it."""
        settings = self._task.settings
        of_nodes = [
            settings.read_for_host(host, (_RESTORE_STEPS, SECRETS)) for host in self._task.read_variable(_DR_NODES)
        ]
        known = ReadinessInput(
            restores_secrets=any("{secrets}" in str(given.get(_RESTORE_STEPS)) for given in of_nodes),
            has_secrets_in_vault=any(str(given.get(SECRETS) or "").strip() for given in of_nodes),
        )
        params = dict(ArgumentSpecValidator(plan.ARGUMENT_SPEC).validate({"goal": "status"}).validated_parameters)
        try:
            seen = planner_observations.collect_planner_input(
                ModuleContext(params, self._is_preview),
                self._task.variables,
                settings,
                window=planner_observations.choose_observation_window(params, self._task.variables),
                places={},
                extra_vars=self._task.definition.get_variable_manager().extra_vars,
            )
        except DsmError:
            # The plans for the DR nodes have failed in the same way, so the report is not "ready".
            return known
        planner_observations.expect_new_store(seen, "status", self._task.variables)
        if not seen.hosts:
            return known
        known = readiness_run.add_observed_site(known, seen)
        # Without a quorum, the site is at risk anyway, and a variable may wait for a service that is also lost.
        return replace(known, setup_refusals=self._check_inventory(settings)) if known.members else known

    def _check_inventory(self, settings: Settings) -> list[Problem]:
        names = {group: str(settings.value_of_play(f"{group}_group")) for group in GROUPS}
        of_play = [name for name in variables.BY_NAME if name in self._task.variables]
        # The run has already refused mistyped -e options, so the remaining unknown ones are the operator's own.
        own_options = self._task.definition.get_variable_manager().extra_vars.keys() - variables.BY_NAME.keys()
        hostvars, groups = self._task.variables["hostvars"], self._task.variables["groups"]
        site = SiteInventory(hostvars, groups, names, of_play, ignored=own_options)
        return list_inventory_refusals(site, self._task.variables.get("ansible_inventory_sources") or ())


class ActionModule(ModuleAction):
    _supports_async = False
    CALL = ReadinessCall
