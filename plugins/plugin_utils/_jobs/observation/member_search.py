# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Queries the possible members of a cluster, and selects a healthy one."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action import call_registry
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._common import member_responses
from ..._plan.observe.host_reports import Result
from ..._settings import run_state


@dataclass(frozen=True)
class MemberQueryOptions:
    one_of: t.Sequence[str] = ()


@dataclass(frozen=True)
class MemberChoiceOptions:
    members: t.Sequence[str] = ()


@dataclass(frozen=True)
class MemberAnswer:
    """What a host has last told one of the play's hosts."""

    report: Result = field(default_factory=dict)


@dataclass(frozen=True)
class ChosenMember:
    """The first healthy member. If there is none, only ``problems`` has a value."""

    member: str
    address: str
    cluster: Result
    #: Why the other hosts are not healthy members
    problems: t.Sequence[Result]


def query_member(task: JobTask, options: MemberQueryOptions) -> JobResult:
    member = task.target
    arguments = {
        "timeout": task.seconds("peer_query_timeout"),
        "config_path": task.setting("dsm_config_path", member),
        **omit_unset(version_argv=task.setting("dsm_version_argv", member)),
    }
    reuse_seconds = call_registry.read_call(task.host).reuse_seconds
    call = CallOptions(node_options={}, skips_if_silent=True, reuse_seconds=reuse_seconds, one_of=options.one_of)
    report = task.query("cluster_info", arguments, call)
    run_state.write_record(MemberAnswer(as_value(report)), _name_record(task, member))
    return JobResult()


def choose_member(task: JobTask, options: MemberChoiceOptions) -> JobResult:
    return JobResult(vars(find_healthy_member(task, options.members)))


def find_healthy_member(task: JobTask, members: t.Sequence[str]) -> ChosenMember:
    """Select one of the hosts that :func:`query_member` has just queried."""
    reports = []
    for member in members:
        answer = run_state.read_record(MemberAnswer, _name_record(task, member))
        reports.append({**answer.report, member_responses.HOST: member})
    found = member_responses.summarise_member_responses(reports)
    address = task.setting("dsm_address", found["member"]) or found["address"]
    return ChosenMember(found["member"], address, found["cluster"], found["problems"])


def _name_record(task: JobTask, member: str) -> str:
    return f"{task.host} {member}"
