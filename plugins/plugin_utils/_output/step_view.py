# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Prints the output of the ``steps`` callback. The output is driven by task results, never by task names."""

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

from ...module_utils._base.output.formatting import format_seconds
from ...module_utils._base.problems import Problem
from .._common import terminal
from .._common.entry_wording import Clause, format_cause, format_label, word_entry
from .._common.summary_fields import LABELS, Entry
from . import stdout_owner, summary
from .line_wrapping import wrap_messages
from .masked_secrets import mask_secrets
from .summarizer import Summarizer
from .summary_layout import BANNER
from .task_results import (
    TaskMessage,
    format_failure_details,
    read_result_attribute,
    read_returned_values,
    read_task_failure,
    read_task_host,
    read_task_messages,
)

#: The loop variable with which role carry_out includes the files of a round, and the folder of the step files
ROUND_FILE, STEP_FOLDER = "__carry_out_part", "steps/"
#: The file that copies a backup, and the loop variable with which it includes the rest of its round
COPY_FILE, LATER_FILE = "copy_backup", "__carry_out_later_part"
#: Shown in a terminal until the first line of output replaces it
_PLACEHOLDER = "Querying the hosts ..."
PAUSE = ("ansible.builtin.pause", "ansible.legacy.pause", "pause")
#: Fields in which a role reports its own work. During a step, the step's line replaces them.
_OF_A_ROLE = ("result", "backups", "table", "plan", "next")
#: The option of module ``show`` that is not a field of the summary
_DETAILS = "details"


@dataclass(eq=False)
class RunningStep:
    """A step that is in progress."""

    title: str
    #: The number of the last step in its round, and the total number of steps
    position: list[int]
    began: float


class TaskFailure(t.NamedTuple):
    """A failed task. Whether its host recovers is only known at the end of the run."""

    #: the host of the play, and the one on which the task ran
    host: str
    place: str
    task: str
    problems: tuple[Problem, ...]
    facts: list[str]
    #: Whether a module of this collection reported the failure. If so, a role may have expected it.
    has_code: bool

    def is_replaced_by(self, host: str, later: t.Sequence[Problem]) -> bool:
        """Return whether a role has failed with its own problems instead of passing this failure on."""
        return self.has_code and not self.facts and self.host == host and set(self.problems).isdisjoint(later)


class PendingMessage(t.NamedTuple):
    """The entries of one field that a task has shown."""

    field: str
    entries: t.Sequence[Entry]
    #: Whether the summary will repeat them however the run ends
    is_lasting: bool


