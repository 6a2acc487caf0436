# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the last test of client redirection, and what that test did not cover. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.output.playbook_commands import build_rehearse_command
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._drills.redirection_try import describe_untried_claim
from ..findings import PROVED, UNKNOWN, Assurance, Evidence, Fact, Facts, Finding
from ..readiness_input import ReadinessInput, Result
from ..recovery_time import list_passed_rehearsals, list_working_redirections

_NO_TRY = (
    "that clients can be redirected: rehearsals can test only steps that are Ansible task files (such as tasks: "
    "nsupdate), and the last one had none"
)
_CHANGED = "that clients can be redirected: dsm_open_service_steps has changed since the last rehearsal"


def check_redirection(known: ReadinessInput) -> Facts:
    """Report the last test of the current steps. Only a failure lowers the verdict."""
    passed = list_passed_rehearsals(known.drills)
    if not passed:
        return
    checksums = known.inventory.redirections
    relevant = [drill for drill in passed if _has_tried(drill, checksums, is_last=drill is passed[-1])]
    if relevant:
        last = relevant[-1]
        yield _judge_try(passed[: passed.index(last) + 1])
        left_open = [*last["redirection"].get("warnings", ()), *last["redirection"].get("untried", ())]
    else:
        last = passed[-1]
        left_open = [describe_untried_claim(_CHANGED if last.get("redirection") else _NO_TRY)]
    for message in left_open:
        yield Assurance("REDIRECTION", message, Evidence(UNKNOWN), str(last["node"]))


def _has_tried(drill: Result, checksums: t.Collection[str], is_last: bool) -> bool:
    """Return whether a rehearsal tested these steps. Without checksums, only the last rehearsal counts."""
    if not drill.get("redirection"):
        return False
    recorded = set(drill["redirection"].get("checksums") or ())
    return not recorded.isdisjoint(checksums) if recorded and checksums else is_last


def _judge_try(passed: t.Sequence[Result]) -> Fact:
    last, node = passed[-1]["redirection"], str(passed[-1]["node"])
    evidence = Evidence(PROVED, last["tried_at"])
    day = format_time(last["tried_at"])
    if not last["problem"]:
        message = f"client redirection last passed a test on {day}, without redirecting any clients"
        return Assurance("REDIRECTION", message, evidence, node)
    before = "It has never worked in a rehearsal"
    if worked := list_working_redirections(passed):
        before = f"It last worked on {format_time(worked[-1]['tried_at'])}"
    message = f"client redirection failed a test on {day}: {last['problem']}. {before}"
    ways = [Way("fix the client redirection"), Way("run a rehearsal", build_rehearse_command(node))]
    return Finding("REDIRECTION", Severity.NO_MARGIN, message, ways, subject=node, evidence=evidence)


CHECKS = (check_redirection,)
