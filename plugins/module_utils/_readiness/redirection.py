# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Whether the redirection of clients worked when a rehearsal last tried it. Pure."""

from __future__ import annotations

import typing as t

from .._base.documents import utc_text
from .._base.playbooks import rehearse
from .._report.formatting import when
from .situation import AT_RISK, GOOD, PROVED, Fact, Result

_WORKED = "the task files that redirect clients run in check mode without an error"
_FAILED = "that clients can be redirected: "


def tried(drill: Result, now: float, problem: str) -> dict[str, t.Any]:
    """Return the record of a rehearsal with that try. Its result is about the keys, and stays as it is."""
    problem = " ".join(problem.split()).rstrip(".")
    proved = [claim for claim in drill["proved"] if claim != _WORKED]
    not_proved = [claim for claim in drill["not_proved"] if not claim.startswith(_FAILED)]
    return {
        **drill,
        "redirection": {"tried_at": utc_text(now), "problem": problem},
        "proved": proved if problem else [*proved, _WORKED],
        "not_proved": [*not_proved, _FAILED + problem] if problem else not_proved,
    }


def facts(drills: t.Sequence[Result]) -> list[Fact]:
    """Return the fact about the last try. It is outdated if a later rehearsal has passed and had nothing to try.

    :param drills: oldest first
    """
    passed = [drill for drill in drills if drill.get("result") == "passed" and not _is_recovery(drill)]
    last = passed[-1].get("redirection") if passed else None
    if not last:
        return []
    at, node = last["tried_at"], str(passed[-1]["node"])
    if not last["problem"]:
        message = f"the redirection last worked on {when(at)}, when it was tried without moving a client"
        return [Fact("REDIRECTION", node, GOOD, PROVED, message, "", at)]
    tries = [drill["redirection"] for drill in passed if drill.get("redirection")]
    worked = [one["tried_at"] for one in tries if not one["problem"]]
    before = f"It last worked on {when(worked[-1])}" if worked else "It has never worked in a rehearsal"
    message = f"the redirection failed when it was tried on {when(at)}: {last['problem']}. {before}"
    return [Fact("REDIRECTION", node, AT_RISK, PROVED, message, f"Repair that, then: {rehearse(node)}", at)]


def _is_recovery(drill: Result) -> bool:
    return drill.get("scenario") == "failover" or str(drill.get("id")).startswith("recovery-")
