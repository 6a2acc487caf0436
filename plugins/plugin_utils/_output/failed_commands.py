# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Quotes command and module errors in messages. These messages are shown and recorded despite ``no_log``."""

from __future__ import annotations

import typing as t

from ansible import constants

from ...module_utils._base.filesystem.text_encoding import list_printed_lines
from ...module_utils._base.process.site_commands import HIDDEN_OUTPUT, SiteCommand, redact_secrets
from ...module_utils._base.settings.site_task_files import read_task_error_line
from ...module_utils._lifecycle.reason_wording import build_failure_result

Data = t.Mapping[str, t.Any]
#: Characters of the output that are repeated
_TAIL = 600


def quote_output(printed: str) -> str:
    """Return external output for use in a message, or a placeholder if ``no_log`` is enabled globally."""
    return HIDDEN_OUTPUT if constants.DEFAULT_NO_LOG else printed


def quote_task_error(result: Data) -> str:
    """Return the last line of a task's error, for use in a message."""
    return quote_output(read_task_error_line(result))


def describe_step_failure(result: Data, task: Data) -> str:
    """Return a task's error with its fix. The modules of this collection respect ``no_log`` themselves."""
    is_foreign = "error_code" not in result and "is_refusal" not in result
    if not is_foreign:
        return str(build_failure_result(result)["msg"])
    said = str(result.get("msg", task.get("name", "")))
    return f"The task '{task.get('name')}' failed: {quote_output(said)}" if task.get("no_log") else said


def describe_failed_commands(result: Data, steps: t.Sequence[Data]) -> str:
    """Return the exit status and the end of the output of each failed step.

    The task always sets ``no_log``, because its arguments may be secrets. That setting alone does not hide the output.

    :param result: the result of a ``command`` task that ran a single step or looped over several
    :param steps: the steps, each with a ``name`` and an ``argv``
    """
    ends = result.get("results") or [result]
    return " ".join(_describe_failed_step(step, end) for step, end in zip(steps, ends) if end.get("failed"))


def _describe_failed_step(step: Data, end: Data) -> str:
    argv = step.get("argv") or [""]
    command = SiteCommand([argv] if isinstance(argv, str) else argv)
    has_run = bool(end.get("start"))
    if has_run:
        how = f"ended with exit code {end.get('rc')}"
    elif "cmd" in end:
        # Only the module itself names the command, so it has answered.
        how = "did not run"
    else:
        how = "returned no result, but may have run"
    printed = f"{end.get('stdout') or ''} {end.get('stderr') or ''}".strip()
    said = printed or ("no output" if has_run else str(end.get("msg")))
    # A colour code in the middle of a secret would prevent its redaction.
    said = "\n".join(list_printed_lines(redact_secrets(said, command.possible_secrets)))
    last_words = " ".join(redact_secrets(said, command.possible_secrets).split())[-_TAIL:]
    quoted = HIDDEN_OUTPUT if end.get("inherits_no_log") else quote_output(last_words.rstrip("."))
    return f"{step.get('name')} ({command.shown[0]}) {how}: {quoted}."
