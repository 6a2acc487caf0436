# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The base of the action plugins that do one job on the controller, such as checking the inventory."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import dataclass, field

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ...module_utils._base.errors import DsmError
from ...module_utils._base.filesystem import text_encoding
from ...module_utils._base.problems import Problem
from .._common.reason_wording import build_refusal_result
from .._output import stdout_owner
from .._output.task_results import TaskMessage
from . import call_notes, call_registry
from .job_task import JobTask, QueryFailed
from .module_call import SHOWN_AS_SKIPPED
from .running_task import Data


@dataclass(frozen=True)
class JobResult:
    """The outcome of a job. A job that refuses shows no messages."""

    #: The values that the task returns
    values: t.Mapping[str, object] = field(default_factory=dict)
    #: What to print and to add to the summary, as the ``show`` module does
    messages: t.Sequence[TaskMessage] = ()
    #: The reasons to fail, as the ``refuse`` module does
    refusals: t.Sequence[Problem] = ()
    #: The run's overrides, which a suggested override repeats
    accepted: t.Sequence[str] = ()
    #: Whether the reasons have prevented something, rather than describing a failure
    is_refusal: bool = True
    #: Earlier failures that a rescue passes on, as in the ``after`` option of the ``refuse`` module
    after: t.Sequence[t.Mapping[str, object]] = ()


class JobAction(ActionBase):
    """Runs a job, prints its messages, and withdraws the role's permission if it fails."""

    TRANSFERS_FILES = False
    _supports_check_mode = True

    def run_job(self, task: JobTask) -> JobResult:
        raise NotImplementedError

    def run(self, tmp: t.Any = None, task_vars: Data | None = None) -> Data:
        result: Data = {**super().run(tmp, task_vars), "changed": False}
        task = JobTask(self._task, self._connection, task_vars or {}, self._templar.template, self._execute_module)
        try:
            outcome = self._describe_outcome(task, self.run_job(task))
        except DsmError as error:
            outcome = {**error.as_result(), "failed": True}
        except QueryFailed as error:
            outcome = dict(error.result)
        if outcome.get("failed"):
            call_registry.withdraw_permission_of_task(self._task, task.variables)
            call_notes.note_failure(self._task, task.variables, outcome)
            return {**result, **task.passed_on, **outcome}
        is_only_silence = "no_response" in task.access and not outcome["messages"]
        return {**result, **task.passed_on, **outcome, **task.access, **(SHOWN_AS_SKIPPED if is_only_silence else {})}

    def cleanup(self, force: bool = False) -> None:
        """Remove the temporary files on the host. If the job has lost its host, it has already reported that."""
        with contextlib.suppress(AnsibleConnectionFailure):
            super().cleanup(force)

    def _low_level_execute_command(self, *arguments: t.Any, **options: t.Any) -> Data:
        """Accept the output of a program that is not UTF-8, as ``lenient_command`` does."""
        response = super()._low_level_execute_command(*arguments, **options)
        return {**response, "stdout": text_encoding.decode_stray_bytes_in_json(response["stdout"])}

    def _describe_outcome(self, task: JobTask, outcome: JobResult) -> Data:
        if outcome.refusals or outcome.after:
            reasons = [reason.as_dict() for reason in outcome.refusals]
            failure = build_refusal_result(reasons, outcome.accepted, (), outcome.after, outcome.is_refusal)
            return {"failed": True, **failure}
        call_notes.note_messages(self._task, task.variables, outcome.messages)
        # That callback prints the result itself.
        if not self._task.no_log and not stdout_owner.is_steps_callback_active():
            for text in filter(None, (message.text for message in outcome.messages)):
                stdout_owner.print_message(text)
        return {**outcome.values, "messages": [message.as_result() for message in outcome.messages]}