class StepView(Summarizer):
    """Prints the steps of one playbook, and ends with its summary.

    A message is held back until the run prints something else. If the run ends first, the lines that the summary
    repeats are omitted. Lasting messages always wait for the summary. Step lines replace the plan's list of steps.
    """

    def __init__(self) -> None:
        self._display = Display()
        #: Progress lines are printed by another thread.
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
        self._printed: set[Entry] = set()
        self._has_placeholder = os.isatty(1)

    # -- events --------------------------------------------------------------------------------------------------------

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """Print a placeholder, so that the screen is not empty while lost hosts time out."""
        super().v2_playbook_on_start(playbook)
        self._sign_of_life.begin(self._run.playbook)
        if self._has_placeholder:
            self._display.display(f"{_PLACEHOLDER}\r", newline=False, screen_only=True)
            sys.stdout.flush()

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        """End any step that the previous play left unfinished."""
        for host in list(self._steps):
            self._end_step(host, is_done=False)
        super().v2_playbook_on_play_start(play)

    def v2_playbook_on_task_start(self, task: t.Any, is_conditional: bool) -> None:
        """Record the task's name. Progress lines continue to count the time of the whole step."""
        self._task = terminal.format_terminal_text(mask_secrets(task.name or task.action))
        if task.action in PAUSE:
            self.make_room()

    def v2_playbook_on_handler_task_start(self, task: t.Any) -> None:
        """Treat a handler like a task."""
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_item_on_ok(self, result: t.Any) -> None:
        """Start a step when its task file is included."""
        super().v2_runner_item_on_ok(result)
        found = read_returned_values(result)
        host = read_result_attribute(result, "host").name
        if _includes_file(found, ROUND_FILE, STEP_FOLDER, COPY_FILE):
            self._begin_step(host, self._plans[host]["round"]["title"])
        elif _includes_file(found, LATER_FILE, STEP_FOLDER):
            self._end_step(host, is_done=True)
            self._begin_step(host, self._plans[host]["round"]["then"]["title"])

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """Record a plan, or queue the messages of a task."""
        super().v2_runner_on_ok(result)
        found, action, host = (
            read_returned_values(result),
            read_result_attribute(result, "task").action,
            read_result_attribute(result, "host").name,
        )
        # A status query, such as the one after a failure, does not end a step.
        if action == "kmsops.fortanix_dsm.round_plan" and "round" in found and not found["state"]:
            self._note_plan(host, found)
        for message in read_task_messages(result):
            self._queue_message(host, message)

    def _queue_message(self, host: str, message: TaskMessage) -> None:
        for field in LABELS:
            if entries := getattr(message.fields, field):
                self._show(host, PendingMessage(field, entries, message.is_lasting))
        if message.details and not message.details_are_extra:
            self._show(host, PendingMessage(_DETAILS, message.details, is_lasting=False))
        if message.shows_at_once:
            self.make_room()

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        """Record a failure unless it is ignored."""
        super().v2_runner_on_failed(result, ignore_errors)
        if not ignore_errors:
            self._note_failure(result)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        """Record a fatal connection failure. The summary lists the unreachable hosts that were ignored."""
        super().v2_runner_on_unreachable(result)
        if not read_result_attribute(result, "task").ignore_unreachable:
            self._note_failure(result)

    # -- steps ---------------------------------------------------------------------------------------------------------

    def _note_plan(self, host: str, planned: t.Mapping[str, t.Any]) -> None:
        """End the current step. It succeeded if the new plan follows it, and stopped if a failure came first."""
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
            # Show earlier failures now, because they explain why the run continues with a long clean-up.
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
        """End the current line and print the queued messages, before other output follows."""
        with self._lock:
            self._end_line()
            outcomes = [shown for shown in self._waiting if shown.is_lasting and self._has_begun_a_step]
            self._print_messages([shown for shown in self._waiting if shown not in outcomes], repeated=())
            self._waiting = outcomes

    def print_differences(self, result: t.Any, differences: str) -> None:
        """Print a task's changes for ``--diff``."""
        with self._lock:
            self.make_room()
            self._print([f"On {_find_task_host(result)}: {_format_task_name(result)}", differences.rstrip("\n")])

    def _print_messages(self, messages: t.Iterable[PendingMessage], repeated: t.Collection[Entry]) -> None:
        left_out = {*repeated, *self._list_reworded_lines()}
        for shown in messages:
            label = format_label(shown.field) if shown.field in LABELS else ""
            clauses = []
            for entry in shown.entries:
                parts = entry.split("\n") if isinstance(entry, str) else [entry]
                if new := [part for part in parts if part not in left_out]:
                    self._printed.update(new)
                    first, *others = [clause for part in new for clause in word_entry(part)]
                    clauses += [first._replace(text=label + first.text), *others]
            color = constants.COLOR_WARN if shown.field == "warning" else None
            self._print(wrap_messages(self._run, clauses, self._run.columns), color)

    def _list_reworded_lines(self) -> t.Iterator[str]:
        """Yield the plan lines that the step lines or the summary replace."""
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
        problems = read_task_failure(found).problems
        # If a role fails with its own message after a module error, that message replaces the error.
        self._failures = [one for one in self._failures if not one.is_replaced_by(host, problems)]
        failure = TaskFailure(
            host,
            _find_task_host(result),
            _format_task_name(result),
            problems,
            format_failure_details(found),
            "error_code" in found,
        )
        self._failures.append(failure)

    def _print_failures(self, repeated: t.Collection[Entry], failed: t.Collection[str]) -> None:
        """Print the failure details that are not shown elsewhere. They are red if the host did not recover."""
        said = set(repeated)
        for failure in self._failures:
            # A role that explains another module's error quotes it.
            quotes = [entry.message for entry in said if isinstance(entry, Problem)]
            new = [one for one in failure.problems if not any(one.message in quote for quote in quotes)]
            if not new and not failure.facts:
                continue
            said.update(new)
            lines = [Clause(f"  {line}") for problem in new for line in format_cause(problem).split("\n")]
            color = constants.COLOR_ERROR if failure.host in failed else constants.COLOR_CHANGED
            self._print(self._wrapped(f"Failed on {failure.place}: {failure.task}"), color)
            self._print(wrap_messages(self._run, lines, self._run.columns), color)
            self._print([f"  {line}" for line in failure.facts], color)
        self._failures = []

    # -- the screen ----------------------------------------------------------------------------------------------------

    def _print_summary(self, failed: t.Collection[str]) -> None:
        run_summary = summary.build_run_summary(self._run, failed)
        why = "waits for you" if summary.is_waiting_for_operator(self._run, failed, run_summary) else ""
        for host in list(self._steps):
            self._end_step(host, is_done=False, why=why)
        self._end_line()
        repeated = summary.list_summarised_entries(self._run, failed, run_summary)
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
        """Print a step's title, wrapped so that the terminal does not split a word."""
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
        # Without a flush, a pipe to tee would only get the lines at the end.
        sys.stdout.flush()


def _includes_file(found: t.Mapping[str, t.Any], loop_variable: str, *beginnings: str) -> bool:
    """Return whether a result is an item of this loop whose file name starts with one of the given prefixes."""
    is_of_loop = found.get("ansible_loop_var") == mask_secrets(loop_variable)
    return is_of_loop and found[loop_variable].startswith(tuple(map(mask_secrets, beginnings)))


def _format_task_name(result: t.Any) -> str:
    task = read_result_attribute(result, "task")
    return terminal.strip_time_limit(terminal.format_terminal_text(task.name or task.action))


def _find_task_host(result: t.Any) -> str:
    """Return the host on which a task ran, or the play's host if a loop had several delegates."""
    return str(read_result_attribute(result, "host").name if "{{" in read_task_host(result) else read_task_host(result))
