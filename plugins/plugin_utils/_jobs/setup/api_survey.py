# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Resolves the service name and tests the API key on ``dsm_api_host``, for ``check_setup``."""

from __future__ import annotations

import typing as t

from ....module_utils._base.settings.appliance import read_api_port
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.checks.setup_findings import ApiFindings, HostFindings
from ..._plan.observe.host_reports import Result
from ..._settings import controller_files, run_state
from .setup_variables import SetupVariables


def survey_api(task: JobTask) -> JobResult:
    known = SetupVariables(task, task.host)
    run_state.write_record(ApiFindings(_resolve_service(task, known), _test_api_key(task, known)))
    return JobResult()


def _resolve_service(task: JobTask, known: SetupVariables) -> t.Sequence[Result]:
    """Return the service's endpoints. A controller behind a jump host may be unable to resolve its name."""
    name = known.given.get("dsm_service_name")
    if not name or task.target == "localhost":
        return []
    port = read_api_port(known.given.get("dsm_appliance") or {}, of_service=True)
    arguments = {"service_name": name, "service_port": port, "timeout": 3}
    return task.query("health_info", arguments, CallOptions(skips_if_silent=True)).get("endpoints") or []


def _test_api_key(task: JobTask, known: SetupVariables) -> Result:
    """Return the result of writing the canary in check mode, on the first member that has responded."""
    reports = (run_state.read_record(HostFindings, host).cluster for host in task.play_hosts)
    member = next((report for report in reports if report.get("membership") == "member"), None)
    if not member or not known.given.get("dsm_api_key"):
        return {}
    endpoint = omit_unset(
        address=next(iter(member["host"]["addresses"]), ""),
        host=known.given.get("dsm_service_name"),
        port=read_api_port(known.given.get("dsm_appliance") or {}),
    )
    arguments = omit_unset(
        endpoint=endpoint,
        ca_path=controller_files.find_controller_file(known.given.get("dsm_api_ca"), task.inventory_sources),
        api_key=known.given["dsm_api_key"],
        name=known.given.get("dsm_canary_name"),
        state="written",
    )
    return task.query("canary", arguments, CallOptions(is_preview=True, prefers_controller=True))
