# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The values for the steps that isolate a host and remove its isolation. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .....module_utils._base.names import parse_item_list
from ...observe.host_reports import Result
from .. import node_lists
from ..production_endpoints import list_former_endpoints, list_production_endpoints
from .context import Data, RunContext, StepContext, TaskValues, as_plain
from .site_steps import describe_for_task_file

#: The files in ``roles/carry_out/tasks/isolate/``
Method = t.Literal["by_command", "by_tasks", "by_firewall", "mark", "remove_firewall", "unmark"]

_ISOLATED: Data = {"isolated": ""}


@dataclass(frozen=True, kw_only=True)
class FirewallTasks(TaskValues):
    host: str
    address: str
    #: The hosts that check the API while the node is isolated
    checkers: list[str]
    peers: list[str]
    allowed: list[str]
    kept_from: list[Result]
    #: On an empty host, the rules remain only if a second login confirms them.
    is_provisional: bool
    #: Written with that confirmation
    notes: Data
    reads_back: bool


@dataclass(frozen=True, kw_only=True)
class IsolationTasks(TaskValues):
    host: str
    methods: list[Method]
    command_title: str
    command_variable: str
    command_host: str
    task_file: str
    for_tasks: dict[str, object]
    notes: Data


@dataclass(frozen=True, kw_only=True)
class IsolateTasks(IsolationTasks):
    firewall: FirewallTasks | None


@dataclass(frozen=True, kw_only=True)
class LiftIsolationTasks(IsolationTasks):
    #: Whether the run reports the connections that the firewall blocked, except for those that it had to block
    reports_blocked: bool
    expected_blocked: list[Data]


def build_isolate(context: StepContext) -> IsolateTasks:
    """Use every isolation method that the inventory configures."""
    host = context.target.host
    task_file = context.settings.source.find_isolation_file(host)
    firewall = _build_first_firewall(context) if context.node.inventory.uses_firewall else None
    is_used: dict[Method, bool] = {
        "by_command": bool(context.read("dsm_isolate_argv", host)),
        "by_tasks": bool(task_file),
        "by_firewall": firewall is not None,
        # A run cannot inspect the site's firewall. Even the node's own firewall counts only with this marker,
        # so that no method is skipped.
        "mark": not (firewall and firewall.is_provisional),
    }
    return IsolateTasks(
        host=host,
        methods=[method for method, used in is_used.items() if used],
        command_title="Isolate the host from clients and from production",
        command_variable="dsm_isolate_argv",
        command_host=str(context.read("dsm_isolate_host")),
        task_file=task_file,
        for_tasks=_describe_isolation(context, "present"),
        notes=_ISOLATED,
        firewall=firewall,
    )


def build_lift_isolation(context: StepContext) -> LiftIsolationTasks:
    """If the inventory configures no method, an operator has removed the isolation manually."""
    run, host = context.run, context.target.host
    task_file = context.settings.source.find_isolation_file(host)
    is_used: dict[Method, bool] = {
        "by_command": bool(context.read("dsm_unisolate_argv", host)),
        "by_tasks": bool(task_file),
        "remove_firewall": bool(context.node.firewall),
        "unmark": not context.node.firewall,
    }
    expected = []
    if run.goal.traits.is_trial:
        service = as_plain(context.build_service_endpoint())
        expected = [*list_production_endpoints(run), *list_former_endpoints(run), service]
    return LiftIsolationTasks(
        host=host,
        methods=[method for method, used in is_used.items() if used],
        command_title="Remove the host's network isolation",
        command_variable="dsm_unisolate_argv",
        command_host=str(context.read("dsm_isolate_host")),
        task_file=task_file,
        for_tasks=_describe_isolation(context, "absent"),
        notes={"requested": None, "isolated": None},
        reports_blocked=run.goal.traits.is_trial,
        expected_blocked=expected,
    )


def build_firewall(
    context: RunContext, rules: node_lists.FirewallArguments, kept_from: list[Result], notes: Data
) -> FirewallTasks:
    return FirewallTasks(
        host=rules["host"],
        address=rules["address"],
        checkers=list(dict.fromkeys(("localhost", context.role.api_host))),
        peers=rules["peers"],
        allowed=parse_item_list(context.read("dsm_isolation_allow", rules["host"])),
        kept_from=kept_from,
        is_provisional=rules["is_empty"],
        notes=notes,
        reads_back=bool(notes),
    )


def _build_first_firewall(context: StepContext) -> FirewallTasks:
    run = context.run
    kept_from = []
    # A recovery does not wait for these names to be resolved.
    if run.goal.traits.is_trial:
        production = [*list_production_endpoints(run), as_plain(context.build_service_endpoint())]
        kept_from = context.settings.source.list_blocked_endpoints(production)
    return build_firewall(context, node_lists.build_firewall_arguments(run, context.target.host), kept_from, _ISOLATED)


def _describe_isolation(context: StepContext, state: str) -> dict[str, object]:
    nodes = node_lists.build_isolation_nodes(context.run, context.target.host)
    return describe_for_task_file(nodes, context.role.service_name, state=state)
