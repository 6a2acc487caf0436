# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the site's own commands and task files without their arguments and settings. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...._common import site_task_files
from ...observe.host_reports import Result
from ..node_lists import StepNodes
from ..step_settings import SettingSource


@dataclass(frozen=True, kw_only=True)
class SiteStep:
    """An entry of a variable such as ``dsm_open_service_steps``. A task looks up the rest by its number."""

    number: int
    method: t.Literal["command", "tasks", "hand"]
    file: str  # empty unless the method is "tasks"
    become: object  # as the site has written it


def list_site_steps(steps: t.Sequence[Result], source: SettingSource) -> list[SiteStep]:
    found = []
    for number, step in enumerate(steps):
        method = site_task_files.classify_redirect_step(step)
        file = source.find_task_file(step["tasks"]) if method == "tasks" else ""
        found.append(SiteStep(number=number, method=method, file=file, become=step.get("become") or False))
    return found


def describe_for_task_file(nodes: StepNodes | Result, service_name: str, **more: object) -> dict[str, object]:
    """Return ``dsm_step``, the variable that a task file reads. The task adds the step's own settings."""
    return {"service_name": service_name, "settings": {}, "trial": False, **nodes, **more}
