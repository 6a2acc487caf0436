# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the ``check_appliance``, ``test_dr_node`` and ``discover`` reports from ``appliance_info`` results."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ....module_utils._base.settings.variables import find_variable_default
from ..._common import host_access
from ..._settings import host_variables
from . import appliance_answers, appliance_report, site_findings

Data = t.Mapping[str, t.Any]

#: The variables in which the playbooks register the module. The second one also has the deliveries.
_FIRST, _SECOND = "__dsm_appliance_read", "__dsm_deliveries_read"
_KNOWN = ("dsm_appliance", "dsm_config_path", "dsm_store_path", "dsm_service_address", "dsm_backup_exclude")


def build_appliance_report(hostvars: t.Mapping[str, Data], hosts: t.Iterable[str]) -> t.Any:
    """Return the report for a read-only check."""
    answers: dict[str, t.Any] = {}
    unread: dict[str, t.Any] = {}
    known: dict[str, t.Any] = {}
    for host in hosts:
        variables = host_variables.evaluate_variables(hostvars[host], (_FIRST, _SECOND, *_KNOWN))
        first, second = variables.pop(_FIRST, {}), variables.pop(_SECOND, {})
        known = {**variables, **known}
        if "answers" in first:
            answers[host] = second.get("answers") or first["answers"]
        else:
            problem = host_access.diagnose_result(first) or host_access.describe_module_failure(first)
            unread[host] = problem.message[:200] if first else "no response"
    dr_nodes = [host for host in answers if _is_dr_node(hostvars[host])]
    return _build_report({**appliance_answers.build_answers_file(answers, unread, known), "dr_nodes": dr_nodes}, known)


def _is_dr_node(variables: Data) -> bool:
    known = host_variables.evaluate_variables(variables, ("group_names", "dsm_dr_nodes_group"))
    return (known.get("dsm_dr_nodes_group") or find_variable_default("dsm_dr_nodes_group")) in (
        known.get("group_names") or ()
    )


def build_test_report(inspected: t.Sequence[Data], host: str, variables: Data, created_in: float) -> t.Any:
    """Return the report for a DR node test.

    :param inspected: the host's results before and after the reset
    """
    during, after = host_variables.evaluate_variables({"inspected": inspected}, ["inspected"])["inspected"]
    content = appliance_answers.build_answers_file(
        {host: during["answers"]}, {}, host_variables.evaluate_variables(variables, _KNOWN)
    )
    content["test"] = {"after": after["answers"], "created_in": float(created_in), "started_in": during["waited"]}
    content["test"]["copy"] = after.get("tried_copy")
    return _build_report(content, {})


def _build_report(content: Data, known: Data) -> t.Any:
    """Build the report, marking text from hosts as unsafe so that Ansible never evaluates it."""
    found, answers = appliance_report.list_findings(content), appliance_answers.ApplianceAnswers(content)
    differs = any(finding.verdict == appliance_answers.DIFFERS for finding in found)
    return host_variables.protect_from_templating(
        {
            "has_nodes": bool(answers.nodes),
            "holds": not differs and not appliance_report.has_timed_out(content),
            "gaps": appliance_report.describe_gaps(content),
            "delivery_paths": site_findings.list_delivery_paths(answers),
            "settings": appliance_report.select_read_only_settings(content, found, known.get("dsm_appliance")),
            "config_path": appliance_report.find_config_path(found),
            "block": appliance_report.format_settings_yaml(content, found),
            "to_paste": appliance_report.format_settings_to_paste(content, found),
            "details": appliance_report.format_unverified_findings(content, found),
            "summary": appliance_report.format_findings_summary(content, found),
            "for_discovery": dataclasses.asdict(appliance_report.build_discovery_check(content, found)),
            "unread": [f"{host}: {why}" for host, why in content["unread"].items()],
            "file": json.dumps(content, indent=1) + "\n",
        }
    )
