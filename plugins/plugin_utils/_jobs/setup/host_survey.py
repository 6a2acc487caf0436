# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Surveys one host for ``check_setup``."""

from __future__ import annotations

from dataclasses import replace

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import connection_loader

from ....module_utils._base.settings.appliance import check_appliance_keys
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions, ModuleCall, build_silence_result, diagnose_error
from ..._inventory import connection_variables
from ..._inventory.checks import command_checks, recovery_destination
from ..._inventory.checks.setup_findings import HostFindings, NextPlaybookFindings
from ..._inventory.connection_variables import ConnectionDefaults
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from .setup_variables import SetupVariables

#: Where commands run, by the default name of the group
_RUNS_ON = {"dsm_nodes": "production", "dsm_dr_nodes": "dr"}
_HOST_KEY_FILE = "/etc/ssh/ssh_host_ed25519_key.pub"
#: The return values of ``host_survey`` that are findings
_SURVEYED = ("user_id", "interpreter", "programs", "files", "free_bytes", "host_keys", "openssh", "version")


def survey_host(task: JobTask) -> JobResult:
    """Record the host's findings, and return which other tests it needs."""
    known = SetupVariables(task, task.host)
    run_state.write_record(NextPlaybookFindings(), task.host)
    try:
        found = _read_findings(task, known)
    except AnsibleError as error:
        problem = diagnose_error(error)
        task.note_access(build_silence_result(task.host, problem))
        found = HostFindings(failure={"access": problem.as_dict()})
    run_state.write_record(found, task.host)
    has_responded = found.user_id is not None
    has_chosen_pipelining = connection_variables.is_chosen(connection_variables.PIPELINING, task.hostvars[task.host])
    could_use_pipelining = not has_chosen_pipelining and not read_connection_defaults().uses_pipelining
    tests = {
        "route": "dsm_dr_nodes" in known.groups,
        "pipelining": could_use_pipelining,
        "store": known.is_store,
    }
    return JobResult(
        {
            "tests": [name for name, is_needed in tests.items() if is_needed and has_responded],
            "isolate_host": known.setting("dsm_isolate_host"),
            "api_host": known.setting("dsm_api_host"),
        }
    )


def read_connection_defaults() -> ConnectionDefaults:
    # Loading the plugin defines its options.
    connection_loader.get("ssh", class_only=True)
    pipelining = constants.config.get_config_value("pipelining", plugin_type="connection", plugin_name="ssh")
    return ConnectionDefaults(bool(pipelining), str(constants.INTERPRETER_PYTHON).startswith("auto"))


def _read_findings(task: JobTask, known: SetupVariables) -> HostFindings:
    wanted = HostFindings(
        config_path=known.setting("dsm_config_path") if known.is_node else "",
        authority_path=str(known.given.get("dsm_node_api_ca") or "") if known.is_node else "",
        recovery_directories=recovery_destination.list_directories_on_store(known.given) if known.is_store else [],
    )
    # On the store, only the addresses are needed.
    node_options = _build_node_options(known) if known.is_node or known.is_store else {}
    # Only cluster_info refuses invalid keys.
    has_valid_appliance = not any(reason.is_hard for reason in check_appliance_keys(node_options.get("appliance")))
    options = CallOptions(read_back=node_options if has_valid_appliance else {})
    survey = ModuleCall(task, "host_survey", _build_survey_arguments(task, known, wanted), options).run()
    task.note_access(survey)
    surveyed = {name: survey[name] for name in _SURVEYED if name in survey}
    found = replace(wanted, **surveyed) if surveyed else _read_login(task)
    if found.user_id is None:
        return found
    if node_options:
        found = replace(found, cluster=task.query("cluster_info", node_options, CallOptions(takes_read_back=True)))
    if "dsm_nodes" in known.groups:
        found = replace(found, sections=_read_backup_sections(task, known))
    return found


def _read_login(task: JobTask) -> HostFindings:
    """Find out whether the host runs any module. Its Python may only be too old for the collection's modules."""
    login = task.run_program("id", "-u")
    if login.get("rc") != 0:
        return HostFindings(failure=login)
    return HostFindings(user_id=0 if login["stdout"].strip() == "0" else -1)


def _build_node_options(known: SetupVariables) -> Result:
    return omit_unset(
        config_path=known.setting("dsm_config_path"),
        kubeconfig=known.given.get("dsm_kubeconfig"),
        api_address=known.given.get("dsm_address"),
        api_host=known.given.get("dsm_service_name"),
        ca_path=known.given.get("dsm_node_api_ca"),
        appliance=known.given.get("dsm_appliance"),
    )


def _build_survey_arguments(task: JobTask, known: SetupVariables, wanted: HostFindings) -> Result:
    places = [place for group, place in _RUNS_ON.items() if group in known.groups]
    version_argv = known.given.get("dsm_version_argv") if known.is_node else None
    is_dr_node = "dsm_dr_nodes" in known.groups
    return omit_unset(
        programs=[program for place in places for program in command_checks.list_needed_programs(known.given, place)],
        files=[path for path in (wanted.config_path, wanted.authority_path, *wanted.recovery_directories) if path],
        disk=known.is_store and known.setting("dsm_store_path"),
        host_key_file=is_dr_node and (task.read_variable("dr_restore_host_key_file") or _HOST_KEY_FILE),
        openssh=known.is_node,
        version_argv=version_argv if isinstance(version_argv, list) else version_argv and [version_argv],
    )


def _read_backup_sections(task: JobTask, known: SetupVariables) -> Result:
    arguments = {
        "path": known.setting("dsm_config_path"),
        "apply": False,
        "accept": ["AUDIT_LOG_LOST", "PASSWORD_EXPOSED"],
        **omit_unset(appliance=known.given.get("dsm_appliance")),
    }
    result = task.query("backup_config", arguments, CallOptions(is_preview=True))
    return {"before": result.get("before")}
