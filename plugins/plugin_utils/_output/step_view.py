# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""What callback ``steps`` prints in place of Ansible's usual output. It goes by results, never by names of tasks."""

from __future__ import annotations

import os
import sys
import textwrap
import threading
import time
import typing as t
from dataclasses import dataclass

from ansible import constants, context
from ansible.utils.display import Display

from ...module_utils._base.output import terminal
from ...module_utils._base.output.line_wrapping import wrap_messages
from ...module_utils._base.output.summary_fields import LABELS, label_entry
from ...module_utils._report.formatting import format_seconds
from . import stdout_owner, summary
from .ansible_messages import strip_ansible_prefixes
from .masked_secrets import mask_secrets
from .summarizer import Summarizer
from .summary_layout import BANNER
from .task_results import (
    format_failure_details,
    read_failure_message,
    read_result_attribute,
    read_returned_values,
    read_task_host,
    read_task_message,
)

#: The variable of the loop in which role carry_out includes the files of a round, and the folder of the steps
ROUND_FILE, STEP_FOLDER = "__carry_out_part", "steps/"
#: The file that copies a backup, and the variable of the loop in which it includes the rest of its round
COPY_FILE, LATER_FILE = "copy_backup", "__carry_out_later_part"
#: On a terminal, the first line takes its place.
_PLACEHOLDER = "Querying the hosts ..."
#: So many characters show that a message repeats another one. It may leave out the remedy at the end.
_OPENING = 20
PAUSE = ("ansible.builtin.pause", "ansible.legacy.pause", "pause")
#: What a role says about its own work. Within a step, the line of that step says it.
_OF_A_ROLE = ("result", "backups", "table", "plan", "next")
#: The option of module ``show`` that is not a field of the summary
_DETAILS = "details"


@dataclass(eq=False)
class RunningStep:
    """A step that is under way."""

    title: str
    #: the number of the last step of its round, and that of all steps
    position: list[int]
    began: float


class TaskFailure(t.NamedTuple):
    """A task that has failed. Only the end of the run shows whether that was the end of its host, too."""

    #: the host of the play, and the one on which the task ran
    host: str
    place: str
    task: str
    message: str
    facts: list[str]
    #: whether a module of this collection has reported it, so that a role may have expected it
    has_code: bool

    def is_replaced_by(self, host: str, message: str) -> bool:
        """Return whether a later failure stands in its place."""
        return self.has_code and not self.facts and self.host == host and self.message[:_OPENING] not in message


class PendingMessage(t.NamedTuple):
    """The entries of one field that a task has shown."""

    field: str
    entries: t.Sequence[str]
    #: Whether the summary will repeat them however the run ends
    is_lasting: bool


