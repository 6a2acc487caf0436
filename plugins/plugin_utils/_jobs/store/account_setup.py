# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Collects what the nodes have told ``create_recovery_account``, and announces the account's setup."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields, list_entries, read_entries
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._setup import recovery_account

#: The variable in which a production node registers its cluster
_OWNER = "__dsm_account_owner"


@dataclass(frozen=True)
class AnnouncementOptions:
    account: Result = field(default_factory=dict)
    other_steps: t.Sequence[str] = ()


def describe_account_users(task: JobTask) -> JobResult:
    """Return production's ``fingerprint``, and the options of ``delivery_trial`` about a restored cluster's nodes."""
    reports = [task.hostvars[node].get(_OWNER) or {} for node in task.site.nodes]
    senders = recovery_account.read_sender_options(task.hostvars, task.site.standby)
    return JobResult({"fingerprint": recovery_account.find_production_fingerprint(reports), **senders})


def announce_account_setup(task: JobTask, options: AnnouncementOptions) -> JobResult:
    account = options.account
    steps = ", ".join([*account["steps"], *options.other_steps]) or "the account is already set up, nothing to do"
    warnings = list(account["risks"])
    # Outside check mode, later tasks report what was replaced and whether the nodes' scp is accepted.
    if task.is_preview:
        warnings += account["replacements"]
        warnings += recovery_account.list_scp_notes(task.hostvars, task.site.standby, account)
    fields = SummaryFields(plan=list_entries(f"{task.host}: {steps}"), warning=read_entries(warnings))
    return JobResult(messages=[TaskMessage(fields)])
