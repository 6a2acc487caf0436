# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Compares what the hosts have registered about their appliances with the collection's assumptions."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._setup.appliance.appliance_check import build_appliance_report


@dataclass(frozen=True)
class ApplianceOptions:
    hosts: t.Sequence[str] = ()


def report_appliances(task: JobTask, options: ApplianceOptions) -> JobResult:
    return JobResult(build_appliance_report(task.hostvars, options.hosts))
