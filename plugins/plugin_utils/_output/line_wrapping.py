# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Wraps text for a terminal, and puts each command on its own line so that it can be pasted. No side effects."""

from __future__ import annotations

import re
import textwrap
import typing as t
from datetime import datetime

from ...module_utils._base.output.playbook_commands import THIS_RUN, AnsibleCommand
from ...module_utils._base.output.time_spans import format_moment
from .._common import awx_launch
from .._common.entry_wording import Clause
from .._common.pasteable_commands import RunInvocation, describe_omitted_options, format_pasteable_command
from .._common.terminal import format_terminal_text

#: Width of a line, unless the terminal is narrower. Commands and addresses are not wrapped.
COLUMNS = 100
#: Text in quotes, as ``shlex.quote`` writes it, and an option that sets variables
_QUOTED = r"""'[^']*'(?:"'"'[^']*')*"""
OPTION = rf"""-e (?:"(?:\\.|[^"\\])*"|{_QUOTED}|\S*[^\s.,;])"""
#: Other text that operators copy, which must stay on one line
_COPIED = re.compile(
    rf"(?<!\S){OPTION}|ssh \S+ sudo \w+|ansible-(?:galaxy|vault)(?: \S+){{3}}|kubectl [^;]* --overwrite"
    r'|\{"dsm_[^{}]*\}|dsm_\w+: "[^"]*"'
)
#: A full stop that would be copied along with the address or option before it
_COPIED_STOP = re.compile(r"(https://\S+|-e \S+)\.$")
#: The line of a command, and one word of it for a shell
_COMMAND_LINE = re.compile(r"    (ansible(-playbook)? -i|\./recover\.sh) ")
_SHELL_WORD = r"""(?:[^ '"\\]|\\.|'[^']*'|"(?:\\.|[^"\\])*")+"""
#: An option with its value, or any other word
_ARGUMENT = re.compile(rf"-{_SHELL_WORD} (?!-){_SHELL_WORD}|{_SHELL_WORD}")
_PROGRAM_AT_LINE_START = re.compile(r"^(\s*)(?=ansible(-playbook)?\s+-|\./recover\.sh\s)")
#: A timestamp within a sentence. Values and examples keep the form in which operators type them.
_TIME_IN_A_SENTENCE = re.compile(
    r"\b((?:after|and|at|before|between|from|of|on|since|taken|until) )(\d{4}-\d\d-\d\d)(?:(T[\d:]{8})Z|(?![\w-]| \d))"
)
_CONTINUED = " \\"
#: A command is the only kind of line with exactly this indentation.
COMMAND_INDENT = "    "


def wrap_messages(start: RunInvocation, clauses: t.Iterable[Clause], columns: int) -> list[str]:
    """Wrap unlabelled messages, adding a reminder if any options were omitted from their commands."""
    wrapper = LineWrapper(start, columns)
    lines = []
    for clause in clauses:
        for line in split_clause(clause):
            lines += wrapper.wrap(line, "", "  ")
    return [*lines, *wrapper.wrap_omitted_options("")]


def split_clause(clause: Clause) -> list[Clause]:
    """Return a clause for each line of text. The commands follow the last line."""
    *earlier, last = [line for line in format_terminal_text(clause.text).split("\n") if line.strip()] or [""]
    return [*map(Clause, earlier), clause._replace(text=last)]


def is_command_line(line: str) -> bool:
    """Return whether a wrapped line is a command or an AWX launch instruction."""
    return line.startswith(COMMAND_INDENT) and not line.startswith(f"{COMMAND_INDENT} ")


def break_command_line(line: str, columns: int) -> list[str]:
    """Split a command into rows with shell continuations. A single long option is not split."""
    if len(line) <= columns or not _COMMAND_LINE.match(line):
        return [line]
    program, *arguments = _ARGUMENT.findall(line)
    has_open_quote = " ".join([program, *arguments]) != line.lstrip()
    if has_open_quote:
        return [line]
    rows = [f"    {program}"]
    for argument in arguments:
        if len(f"{rows[-1]} {argument}{_CONTINUED}") <= columns:
            rows[-1] += f" {argument}"
        else:
            rows[-1] += _CONTINUED
            rows.append(f"      {argument}")
    return rows


def _name_own_groups(text: str, start: RunInvocation) -> str:
    """Replace the default group names in module messages with the site's own group names."""
    return re.sub(r"(?<![\w/=])dsm_\w+", lambda word: start.group_names.get(word[0], word[0]), text)


class LineWrapper:
    """Wraps the lines of a summary, keeping track of commands so that none is printed twice."""

    def __init__(self, start: RunInvocation, columns: int) -> None:
        self._start = start
        self._columns = columns
        #: The sorted words of each command so far
        self._commands: set[str] = set()

    def wrap(self, clause: Clause, prefix: str, indent: str) -> list[str]:
        """Wrap a line of text, starting with ``prefix`` and continuing with ``indent``, and append its commands."""
        text = _name_own_groups(clause.text, self._start)
        commands = list(clause.shell)
        if clause.command:
            whole = format_pasteable_command(self._start, clause.command)
            if whole in (awx_launch.IN_A_LATER_STEP, awx_launch.NOT_NOW):
                text = f"{text.rstrip()} {whole}."
            elif self._is_new(whole):
                commands.append(whole)
            else:
                text = f"{text.rstrip(': ')} (use the {self._name(clause.command)} above)."
        # A line break in a command would let a host's output begin a line of its own.
        printed = [COMMAND_INDENT + format_terminal_text(command).replace("\n", "\\x0a") for command in commands]
        return [*map(_mark_as_text, _wrap_text(text, prefix, indent, self._columns)), *printed]

    def wrap_omitted_options(self, indent: str) -> list[str]:
        """Return a reminder about any options omitted from the commands printed so far."""
        if not self._commands:
            return []
        return _wrap_text(describe_omitted_options(self._start), indent, indent or "  ", self._columns)

    def _is_new(self, whole: str) -> bool:
        words = " ".join(sorted(whole.split()))
        is_new = words not in self._commands
        self._commands.add(words)
        return is_new

    def _name(self, command: AnsibleCommand) -> str:
        if self._start.template and command.playbook == THIS_RUN:
            return "launch"
        name = self._start.playbook if command.playbook == THIS_RUN else command.playbook or "ansible"
        return f"{name} command"


def _mark_as_text(line: str) -> str:
    """Keep a line of text from posing as a command. The text may quote a file name or a host's output."""
    if is_command_line(line):
        line = f" {line}"
    return _PROGRAM_AT_LINE_START.sub(r"\1# ", line)


def _spell_time(found: t.Match[str]) -> str:
    try:
        return found[1] + format_moment(datetime.fromisoformat(found[2] + (found[3] or "")), clock=bool(found[3]))
    except ValueError:
        return found[0]


def _wrap_text(words: str, prefix: str, indent: str, columns: int) -> list[str]:
    """Wrap text into lines. Unlabelled table rows are not wrapped, to preserve their alignment."""
    if words.count("  ") > 2 and not prefix:
        return [words.rstrip()]
    words = _TIME_IN_A_SENTENCE.sub(_spell_time, words)
    text = _COPIED_STOP.sub(r"\1", words.strip() if prefix else words.rstrip())
    glued = _COPIED.sub(lambda copied: copied[0].replace(" ", "\0"), text)
    wrapper = textwrap.TextWrapper(columns, prefix, indent, break_long_words=False, break_on_hyphens=False)
    return [line.replace("\0", " ") for line in wrapper.wrap(glued)]
