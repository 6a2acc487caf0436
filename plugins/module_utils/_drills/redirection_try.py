# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Adds a test of client redirection to a rehearsal's record. No side effects."""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import format_utc_time

Result = t.Mapping[str, t.Any]

_WORKED = "the task files that redirect clients run in check mode without an error"
_FAILED = "that clients can be redirected: "


def record_redirection_try(drill: Result, now: float, problem: str, findings: Result) -> dict[str, t.Any]:
    """Add this test to a rehearsal record. The overall result covers only the keys, so it is unchanged.

    :param findings: a :class:`site_task_files.RedirectFindings` plus the steps' ``checksums``; may be empty
    """
    problem = " ".join(problem.split()).rstrip(".")
    untried = [describe_untried_claim(claim) for claim in findings.get("untried") or ()]
    proved = [claim for claim in drill["proved"] if claim != _WORKED]
    not_proved = [claim for claim in drill["not_proved"] if not claim.startswith(_FAILED) and claim not in untried]
    return {
        **drill,
        "redirection": {
            "tried_at": format_utc_time(now),
            "problem": problem,
            "warnings": list(findings.get("warnings") or ()),
            "untried": untried,
            "checksums": list(findings.get("checksums") or ()),
            "ttl": int(findings.get("ttl") or 0),
        },
        "proved": proved if problem else [*proved, _WORKED],
        "not_proved": [*not_proved, *([_FAILED + problem] if problem else []), *untried],
    }


def describe_untried_claim(claim: str) -> str:
    return f"Not tested: {claim}"
