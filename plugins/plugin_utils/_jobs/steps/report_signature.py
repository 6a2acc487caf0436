# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Signs the reports that a role has written, and stores the signature. A failure is only a warning."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.signing import Signer
from ..._plan.observe.host_reports import Result


@dataclass(frozen=True)
class SignatureOptions:
    store: str = ""
    cluster_id: str = ""
    checksums: Result = field(default_factory=dict)


def sign_reports(task: JobTask, options: SignatureOptions) -> JobResult:
    if not task.is_preview:
        Signer(task).sign_reports(options.store, options.cluster_id, options.checksums)
    return JobResult()
