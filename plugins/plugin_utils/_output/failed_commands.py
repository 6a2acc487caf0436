# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Quotes command and module errors in messages. These messages are shown and recorded despite ``no_log``."""

from __future__ import annotations

import typing as t

from ansible import constants

from ...module_utils._base.filesystem.text_encoding import list_printed_lines
from ...module_utils._base.problems import Way
from ...module_utils._base.process.site_commands import HIDDEN_OUTPUT, SiteCommand, redact_secrets
from .._common.entry_wording import format_cause
from .._common.failures import list_failed_items, read_failure
from .._common.reason_wording import build_failure_result
from .._common.site_task_files import read_task_error_line
from .._common.summary_fields import list_entry_ways

Data = t.Mapping[str, t.Any]
#: Characters of the output that are repeated
_TAIL = 600


def quote_output(printed: str) -> str:
    """Return external output for use in a message, or a placeholder if ``no_log`` is enabled globally."""
    return HIDDEN_OUTPUT if constants.DEFAULT_NO_LOG else printed


def quote_task_error(result: Data) -> str:
    """Return the last line of a task's error, for use in a message."""
    return quote_output(read_task_error_line(result))


def read_step_failure(result: Data, task: Data) -> dict[str, t.Any]:
    """Return a rescued failure as data for ``refuse``, and as plain text in ``msg``.

    A rescue receives the result uncensored. The modules of this collection respect ``no_log`` themselves.
    """
    if _is_foreign(result) and is_hidden(result, task):
        said = quote_output(str(result.get("msg") or "no reason was given"))
        return build_failure_result({"msg": f"The task '{task.get('name')}' failed: {said}"})
    return build_failure_result(result)


def describe_cause(result: Data) -> str:
    """Return the error of one of this collection's modules without its fix, for use in another message."""
    if not result.get("msg"):
        return "no response"
    return "; ".join(format_cause(problem).rstrip(".") for problem in read_failure(result).problems)


def list_fixes(result: Data, task: Data | None = None) -> list[Way]:
    """Return the ways that one of this collection's modules has offered, for use in another problem."""
    if _is_foreign(result) or is_hidden(result, task or {}):
        return []
    failure = read_failure(result)
    return list(dict.fromkeys([*list_entry_ways(failure.problems), *failure.ways]))


def _is_foreign(result: Data) -> bool:
    return "error_code" not in result and "is_refusal" not in result


def is_hidden(result: Data, task: Data) -> bool:
    """Return whether ``no_log`` applies to a failed task or to one of its loop items."""
    return bool(task.get("no_log")) or any(end.get("_ansible_no_log") for end in (result, *list_failed_items(result)))


def describe_failed_commands(result: Data, steps: t.Sequence[Data]) -> str:
    """Return the exit status and the end of the output of each failed step.

    The task always sets ``no_log``, because its arguments may be secrets. That setting alone does not hide the output.

    :param result: the result of a ``command`` task that ran a single step or looped over several
    :param steps: the steps, each with a ``name`` and an ``argv``
    """
    ends = result.get("results") or [result]
    return " ".join(
        _describe_failed_step(step, end) for step, end in zip(steps, ends, strict=False) if end.get("failed")
    )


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
