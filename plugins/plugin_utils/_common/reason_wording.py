# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats reasons for playbooks, each on one line with its code, message and fix. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import Problem, format_fix, format_problem
from ...module_utils._base.reasons import Codes, build_override_command, parse_accepted_codes
from .failures import Failure, merge_failures, read_failure

Given = t.Mapping[str, t.Any]


def format_reasons(reasons: t.Iterable[Given], accepted: Codes = ()) -> list[str]:
    """Format reasons as plain text, followed by the option that overrides the soft ones.

    Reasons that differ only in their messages share a line.

    :param accepted: codes already overridden in this run, which are included in the suggested option
    """
    found = [Problem.from_dict(given) for given in reasons]
    alike = group_by_key((Problem(one.code, "", one.ways), one.message.rstrip(".")) for one in found)
    lines = [format_problem(replace(one, message="; ".join(dict.fromkeys(texts)))) for one, texts in alike.items()]
    if override := build_override_command(found, accepted):
        soft = dict.fromkeys(one.code for one in found if not one.is_hard)
        lines.append(f"To override {', '.join(soft)}: {override.line}.")
    return lines


def format_failure(failure: Failure) -> str:
    """Format a failure as plain text, for a task's message, the event log or a report."""
    reasons = format_reasons([problem.as_dict() for problem in failure.problems], failure.overridden)
    return "\n".join(filter(None, [failure.introduction, *failure.notes, *reasons, format_fix(failure.ways)]))


def build_failure_result(result: Given) -> dict[str, t.Any]:
    """Return a task's failure as data for ``refuse``, and as plain text in ``msg``."""
    failure = merge_failures([read_failure(result)])
    return {"msg": format_failure(failure), **failure.as_dict()}


def build_refusal_result(
    reasons: t.Sequence[Given],
    accepted: Codes = (),
    notes: t.Sequence[str] = (),
    after: t.Sequence[Given] = (),
    is_refusal: bool = True,
) -> dict[str, t.Any]:
    """Build the result of a task that fails for these reasons.

    :param after: the results of earlier failures, which a rescue passes on
    """
    own = Failure(
        tuple(map(Problem.from_dict, reasons)),
        notes=tuple(notes),
        overridden=tuple(parse_accepted_codes(accepted)),
        is_refusal=is_refusal,
    )
    return build_failure_result(merge_failures([*map(read_failure, after), own]).as_dict())
