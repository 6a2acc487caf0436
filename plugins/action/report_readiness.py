# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Assesses readiness on the controller, from the records that the module ``report_readiness`` returns."""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..module_utils._base.errors import DsmError
from ..module_utils._base.module import ModuleContext
from ..modules import plan
from ..plugin_utils._action import planner_observations
from ..plugin_utils._action.module_action import ModuleAction
from ..plugin_utils._assessment import readiness_run
from ..plugin_utils._assessment.readiness_input import ReadinessInput
from ..plugin_utils._common.unreadable_variables import SECRETS
from ..plugin_utils._settings.setting_lookup import Settings

#: Task variable: the run has observed the site, and these are its DR nodes. Otherwise, only the options count.
_DR_NODES = "__dsm_assessed_dr_nodes"
_RESTORE_STEPS = "dsm_restore_steps"


class ActionModule(ModuleAction):
    _supports_async = False

    def _call(self, **_unused: t.Any) -> dict[str, t.Any]:
        of_run = self._observe_site() if _DR_NODES in self._vars else ReadinessInput()
        return readiness_run.report_on_store(self._task.args, of_run, super()._call, write=not self._task.check_mode)

    def _observe_site(self) -> ReadinessInput:
        """Return the inventory's settings, and the site as a status plan sees it."""
        settings = Settings(self._vars, self._templar.template)
        of_nodes = [settings.read_for_host(host, (_RESTORE_STEPS, SECRETS)) for host in self._variable(_DR_NODES)]
        known = ReadinessInput(
            restores_secrets=any("{secrets}" in str(given.get(_RESTORE_STEPS)) for given in of_nodes),
            has_secrets_in_vault=any(str(given.get(SECRETS) or "").strip() for given in of_nodes),
        )
        params = dict(ArgumentSpecValidator(plan.ARGUMENT_SPEC).validate({"goal": "status"}).validated_parameters)
        try:
            seen = planner_observations.collect_planner_input(
                ModuleContext(params, self._task.check_mode),
                self._vars,
                settings,
                window=planner_observations.choose_observation_window(params, self._vars),
                places=self._variable("__dsm_backup_places") or {},
                typed=self._task.get_variable_manager().extra_vars,
            )
        except DsmError:
            # The plans for the DR nodes have failed in the same way, so the report is not "ready".
            return known
        planner_observations.expect_new_store(seen, "status", self._vars)
        return readiness_run.add_observed_site(known, seen) if seen.hosts else known
