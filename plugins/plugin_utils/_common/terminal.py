# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Makes messages and task names safe to print in a terminal. No side effects."""

from __future__ import annotations

import re
import typing as t

#: Characters with which the output of a host could move the cursor, reorder text or change colours.
#: Tabs and line ends are harmless.
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u2069]")
#: The time limit at the end of a long-running task's name
_TIME_LIMIT = re.compile(r" \(at most [^()]+\)$")


def format_terminal_text(message: t.Any) -> str:
    """Convert a string or list of lines to a single string, escaping control characters."""
    lines = message if isinstance(message, (list, tuple)) else [message]
    text = "\n".join(str(line) for line in lines)
    return _CONTROL.sub(lambda found: _escape(found[0]), text)


def _escape(character: str) -> str:
    return f"\\x{ord(character):02x}" if ord(character) < 0x100 else ascii(character)[1:-1]


def format_terminal_diff(diff: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Escape control characters in a task's ``diff``. Mappings are left for Ansible to escape."""
    return {key: format_terminal_text(value) if isinstance(value, str) else value for key, value in diff.items()}


def strip_time_limit(task: str) -> str:
    """Remove the trailing time limit from a task name."""
    return _TIME_LIMIT.sub("", task)