class StepView(Summarizer):
    """Prints the steps of one playbook, and ends with its summary.

    A message waits until the run prints something else. If the run ends first, what the summary repeats is left out.
    An outcome always waits for the summary, and the lines of the steps take the place of their list in the plan.
    """

    def __init__(self) -> None:
        self._display = Display()
        #: The sign of life comes from another thread.
        self._lock = threading.RLock()
        #: host -> its last plan, and the step that it is in
        self._plans: dict[str, t.Mapping[str, t.Any]] = {}
        self._steps: dict[str, RunningStep] = {}
        #: the step whose line still lacks its time
        self._open: RunningStep | None = None
        self._waiting: list[PendingMessage] = []
        self._failures: list[TaskFailure] = []
        self._has_printed = False
        self._has_begun_a_step = False
        #: the lines of messages so far
        self._printed: set[str] = set()
        self._has_placeholder = os.isatty(1)

    # -- events --------------------------------------------------------------------------------------------------------

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """Somebody who watches should not wait for the time-outs of lost hosts before an empty screen."""
        super().v2_playbook_on_start(playbook)
        self._sign_of_life.begin(self._run.playbook)
        if self._has_placeholder:
            self._display.display(f"{_PLACEHOLDER}\r", newline=False, screen_only=True)
            sys.stdout.flush()

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        """No step outlasts its play."""
        for host in list(self._steps):
            self._end_step(host, is_done=False)
        super().v2_playbook_on_play_start(play)

    def v2_playbook_on_task_start(self, task: t.Any, is_conditional: bool) -> None:
        """The sign of life goes on counting for the step, because this task has only just begun."""
        self._task = terminal.format_terminal_text(mask_secrets(task.name or task.action))
        if task.action in PAUSE:
            self.make_room()

    def v2_playbook_on_handler_task_start(self, task: t.Any) -> None:
        """A handler begins."""
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_item_on_ok(self, result: t.Any) -> None:
        """A step begins when its file is included."""
        super().v2_runner_item_on_ok(result)
        found = read_returned_values(result)
        host = read_result_attribute(result, "host").name
        if _includes_file(found, ROUND_FILE, STEP_FOLDER, COPY_FILE):
            self._begin_step(host, self._plans[host]["round"]["title"])
        elif _includes_file(found, LATER_FILE, STEP_FOLDER):
            self._end_step(host, is_done=True)
            self._begin_step(host, self._plans[host]["round"]["then"]["title"])

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """A task succeeded."""
        super().v2_runner_on_ok(result)
        found, action, host = (
            read_returned_values(result),
            read_result_attribute(result, "task").action,
            read_result_attribute(result, "host").name,
        )
        # The status of the site, as after a failure, ends no step.
        if action == "kmsops.fortanix_dsm.plan" and "round" in found and not found["state"]:
            self._note_plan(host, found)
        message = read_task_message(result)
        for field in LABELS:
            if entries := getattr(message.fields, field):
                self._show(host, PendingMessage(field, entries, message.is_lasting))
        if message.details and not found.get("details_are_extra"):
            self._show(host, PendingMessage(_DETAILS, message.details, is_lasting=False))
        if found.get("shows_at_once"):
            self.make_room()

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        """A task failed."""
        super().v2_runner_on_failed(result, ignore_errors)
        if not ignore_errors:
            self._note_failure(result)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        """The summary names the hosts that the run could do without."""
        super().v2_runner_on_unreachable(result)
        if not read_result_attribute(result, "task").ignore_unreachable:
            self._note_failure(result)

    # -- steps ---------------------------------------------------------------------------------------------------------

    def _note_plan(self, host: str, planned: t.Mapping[str, t.Any]) -> None:
        """A step is done when the run plans what comes after it. Any other plan after a failure begins anew."""
        self._plans[host] = planned
        if host not in self._steps:
            return
        if planned["previous"].get("position") == self._steps[host].position:
            self._failures = [failure for failure in self._failures if failure.host != host]
            self._end_step(host, is_done=True)
        elif any(failure.host == host for failure in self._failures):
            self._end_step(host, is_done=False)

    def _begin_step(self, host: str, title: str) -> None:
        with self._lock:
            if host in self._steps:
                self._end_step(host, is_done=False)
            self._end_line()
            # The run goes on, perhaps with a long clean-up. People want to know why.
            self._print_failures(repeated=(), failed=())
            is_first, self._has_begun_a_step = not self._has_begun_a_step, True
            self.make_room()
            if is_first:
                self._run.announced = set(self._printed)
            position = self._plans[host]["round"]["after"]["position"]
            step = RunningStep(terminal.format_terminal_text(title), position, time.monotonic())
            self._steps[host] = self._open = step
            self._open_line(step)
            self._display.display(f"{step.title} ...", log_only=True)
            self._has_printed = True
            sys.stdout.flush()
        self._sign_of_life.begin(step.title)

    def _end_step(self, host: str, is_done: bool, why: str = "") -> None:
        self._sign_of_life.begin(self._run.playbook)
        with self._lock:
            step = self._steps.pop(host)
            took = format_seconds(max(1.0, time.monotonic() - step.began))
            end = took if is_done else why or f"stopped after {took}"
            color = constants.COLOR_OK if is_done else constants.COLOR_CHANGED
            if self._open is not step:
                self._end_line()
                self._open_line(step)
            self._open = None
            self._display.display(f" {end}", color=color, screen_only=True)
            self._display.display(f"{step.title} ... {end}", log_only=True)
            sys.stdout.flush()

    # -- messages ------------------------------------------------------------------------------------------------------

    def _show(self, host: str, shown: PendingMessage) -> None:
        is_in_a_step = host in self._steps
        if is_in_a_step and shown.field in _OF_A_ROLE and not shown.is_lasting:
            return
        with self._lock:
            if shown not in self._waiting:
                self._waiting.append(shown)
        announces_work = shown.field == "plan" and not self._run.check
        can_wait = shown.is_lasting or shown.field == "clients"
        if announces_work or (is_in_a_step and not can_wait):
            self.make_room()

    def make_room(self) -> None:
        """Print the messages that wait, so that what comes next has a line of its own."""
        with self._lock:
            self._end_line()
            outcomes = [shown for shown in self._waiting if shown.is_lasting and self._has_begun_a_step]
            self._print_messages([shown for shown in self._waiting if shown not in outcomes], repeated=())
            self._waiting = outcomes

    def print_differences(self, result: t.Any, differences: str) -> None:
        """Print what a task has changed, for ``--diff``."""
        with self._lock:
            self.make_room()
            self._print([f"On {_find_task_host(result)}: {_format_task_name(result)}", differences.rstrip("\n")])

    def _print_messages(self, messages: t.Iterable[PendingMessage], repeated: t.Collection[str]) -> None:
        left_out = {*repeated, *self._list_reworded_lines()}
        for shown in messages:
            texts = []
            for entry in shown.entries:
                if lines := [line for line in entry.split("\n") if line not in left_out]:
                    self._printed.update(lines)
                    texts += label_entry(shown.field, "\n".join(lines)).split("\n")
            color = constants.COLOR_WARN if shown.field == "warning" else None
            self._print(wrap_messages(self._run, texts, self._run.columns), color)

    def _list_reworded_lines(self) -> t.Iterator[str]:
        """Yield the lines of plans that the steps or the summary say in other words."""
        for _host, planned in self._run.plans:
            if self._has_begun_a_step:
                yield from planned.steps
            if self._run.silent:
                yield from planned.silence

    def _say_alive(self, line: str) -> None:
        with self._lock:
            self.make_room()
            self._print(self._wrapped(f"  {line}"))

    # -- failures ------------------------------------------------------------------------------------------------------

    def _note_failure(self, result: t.Any) -> None:
        found, host = read_returned_values(result), read_result_attribute(result, "host").name
        message = strip_ansible_prefixes(read_failure_message(found))
        # A role that answers an error of its own module with other words has said what that error means.
        self._failures = [one for one in self._failures if not one.is_replaced_by(host, message)]
        failure = TaskFailure(
            host,
            _find_task_host(result),
            _format_task_name(result),
            message,
            format_failure_details(found),
            "error_code" in found,
        )
        self._failures.append(failure)

    def _print_failures(self, repeated: t.Collection[str], failed: t.Collection[str]) -> None:
        """Print what the failures add to the summary, and to each other. They are red if their host has failed."""
        said = list(repeated)
        for failure in self._failures:
            lines = failure.message.split("\n")
            if all(any(line in text for text in said) for line in lines):
                lines = []
            if not lines and not failure.facts:
                continue
            said += lines
            color = constants.COLOR_ERROR if failure.host in failed else constants.COLOR_CHANGED
            self._print(self._wrapped(f"Failed on {failure.place}: {failure.task}"), color)
            self._print(wrap_messages(self._run, [f"  {line}" for line in lines], self._run.columns), color)
            self._print([f"  {line}" for line in failure.facts], color)
        self._failures = []

    # -- the screen ----------------------------------------------------------------------------------------------------

    def _print_summary(self, failed: t.Collection[str]) -> None:
        run_summary = summary.build_run_summary(self._run, failed)
        why = "waits for you" if summary.is_waiting_for_operator(self._run, failed, run_summary) else ""
        for host in list(self._steps):
            self._end_step(host, is_done=False, why=why)
        self._end_line()
        repeated = summary.list_summarised_lines(self._run, failed, run_summary)
        self._print_messages(self._waiting, repeated)
        self._print_failures(repeated, failed)
        if self._run.check or context.CLIARGS.get("diff"):
            self._print([row for line in summary.format_changed_tasks(self._run) for row in self._wrapped(line)])
        self._print([BANNER if self._has_printed else f"\n{BANNER}"])
        stdout_owner.print_summary(run_summary)
        sys.stdout.flush()

    def _wrapped(self, line: str) -> list[str]:
        return textwrap.wrap(line, self._run.columns, subsequent_indent="    ", break_on_hyphens=False)

    def _open_line(self, step: RunningStep) -> None:
        """Print the title of a step. A terminal would break a long one inside a word."""
        rows = [step.title]
        if width := stdout_owner.read_terminal_width():
            room = width - len(" ... 9 min 59 s")
            rows = textwrap.wrap(
                step.title, room, subsequent_indent="  ", break_on_hyphens=False, break_long_words=False
            )
        self._display.display("\n".join(rows) + " ...", newline=False, screen_only=True)

    def _end_line(self) -> None:
        if self._has_placeholder:
            self._has_placeholder = False
            self._display.display(f"{' ' * len(_PLACEHOLDER)}\r", newline=False, screen_only=True)
        if self._open:
            self._open = None
            self._display.display("", screen_only=True)

    def _print(self, lines: t.Iterable[str], color: str | None = None) -> None:
        for line in lines:
            stdout_owner.print_message(line, color)
            self._has_printed = True
        # A pipe to tee would get the lines only at the end.
        sys.stdout.flush()


def _includes_file(found: t.Mapping[str, t.Any], loop_variable: str, *beginnings: str) -> bool:
    """Return whether a result is an item of this loop, and the name of its file has one of these beginnings."""
    is_of_loop = found.get("ansible_loop_var") == mask_secrets(loop_variable)
    return is_of_loop and found[loop_variable].startswith(tuple(map(mask_secrets, beginnings)))


def _format_task_name(result: t.Any) -> str:
    task = read_result_attribute(result, "task")
    return terminal.strip_time_limit(terminal.format_terminal_text(task.name or task.action))


def _find_task_host(result: t.Any) -> str:
    """Return the host on which a task ran, or that of the play if a loop had several."""
    return str(read_result_attribute(result, "host").name if "{{" in read_task_host(result) else read_task_host(result))
