# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Decides whether ``discover`` writes an ``ansible.cfg`` that makes playbooks show steps instead of tasks."""

from __future__ import annotations

from dataclasses import dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._settings.controller_files import resolve_output_path


@dataclass(frozen=True)
class OutputOptions:
    directory: str = ""


def plan_output_format(task: JobTask, options: OutputOptions) -> JobResult:
    """Return the file's path if it may be written, and the notes for either outcome."""
    working_directory = resolve_output_path(".", "localhost")
    # Ansible reads only one ansible.cfg, so a new one would hide the one in use.
    in_use = task.read_variable("ansible_config_file")
    is_on_controller = task.setting("dsm_control_host") == "localhost"
    holds_inventory = is_on_controller and f"{options.directory}/".startswith(f"{working_directory}/")
    may_write = not in_use and holds_inventory and _is_private_directory(task, working_directory)
    verb = "Would write" if task.is_preview else "Wrote"
    return JobResult(
        {
            "path": f"{working_directory}/ansible.cfg" if may_write else "",
            "if_written": f"{verb} ansible.cfg: playbooks run from this directory will show steps. "
            "Add -v to see all tasks.",
            "otherwise": [
                f"To see steps instead of tasks, add this under [defaults] in {in_use or 'your ansible.cfg'}:",
                "stdout_callback = kmsops.fortanix_dsm.steps",
            ],
        }
    )


def _is_private_directory(task: JobTask, path: str) -> bool:
    """Ansible would ignore the file in a world-writable directory, and warn about it on every run."""
    found = task.examine_file(path, follow=True).get("stat", {})
    return bool(found.get("writeable") and not found.get("woth"))
