# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines where the appliances' answers are written."""

from __future__ import annotations

import os
from dataclasses import dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._settings.controller_files import resolve_output_path

_SEND = "Please review the report, which contains no secrets, and send it to the maintainers."


@dataclass(frozen=True)
class AnswersOptions:
    name: str = ""


def locate_answers_file(task: JobTask, options: AnswersOptions) -> JobResult:
    """Return the file's ``path``, and the fields for the summary. Check mode writes no file."""
    given = os.path.join(task.setting("dsm_report_directory"), options.name)
    path = resolve_output_path(given, task.setting("dsm_control_host"))
    is_written = not task.variables["ansible_check_mode"]
    return JobResult({"path": path, "report": [path] if is_written else [], "next": [_SEND] if is_written else []})
