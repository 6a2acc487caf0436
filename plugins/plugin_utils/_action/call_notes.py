# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Keeps what the tasks of a role report, for the summary that ends the role in a user's playbook.

The collection's playbooks have a callback for this purpose, but Ansible does not load it for other playbooks.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field

from .._common.failures import read_failure
from .._inventory.checks import role_calls
from .._output.masked_secrets import mask_values
from .._output.task_results import IS_SUMMARISED, TaskMessage
from .._plan.observe.host_reports import Result
from .._settings import run_state
from .._settings.role_needs import ROLE_NEEDS
from . import call_registry
from .call_registry import COLLECTION, Variables

#: The source of a plan's summary, and that of the site's state. The source of a message is the place of its task.
PLAN = "plan"
OUTLOOK = "outlook"


@dataclass
class CallNotes:
    """What one call of a public role has reported on one host, including the roles that it includes."""

    role: str = ""
    #: By the monotonic clock
    began: float = 0.0
    #: False if the host had already failed, and the caller's ``always`` section has called the role
    was_in_play: bool = True
    #: Each report with its source, in order
    reports: list[tuple[str, Result]] = field(default_factory=list)
    #: The names of the steps that the call has carried out
    done: list[str] = field(default_factory=list)
    #: Whether the last plan is empty, or the role has shown its own result since
    has_finished: bool = False
    #: The last refusal or failure of a task on the controller
    failure: Result = field(default_factory=dict)
    #: Whether the fields that were shown before that failure describe it
    is_failure_summarised: bool = False
    #: Whether a task with ``run_once`` has reported the outcome, which then applies to the other hosts too
    covers_batch: bool = False
    pages: list[str] = field(default_factory=list)


def begin_notes(role: str, task_vars: Variables) -> None:
    """Replace the notes of the host's previous call."""
    if role in ROLE_NEEDS and role_calls.has_own_playbook(task_vars):
        is_in_play = task_vars["inventory_hostname"] in task_vars["ansible_play_hosts"]
        _write_notes(CallNotes(role, time.monotonic(), is_in_play), task_vars)


def read_notes(host: str) -> CallNotes:
    return run_state.read_record(CallNotes, host)


def note_messages(task: t.Any, task_vars: Variables, messages: t.Sequence[TaskMessage]) -> None:
    """Note the fields of a task's messages. Their details are only printed."""
    if not messages or task.no_log or not (notes := _find_notes(task_vars)):
        return
    for number, message in enumerate(messages):
        notes.reports.append((f"{task.get_path()}:{number}", mask_values(message._replace(details=()).as_result())))
    if _is_task_of(notes.role, task_vars) and any(message.fields.result for message in messages):
        notes.has_finished = True
        notes.covers_batch = bool(task.run_once)
    _write_notes(notes, task_vars)


def note_plan(task_vars: Variables, planned: Result) -> None:
    """Note a plan that the role follows. Other plans have no summary."""
    if not planned["summary"] or not (notes := _find_notes(task_vars)):
        return
    notes.reports.append((PLAN, mask_values(planned["summary"])))
    notes.done = list(planned["done"])
    # Other roles have work left even if their plan is empty.
    notes.has_finished = planned["reached"] and _is_task_of("carry_out", task_vars)
    _write_notes(notes, task_vars)


def note_outlook(task_vars: Variables, fields: Result) -> None:
    """Note the state of the site and its next step."""
    if notes := _find_notes(task_vars):
        notes.reports.append((OUTLOOK, mask_values(fields)))
        _write_notes(notes, task_vars)


def note_page(task_vars: Variables, place: str) -> None:
    """Note where a report was written."""
    if notes := _find_notes(task_vars):
        notes.pages.append(mask_values(place))
        _write_notes(notes, task_vars)


def note_failure(task: t.Any, task_vars: Variables, result: Result) -> None:
    """Note why a task has failed, unless its step is optional."""
    if call_registry.is_in_optional_step(task_vars) or not (notes := _find_notes(task_vars)):
        return
    notes.failure = mask_values(read_failure({"censored": True} if task.no_log else result).as_dict())
    notes.is_failure_summarised = bool(task.vars.get(IS_SUMMARISED))
    notes.covers_batch = bool(task.run_once)
    _write_notes(notes, task_vars)


def _is_task_of(role: str, task_vars: Variables) -> bool:
    return bool(task_vars.get("ansible_role_name") == f"{COLLECTION}.{role}")


def _find_notes(task_vars: Variables) -> CallNotes | None:
    """Return the notes of the task's call, if a user's playbook has made it."""
    if "ansible_role_name" not in task_vars or not role_calls.has_own_playbook(task_vars):
        return None
    notes = read_notes(task_vars["inventory_hostname"])
    return notes if notes.role else None


def _write_notes(notes: CallNotes, task_vars: Variables) -> None:
    run_state.write_record(notes, task_vars["inventory_hostname"])
