# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Prepares the steps in ``dsm_rehearsal_checks``, and describes their failures.

A check handles real keys and plaintexts, so no message contains its arguments, its settings or its output.
"""

from __future__ import annotations

import os
import typing as t

from ...module_utils._base.problems import Problem
from .._common import site_task_files
from .._settings import entry_checks
from . import task_files

Data = t.Mapping[str, t.Any]
VARIABLE = "dsm_rehearsal_checks"


def validate_rehearsal_checks(
    steps: t.Any, inventories: t.Sequence[str], redirection: t.Any = ()
) -> list[dict[str, t.Any]]:
    """Return a preflight check for each reason why a step could not run.

    :param redirection: ``dsm_open_service_steps``. The rehearsal's test reports all other problems with them.
    """
    reasons = _check_steps(steps, inventories) if steps else []
    of_redirection = task_files.check_task_files("dsm_open_service_steps", redirection, inventories)
    reasons += [reason for reason in of_redirection if reason.code == "STEPS_END_RUN"]
    return [{**reason.as_dict(), "refuse": True} for reason in reasons]


def _check_steps(steps: t.Any, inventories: t.Sequence[str]) -> list[Problem]:
    remedy = "write each check as {name: NAME, argv: [PROGRAM, ARGUMENT]} or as {name: NAME, tasks: FILE}"
    if not isinstance(steps, (list, tuple)):
        return [Problem("STEPS_INVALID", f"{VARIABLE} is not a list", remedy)]
    reasons = [
        Problem("STEPS_INVALID", f"entry {number} of {VARIABLE} is not a command or a task file of your own", remedy)
        for number, step in enumerate(steps, 1)
        if not _is_a_check(step)
    ]
    if reasons:
        return reasons
    return entry_checks.check_variable_keys(VARIABLE, steps) + task_files.check_task_files(VARIABLE, steps, inventories)


def _is_a_check(step: t.Any) -> bool:
    if not isinstance(step, t.Mapping):
        return False
    if step.get("tasks"):
        # The built-in task files would redirect clients to the rehearsal.
        return str(step["tasks"]).strip() not in site_task_files.READY
    return isinstance(step.get("argv"), (list, tuple)) and bool(step["argv"])


def name_rehearsal_checks(steps: t.Any) -> list[str]:
    """Return each step's name for messages and for the record."""
    return [_name_check(step, number) for number, step in enumerate(site_task_files.list_steps(steps), 1)]


def _name_check(step: Data, number: int) -> str:
    return str(step.get("name") or os.path.basename(str(step.get("tasks") or "")) or f"check {number}")


def build_check_command(step: Data, address: str) -> list[str]:
    """Return a step's command, with the restored node's address in place of ``{address}``."""
    return [str(word).replace("{address}", address) for word in step["argv"]]


def describe_check_failure(result: Data, task: Data, step: Data) -> str:
    """Return how a step has failed, as the end of a sentence."""
    if step.get("tasks"):
        return f"the task '{task.get('name') or task.get('action')}' failed" if task else "its file was not included"
    if result.get("start"):
        return f"its command ended with exit code {result.get('rc')}"
    return "its command could not be started, or did not finish"
