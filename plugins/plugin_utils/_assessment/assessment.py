# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Assesses a site. Every summary and report selects from the resulting list of problems. No side effects.

To add a readiness check, write a function in one of the files in ``checks`` and add it to that file's ``CHECKS``.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.playbook_commands import AnsibleCommand, build_prepare_command, build_rehearse_command
from ...module_utils._base.problems import Problem, Way, capitalise
from ...module_utils._base.severity import Severity
from ...module_utils._drills.running_rehearsals import find_running_rehearsals
from .._plan import host_kinds
from .._plan.next_steps.work import Kind, Work, is_emergency, is_start_forbidden, select_next_work, sort_by_severity
from .checks import (
    backups,
    decryption,
    dr_nodes,
    follow_ups,
    production,
    redirection,
    rehearsals,
    spare_nodes,
    stores,
    transfers,
    upgrades,
)
from .findings import ORDER, Fact, Finding, read_state
from .readiness_input import ReadinessInput

#: Findings that are equally harmful are listed in this order.
_SUBJECTS = (
    follow_ups,
    stores,
    dr_nodes,
    backups,
    decryption,
    rehearsals,
    redirection,
    transfers,
    production,
    spare_nodes,
    upgrades,
)


class Assessment(t.NamedTuple):
    """The result of assessing one cluster."""

    #: The input, without the records of running rehearsals
    known: ReadinessInput
    #: The planner's open work and the findings, each fact once, most harmful first
    problems: list[Problem]
    #: The facts that the verdict rests on, worst first
    facts: list[Fact]
    #: The completed and outstanding tasks after a failover or a move
    follow_ups: list[Fact]
    #: The nodes on which a rehearsal is running
    rehearsing: t.Collection[str]

    def list_ways(self, finding: Finding) -> t.Sequence[Way]:
        """Return a finding's own steps, adjusted so that they do not wipe a running rehearsal."""
        for node in self.rehearsing:
            wiping = (build_rehearse_command(node), build_prepare_command(node))
            commands = [way.command for way in finding.ways]
            wait = Way(f"let the rehearsal on {node} finish")
            if commands == [build_rehearse_command(node)]:
                return [wait]
            if any(_extends(command, other) for command in commands if command for other in wiping):
                return [wait, *finding.ways]
        return finding.ways


def assess_site(known: ReadinessInput) -> Assessment:
    """Run all checks on a cluster."""
    running = _find_running_records(known)
    # These have no result yet, so the rehearsal before them counts.
    known = replace(known, drills=[drill for drill in known.drills if drill["id"] not in running.values()])
    tasks = follow_ups.list_follow_ups(known)
    checked = [fact for subject in _SUBJECTS for check in subject.CHECKS for fact in check(known)]
    checked += list(production.check_setup_refusals(known, checked))
    outstanding = [task for task in tasks if isinstance(task, Finding)]
    facts = sorted(dict.fromkeys([*outstanding, *checked]), key=_rank_fact)
    assessment = Assessment(known, [], facts, tasks, running.keys())
    return assessment._replace(problems=_list_problems(assessment))


def select_problems_with_steps(problems: t.Sequence[Problem]) -> t.Sequence[Problem]:
    """Return the problems whose steps a readiness report prints. Other steps depend on how an emergency is resolved."""
    return select_next_work(problems) if any(map(is_emergency, problems)) else problems


def read_problems(entries: t.Iterable[t.Mapping[str, t.Any]]) -> list[Problem]:
    """Rebuild an assessment's problems from plain data. The planner's problems remain work items."""
    return [Work.from_dict(entry) if "forbids_start" in entry else Problem.from_dict(entry) for entry in entries]


def _find_running_records(known: ReadinessInput) -> dict[str, str]:
    """Return the IDs of the running rehearsals, keyed by node."""
    states = {host.name: host.state for host in known.standby}
    found = {}
    for node, rehearsal in find_running_rehearsals(known.drills, known.now).items():
        state = states.get(node, {})
        kind = state.get("kind")
        fits = rehearsal.fits_node(is_empty=kind in ("standby", "empty"), has_rehearsal=kind == host_kinds.DRILL)
        # The record may have moved on since the node was queried.
        if fits or state.get("is_rehearsing"):
            found[node] = rehearsal.record
    return found


def _extends(command: AnsibleCommand, other: AnsibleCommand) -> bool:
    """Return whether a command is the other command, possibly with more variables."""
    return command.playbook == other.playbook and command.variables.items() >= other.variables.items()


def _rank_fact(fact: Fact) -> tuple[int, int]:
    return -ORDER.index(read_state(fact)), fact.severity if isinstance(fact, Finding) else 0


def _list_problems(assessment: Assessment) -> list[Problem]:
    """Add the findings to the planner's open work, without repeating a fact or a command."""
    problems = list(assessment.known.site_problems)
    is_interrupted = is_start_forbidden(problems) or any(
        problem.severity is Severity.NO_SERVICE for problem in problems
    )
    must_wait = is_interrupted or assessment.known.find_site_problem(Kind.UNFINISHED_MOVE, Kind.UNFINISHED_UPGRADE)
    for finding in sort_by_severity(fact for fact in assessment.facts if isinstance(fact, Finding)):
        if finding.same_as:
            continue
        ways = assessment.list_ways(finding)
        offered = [way.command for problem in problems for way in problem.ways if way.command and not way.condition]
        is_offered = len(ways) == 1 and ways[0].command in offered
        if must_wait or finding.resolved_by or is_offered:
            ways = ()
        sentence = _format_sentence(finding)
        problems.append(Problem(finding.code, sentence, ways, subject=finding.subject, severity=finding.severity))
    return sort_by_severity(problems)


def _format_sentence(finding: Finding) -> str:
    message = f"{finding.message.rstrip('.')}."
    begins_with_name = bool(finding.subject) and message.startswith(finding.subject)
    return message if begins_with_name else capitalise(message)
