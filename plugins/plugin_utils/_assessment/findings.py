# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the results of a readiness check: a finding if something is wrong, and an assurance if it is not.

No side effects.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ...module_utils._base.problems import Fix, Problem
from ...module_utils._base.severity import Severity

#: The states of the report's facts, from the best to the worst, and the verdict that each leads to
GOOD, AT_RISK, BAD = "good", "at_risk", "bad"
VERDICTS = {GOOD: "ready", AT_RISK: "at_risk", BAD: "not_ready"}
ORDER = tuple(VERDICTS)
#: The sources of evidence
OBSERVED, PROVED, ATTESTED, UNKNOWN = "observed", "proved", "attested", "unknown"
#: The code of the fact about a rollback node, which summaries and pages show even if it is no risk
ROLLBACK_NODE = "ROLLBACK_NODE"


class Evidence(t.NamedTuple):
    """How a fact is known, and for which period. Times are in UTC."""

    source: str = OBSERVED
    since: str | None = None
    until: str | None = None
    #: The problem from ``until`` on, if nothing is done
    then: str = ""


_JUST_OBSERVED = Evidence()


class Assurance(t.NamedTuple):
    """A check that has passed."""

    code: str
    message: str
    evidence: Evidence = _JUST_OBSERVED
    subject: str = ""


@dataclass(frozen=True, init=False)
class Finding(Problem):
    """A problem that lowers the readiness verdict. Without a subject, it concerns the cluster."""

    severity: Severity
    #: BAD if the finding rules out a recovery
    state: str
    evidence: Evidence
    #: The site's problem that states the same fact. Only that problem is listed.
    same_as: Problem | None
    #: The site's problem whose steps also resolve this one. The planner has checked those steps, so they are used.
    resolved_by: Problem | None

    def __init__(
        self,
        code: str,
        severity: Severity,
        message: str,
        ways: Fix,
        *,
        subject: str = "",
        state: str = AT_RISK,
        evidence: Evidence = _JUST_OBSERVED,
        same_as: Problem | None = None,
        resolved_by: Problem | None = None,
    ) -> None:
        if state == BAD:
            # Anything that rules out a recovery is at least as harmful as having no DR node.
            severity = min(severity, Severity.NO_DR_NODE)
        super().__init__(code, message, ways, subject=subject, severity=severity)
        vars(self).update(state=state, evidence=evidence, same_as=same_as, resolved_by=same_as or resolved_by)


Fact = Finding | Assurance
Facts = t.Iterator[Fact]


def adopt_problem(problem: Problem, severity: Severity, subject: str = "", source: str = OBSERVED) -> Finding:
    """Return a problem that other code has found as a risk to a recovery."""
    return Finding(problem.code, severity, problem.message, problem.ways, subject=subject, evidence=Evidence(source))


def read_state(fact: Fact) -> str:
    return fact.state if isinstance(fact, Finding) else GOOD
