# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines which callback writes to standard output, and prints text for the summary and the ``show`` module."""

from __future__ import annotations

import contextlib
import functools
import os
import sys
import typing as t

from ansible import constants
from ansible.plugins.loader import callback_loader
from ansible.utils.display import Display

from .._common.summary_fields import BAD, CAUTION
from .line_wrapping import COLUMNS, break_command_line, is_command_line
from .summary import RunSummary

STEPS = "kmsops.fortanix_dsm.steps"
#: The directory of the collection's playbooks
_PLAYBOOKS = os.path.normpath(os.path.join(os.path.realpath(__file__), "../../../../playbooks"))
#: Some terminals claim to have no columns at all.
_NARROWEST = 40


def read_playbook_path(playbook: t.Any) -> str:
    """Return the path of a playbook object that was passed to a callback."""
    return str(playbook._file_name)


def is_collection_playbook(playbook: t.Any) -> bool:
    """Return whether a playbook belongs to the collection, as opposed to merely importing one of its playbooks."""
    return os.path.dirname(os.path.realpath(read_playbook_path(playbook))) == _PLAYBOOKS


def is_collection_file(path: str) -> bool:
    """Return whether a file belongs to a playbook or a role of the collection."""
    return os.path.realpath(path).startswith((f"{_PLAYBOOKS}/", f"{os.path.dirname(_PLAYBOOKS)}/roles/"))


def is_steps_callback_active() -> bool:
    """Return whether ``steps`` is the stdout callback."""
    return _list_stdout_callbacks()[:1] == [STEPS]


def shows_only_steps(playbook: t.Any) -> bool:
    """Return whether ``steps`` replaces Ansible's usual output for this playbook."""
    return is_steps_callback_active() and is_collection_playbook(playbook) and not Display().verbosity


def print_message(text: str, color: str | None = None) -> None:
    """Print text for the operator. It goes to standard error if standard output may be parsed, as with JSON."""
    stderr = _prints_to_stderr()
    on_screen = break_long_commands(text, 2 if stderr else 1)
    is_broken = on_screen != text
    Display().display(on_screen, color=color, stderr=stderr, screen_only=is_broken)
    if is_broken:
        log_message(text)


def print_summary(summary: RunSummary) -> None:
    """Print the lines of a summary. In a terminal, the result, errors and warnings get Ansible's colours."""
    colors = _choose_colors(summary.fields.severity) if _is_terminal(2 if _prints_to_stderr() else 1) else {}
    for block in summary.blocks:
        for line in block.lines:
            print_message(line, None if is_command_line(line) else colors.get(block.field))


def _choose_colors(severity: str) -> dict[str, str]:
    of_result = {BAD: constants.COLOR_ERROR, CAUTION: constants.COLOR_CHANGED}.get(severity, constants.COLOR_OK)
    return {"result": of_result, "error": constants.COLOR_ERROR, "warning": constants.COLOR_WARN}


def _prints_to_stderr() -> bool:
    return "default" not in _list_stdout_callbacks()


def _is_terminal(descriptor: int) -> bool:
    """Return whether an operator is reading this output. ansible-runner's terminal does not count, as it only feeds a
    log.
    """
    return os.isatty(descriptor) and "AWX_ISOLATED_DATA_DIR" not in os.environ


def break_long_commands(text: str, descriptor: int) -> str:
    """Break long commands to fit the terminal on this file descriptor. Commands written to a pipe stay on one line."""
    width = read_terminal_width(descriptor)
    return "\n".join(row for line in text.split("\n") for row in break_command_line(line, width)) if width else text


def read_terminal_width(descriptor: int = 1) -> int | None:
    """Return the width of the terminal that an operator is reading, if there is one."""
    if not _is_terminal(descriptor):
        return None
    width = os.get_terminal_size(descriptor).columns
    return width if width >= _NARROWEST else None


def log_message(text: str) -> None:
    """Write text only to the ``log_path`` file."""
    Display().display(text, log_only=True)


def attach_artefacts(artefacts: t.Mapping[str, t.Any]) -> t.ContextManager[t.Any]:
    """Return a context in which printed text passes the job's artefacts to AWX.

    ``set_stats`` cannot do that: no task runs after a failure, and ansible-runner sends the statistics before any other
    callback receives them. AWX keeps the ``artifact_data`` of the last event that has any.
    """
    callback = callback_loader.get(constants.DEFAULT_STDOUT_CALLBACK, class_only=True)
    events = getattr(sys.modules.get(callback.__module__), "event_context", None)
    add_to_events = getattr(events, "set_local", None)
    return add_to_events(artifact_data=artefacts) if add_to_events else contextlib.nullcontext()


def read_wrap_width() -> int:
    """Return the width at which text is wrapped."""
    width = os.get_terminal_size(1).columns if os.isatty(1) else COLUMNS
    return min(width, COLUMNS) if width >= _NARROWEST else COLUMNS


@functools.cache
def _list_stdout_callbacks() -> list[str]:
    """Return the names of the stdout callback and its base classes."""
    callback = callback_loader.get(constants.DEFAULT_STDOUT_CALLBACK, class_only=True)
    return [getattr(one, "CALLBACK_NAME", "") for one in callback.__mro__] if callback else []
