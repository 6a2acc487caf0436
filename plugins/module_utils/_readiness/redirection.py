# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the last test of client redirection, and what that test did not cover. No side effects."""

from __future__ import annotations

import typing as t

from .._base.output.formatting import format_seconds, format_time
from .._base.output.playbook_commands import format_rehearse_command
from .._drills.redirection_try import describe_untried_claim
from .readiness_types import AT_RISK, GOOD, PROVED, UNKNOWN, ReadinessFact, Result

#: The least and the most time of a recovery (s), and what they are based on
Estimate = t.Tuple[t.Optional[int], t.Optional[int], str]

_NO_TRY = "that clients can be redirected: rehearsals can test only task files, and the last one had none"
_CHANGED = "that clients can be redirected: dsm_open_service_steps has changed since the last rehearsal"


def build_redirection_facts(drills: t.Sequence[Result], checksums: t.Collection[str] = ()) -> list[ReadinessFact]:
    """Return the facts about the last test of the current steps. Only a failure lowers the verdict.

    :param drills: the drill records, oldest first
    :param checksums: the checksums of the inventory's steps; empty if unknown
    """
    passed = _list_passed_rehearsals(drills)
    if not passed:
        return []
    relevant = [drill for drill in passed if _has_tried(drill, checksums, is_last=drill is passed[-1])]
    if not relevant:
        claim = _CHANGED if passed[-1].get("redirection") else _NO_TRY
        return [ReadinessFact("REDIRECTION", str(passed[-1]["node"]), GOOD, UNKNOWN, describe_untried_claim(claim))]
    last, node = relevant[-1]["redirection"], str(relevant[-1]["node"])
    left_open = [*last.get("warnings", ()), *last.get("untried", ())]
    verdict = _judge_try(passed[: passed.index(relevant[-1]) + 1])
    return [verdict, *(ReadinessFact("REDIRECTION", node, GOOD, UNKNOWN, message) for message in left_open)]


def _has_tried(drill: Result, checksums: t.Collection[str], is_last: bool) -> bool:
    """Return whether a rehearsal tested these steps. Without checksums, only the last rehearsal counts."""
    if not drill.get("redirection"):
        return False
    recorded = set(drill["redirection"].get("checksums") or ())
    return not recorded.isdisjoint(checksums) if recorded and checksums else is_last


def _judge_try(passed: t.Sequence[Result]) -> ReadinessFact:
    last, node = passed[-1]["redirection"], str(passed[-1]["node"])
    at = last["tried_at"]
    if not last["problem"]:
        message = f"client redirection last passed a test on {format_time(at)}, without redirecting any clients"
        return ReadinessFact("REDIRECTION", node, GOOD, PROVED, message, "", at)
    worked = _list_working_tries(passed)
    before = (
        f"It last worked on {format_time(worked[-1]['tried_at'])}" if worked else "It has never worked in a rehearsal"
    )
    message = f"client redirection failed a test on {format_time(at)}: {last['problem']}. {before}"
    return ReadinessFact(
        "REDIRECTION",
        node,
        AT_RISK,
        PROVED,
        message,
        f"Fix the problem, then rehearse again: {format_rehearse_command(node)}",
        at,
    )


def _read_ttl(drills: t.Sequence[Result]) -> int:
    """Return how long clients may cache the old address (s). A failed test may not have recorded this."""
    passed = _list_passed_rehearsals(drills)
    if not passed or not passed[-1].get("redirection"):
        return 0
    tries = [*_list_working_tries(passed)[-1:], passed[-1]["redirection"]]
    return max(int(one.get("ttl", 0)) for one in tries)


def add_ttl(estimate: Estimate, drills: t.Sequence[Result]) -> Estimate:
    """Add the TTL to a recovery time estimate's upper bound, so that it covers all clients switching over."""
    low, high, based_on = estimate
    seconds = _read_ttl(drills)
    if high is None or not seconds:
        return estimate
    return low, high + seconds, f"{based_on}, plus {format_seconds(seconds)} for the service name's TTL"


def advise_on_ttl(drills: t.Sequence[Result]) -> str:
    """Return advice on lowering the TTL, with a leading space, or an empty string."""
    seconds = _read_ttl(drills)
    return f" The service name's TTL adds {format_seconds(seconds)}. Lower it and rehearse again." if seconds else ""


def _list_passed_rehearsals(drills: t.Sequence[Result]) -> list[Result]:
    return [drill for drill in drills if drill.get("result") == "passed" and not _is_recovery(drill)]


def _list_working_tries(passed: t.Sequence[Result]) -> list[Result]:
    tries = [drill["redirection"] for drill in passed if drill.get("redirection")]
    return [one for one in tries if not one["problem"]]


def _is_recovery(drill: Result) -> bool:
    return drill.get("scenario") == "failover" or str(drill.get("id")).startswith("recovery-")
