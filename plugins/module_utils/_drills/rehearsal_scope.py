# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records a rehearsal's optional parts, the team's checks and the spare nodes' joins, and what they prove.

No side effects.
"""

from __future__ import annotations

import typing as t

from .._cluster.quorum import ENOUGH

Drill = t.Mapping[str, t.Any]
#: The names of the two parts among a record's steps
CHECK, EXPAND = "check", "expand"
PASSED, FAILED, NOT_RUN = "passed", "failed", "not run"


class RehearsalScope(t.NamedTuple):
    """What a rehearsal tries after the key check."""

    checks: t.Sequence[str] = ()  # their names
    spares: t.Sequence[str] = ()  # the nodes that join


def read_scope(drill: Drill) -> RehearsalScope:
    """Return the scope of a record. It is empty for a recovery, and for a record of an earlier release."""
    checks = drill.get("checks") or {}
    expansion = drill.get("expansion") or {}
    return RehearsalScope(tuple(checks.get("names") or ()), tuple(expansion.get("nodes") or ()))


def add_scope(drill: Drill, scope: RehearsalScope) -> dict[str, t.Any]:
    """Return the record with each part that was requested, and its result so far."""
    record = dict(drill)
    if scope.checks:
        record["checks"] = {"names": list(scope.checks), "result": _read_result(drill, CHECK)}
    if scope.spares:
        record["expansion"] = {"nodes": list(scope.spares), "result": _read_result(drill, EXPAND)}
    return record


def add_scope_results(drill: Drill) -> dict[str, t.Any]:
    """Return an ended record with the results of its parts, and with the claims that they have proved or left open."""
    scope = read_scope(drill)
    proved = []
    not_proved = []
    if _read_result(drill, CHECK) == PASSED:
        proved.append(f"your own checks passed on the restored cluster: {', '.join(scope.checks)}")
    else:
        not_proved.append("that the keys of your applications work: a run tries only the canary keys")
    joined = scope.spares if _read_result(drill, EXPAND) == PASSED else ()
    if joined:
        proved.append(f"the restored cluster was healthy after {', '.join(joined)} had been isolated and joined to it")
    if 1 + len(joined) < ENOUGH:
        not_proved.append("that three nodes work together")
    # If nothing was proved, the first claim gives the reason.
    reason = [] if drill["proved"] else drill["not_proved"][:1]
    return {
        **add_scope(drill, scope),
        "proved": [*drill["proved"], *proved],
        "not_proved": [*reason, *not_proved, *drill["not_proved"][len(reason) :]],
    }


def describe_passed_scope(drill: Drill) -> str:
    """Return the sentences that the optional parts add to the summary of a passed rehearsal, each after a space."""
    scope = read_scope(drill)
    checks = " Your own checks passed." if scope.checks else ""
    expansion = f" The cluster was healthy after {', '.join(scope.spares)} joined." if scope.spares else ""
    return checks + expansion


def _read_result(drill: Drill, name: str) -> str:
    results = [step["result"] for step in drill["steps"] if step["name"] == name]
    if not results:
        return NOT_RUN
    return PASSED if results[-1] == "ok" else FAILED
