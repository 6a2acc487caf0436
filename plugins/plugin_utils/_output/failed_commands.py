# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes why a command of the site has failed. Its task has ``no_log``, because arguments may be secrets."""

from __future__ import annotations

import typing as t

from ...module_utils._base.filesystem.text_encoding import list_printed_lines
from ...module_utils._base.process.site_commands import SiteCommand, redact_secrets

Data = t.Mapping[str, t.Any]
#: Characters of the output that are repeated
_TAIL = 600


def describe_failed_commands(result: Data, steps: t.Sequence[Data]) -> str:
    """Return how each step that has failed has ended, and what it has printed last.

    :param result: of a task with module ``command``, which has run one step or a loop of them
    :param steps: each with ``name`` and ``argv``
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
        how = "gave no result, and may have run"
    printed = f"{end.get('stdout') or ''} {end.get('stderr') or ''}".strip()
    said = printed or ("no output" if has_run else str(end.get("msg")))
    # A colour in the middle of a secret would keep it from being found.
    said = "\n".join(list_printed_lines(redact_secrets(said, command.possible_secrets)))
    last_words = " ".join(redact_secrets(said, command.possible_secrets).split())[-_TAIL:]
    return f"{step.get('name')} ({command.shown[0]}) {how}: {last_words.rstrip('.')}."
