# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Looks for the programs that isolate nodes and redirect clients, on the host that runs them."""

from __future__ import annotations

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory.checks import command_checks
from ..._inventory.checks.setup_findings import ControllerFindings
from ..._settings import run_state
from .setup_variables import SetupVariables


def survey_programs(task: JobTask) -> JobResult:
    programs = command_checks.list_needed_programs(SetupVariables(task, task.host).given, "controller")
    survey = task.query("host_survey", {"programs": programs}) if programs else {}
    run_state.write_record(ControllerFindings(survey.get("programs", {})))
    return JobResult()
