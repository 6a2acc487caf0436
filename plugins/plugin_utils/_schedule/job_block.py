# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Updates the managed jobs in a crontab block while preserving the user's own lines. No side effects."""

from __future__ import annotations

import re
import typing as t
from collections import Counter

from .crontab_text import COLLECTION, is_extra_run
from .job_times import has_generated_times
from .second_store_jobs import SecondStore

NOTICE = (
    "# Managed by schedule_jobs, which overwrites its own job lines. "
    "It keeps lines that you add, and jobs that you comment out."
)
#: A call of the job script, which may be commented out. The script's path may be quoted.
_SCRIPT_CALL = re.compile(
    r"(?P<comment>\s*#.*?)??\s*(?P<times>@\w+|[\d*][^\s#]*(?:\s+\S+){4})\s+"
    rf"(?P<start>/bin/sh .*?/\.kmsops/jobs/(?P<folder>[\w.-]+)/run'?) {re.escape(COLLECTION)}\.(?P<playbook>\w+)"
    r"(?P<options>.*?)\s*"
)
#: Any comment that contains a call of the job script, even one that the user has edited
_DISABLED_CALL = re.compile(rf"\s*#.*/run'? {re.escape(COLLECTION)}\.(?P<playbook>\w+)(?P<options>.*)")


class ScriptCall(t.NamedTuple):
    """A crontab line that runs a playbook through the job script."""

    #: the line's position in its block
    position: int
    #: the text that disables the line, such as ``# paused: ``; empty if the line is active
    comment: str
    #: the job's name, which is usually that of its playbook
    name: str
    times: str
    #: the name of the script's directory
    folder: str
    #: the command without its playbook. All jobs that one run has written share it.
    command: tuple[str, str]


def list_script_calls(lines: t.Iterable[str], second_store: SecondStore) -> list[ScriptCall]:
    """Return the active and the disabled calls of the job script."""
    calls = []
    for position, line in enumerate(lines):
        if found := _SCRIPT_CALL.fullmatch(line):
            comment = line[: found.start("times")] if found["comment"] else ""
            times = " ".join(found["times"].split())
            name, options = second_store.identify_job(found["playbook"], found["options"])
            calls.append(ScriptCall(position, comment, name, times, found["folder"], (found["start"], options)))
    return calls


class JobBlock:
    """The lines between the markers of one block.

    :param wanted: the line that this run would write for each job
    """

    def __init__(self, lines: t.Sequence[str], wanted: t.Mapping[str, str], second_store: SecondStore) -> None:
        self._lines = list(lines)
        self._second_store = second_store
        existing, new = list_script_calls(lines, second_store), list_script_calls(wanted.values(), second_store)
        #: for each job, the line that an earlier run wrote. It may have been commented out since.
        self.managed = _find_managed_calls(existing, new)

    def list_user_lines(self) -> list[str]:
        """Return the lines that ``schedule_jobs`` did not write."""
        managed = {call.position for call in self.managed.values()}
        return [line for position, line in enumerate(self._lines) if position not in managed and not _is_notice(line)]

    def list_disabled_jobs(self) -> set[str]:
        """Return the jobs whose regular line is commented out."""
        active = {name for name, call in self.managed.items() if not call.comment}
        disabled = set()
        for line in self._lines:
            found = _DISABLED_CALL.match(line)
            if found and not is_extra_run(line):
                name, _options = self._second_store.identify_job(found["playbook"], found["options"])
                disabled.add(name)
        return disabled - active

    def update_lines(self, active: t.Mapping[str, str], wanted: t.Mapping[str, str]) -> list[str]:
        """Return the new lines of the block. Existing lines keep their order, so comments stay next to their jobs.

        :param active: the lines of the jobs to schedule, keyed by job
        :param wanted: the lines of all jobs. A disabled line is updated too, so that it works when it is uncommented.
        """
        managed = {call.position: call for call in self.managed.values()}
        lines = [NOTICE, *(line for name, line in active.items() if name not in self.managed)]
        for position, line in enumerate(self._lines):
            call = managed.get(position)
            if call is None:
                if not _is_notice(line):
                    lines.append(line)
            elif call.comment:
                lines.append(call.comment + wanted[call.name])
            elif call.name in active:
                lines.append(active[call.name])
        return lines


def _find_managed_calls(calls: t.Sequence[ScriptCall], wanted: t.Sequence[ScriptCall]) -> dict[str, ScriptCall]:
    """Identify the managed call for each job.

    A managed call has generated times and uses the same command as the other jobs.
    """
    regular = [call for call in calls if not is_extra_run(call.command[1])]
    generated = [call for call in regular if has_generated_times(call.name, call.times)]
    commands = Counter(call.command for call in generated)
    # If the earlier run had other options, its command is the one that most jobs share.
    current = wanted[0].command
    command = current if current in commands else max(commands, key=commands.__getitem__, default=current)
    managed = {}
    for new in wanted:
        candidates = [call for call in generated if call.name == new.name and call.command == command]
        unchanged = [call for call in candidates if call.times == new.times]
        unchanged_and_active = [call for call in unchanged if not call.comment]
        if candidates:
            managed[new.name] = (unchanged_and_active or unchanged or candidates)[0]
    return managed


def _is_notice(line: str) -> bool:
    return line.strip() == NOTICE
