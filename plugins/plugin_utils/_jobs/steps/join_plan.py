# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines the arguments with which the ``join_node`` role calls its modules."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_list
from ..._common.host_addresses import resolve_host_address
from ..._plan.execution.tasks.context import TaskValues, as_plain
from ..._plan.observe.host_reports import Result
from ..._settings import host_variables


@dataclass(frozen=True)
class JoinOptions:
    host: str = ""
    node: str = ""
    member: str = ""
    peer: str = ""
    found_member: str = ""
    found_peer: str = ""
    found_cluster: Result = field(default_factory=dict)


@dataclass(frozen=True)
class Wait:
    """The ``condition`` and ``node`` options of the ``cluster_wait_for`` module."""

    condition: str
    node: str


@dataclass(frozen=True, kw_only=True)
class JoinArguments(TaskValues):
    node: str
    addresses: list[str]
    serial: str
    member: str
    peer: str
    version: str
    datacenter: str
    labels: t.Mapping[str, str]
    accept: t.Sequence[str]
    object_timeout: float
    approval_interval: float
    approval_retries: int
    waits: list[Wait]


def plan_join(task: JobTask, options: JoinOptions) -> JobResult:
    host = options.host
    node = options.node or str(task.setting("dsm_node_name", host) or host)
    # The member's report is used only if the role has chosen the member.
    cluster = {} if options.member else options.found_cluster
    has_labels = any(member.get("datacenter") for member in cluster.get("nodes") or ())
    own_label = str(task.setting("dsm_datacenter", host)) if has_labels else ""
    datacenter = str(task.read_variable("join_node_datacenter") or own_label)
    # Read before the join begins, so that an ambiguous duration is refused in time.
    timeout, interval = task.seconds("join_node_timeout"), task.seconds("join_node_approval_interval")
    is_ready = Wait("member_ready", node) if task.option("join_node_serving") else Wait("ring_normal", "")
    is_healthy = Wait("health_quorum" if task.read_variable("join_node_down") else "health_all", "")
    arguments = JoinArguments(
        node=node,
        addresses=as_list(_find_address(task, host)),
        serial=str(task.setting("dsm_serial", host)),
        member=options.member or options.found_member,
        peer=options.peer or options.found_peer,
        version=str(task.read_variable("join_node_version") or cluster.get("version") or ""),
        datacenter=datacenter,
        labels={**task.read_variable("join_node_labels"), node: datacenter},
        accept=task.option("join_node_accept"),
        object_timeout=task.seconds("join_node_object_timeout"),
        approval_interval=interval,
        approval_retries=int(timeout) // max(int(interval), 1),
        waits=[is_ready, is_healthy],
    )
    return JobResult(as_plain(arguments))


def _find_address(task: JobTask, host: str) -> str:
    connected = host_variables.evaluate_variables(task.hostvars[host], ["ansible_host"]).get("ansible_host") or host
    return str(task.setting("dsm_address", host) or resolve_host_address(connected, dns=False))
