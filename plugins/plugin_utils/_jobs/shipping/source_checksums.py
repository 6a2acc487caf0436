# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Lets a delivery host compute the checksums of its new backups."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleConnectionFailure

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value
from ..._plan.observe.host_reports import Result
from .shipment import read_shipment, write_shipment


@dataclass(frozen=True)
class ChecksumOptions:
    source: Result = field(default_factory=dict)


def compute_checksums(task: JobTask, options: ChecksumOptions) -> JobResult:
    """A failure is only reported, because the transfer can still compare sizes and modification times."""
    shipment = read_shipment(task)
    files = shipment.plan_checksums()["files"].get(options.source["address"])
    if not files:
        return JobResult()
    try:
        answer = as_value(task.ask("source_hash", {"files": files}))
    except AnsibleConnectionFailure as error:
        answer = {"unreachable": True, "msg": str(error)}
    write_shipment(task, replace(shipment, checksums=[*shipment.checksums, {**answer, "source": options.source}]))
    return JobResult()
