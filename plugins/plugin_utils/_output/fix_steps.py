# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Turns the fixes of a run's errors into next steps and overrides. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.formatting import format_list
from ...module_utils._base.output.playbook_commands import THIS_RUN, AnsibleCommand, build_rerun
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import DATA_LOSS, DELAY, OLDER_DATA, UNCHECKED, Problem, Way
from ...module_utils._base.reasons import build_override_command
from .._common.pasteable_commands import merge_variables
from .._common.summary_fields import Entry, SummaryFields, list_commands

#: The number of problems with the same code that a summary prints
_MOST_ALIKE = 4
#: Variables with which a person confirms what the run was going to do anyway
_CONFIRMING = frozenset({"dsm_accept", "dsm_accepted_by", "dsm_also_dead", "dsm_attested_by", "dsm_confirm"})
#: Variables whose values from different confirmations are combined
_ADDING_UP = ("dsm_accept", "dsm_also_dead")
#: Worst first
_RISKS = {
    DATA_LOSS: "data may be lost permanently",
    OLDER_DATA: "clients may get older data",
    UNCHECKED: "a later backup or recovery may fail",
    DELAY: "the run may fail at a later step",
}
_RERUN = Way("if anything has changed, rerun the playbook", build_rerun())


def move_fixes_to_steps(fields: SummaryFields, overridden: t.Sequence[str] = ()) -> SummaryFields:
    """Put the errors' fixes before the other next steps, and their overrides under their own label.

    :param overridden: the tokens that the run has already overridden
    """
    problems = _select_problems(fields.error)
    errors = _abbreviate(fields.error)
    confirmations = _select_confirmations(problems)
    ways = _list_fixes(_select_problems(errors))
    if len(confirmations) > 1:
        # A command that confirms only one of the problems would be refused again.
        combined = _combine([way.command for way in confirmations if way.command])
        is_override = any(way.is_override for way in confirmations)
        confirming = [way.command for way in confirmations]
        ways = [way._replace(command=None) if way.command in confirming else way for way in ways]
        ways.append(Way("to confirm all of the above", combined, is_override=is_override))
    steps: list[Entry] = [step for step in (*ways, *fields.next) if not _is_override(step)]
    overrides = [*filter(_is_override, (*ways, *fields.next)), *_build_override(problems, confirmations, overridden)]
    if overrides and not any(command.playbook for command in list_commands(steps)):
        # Operators paste the first command that they see, which must not be an override.
        steps.append(_RERUN)
    return fields._replace(
        error=[
            replace(error, ways=()) if error in problems and isinstance(error, Problem) else error for error in errors
        ],
        warning=_abbreviate(fields.warning),
        next=list(dict.fromkeys(steps)),
        override=[*fields.override, *overrides],
    )


def shorten_obstacles(fields: SummaryFields, inaccessible: t.Container[str]) -> SummaryFields:
    """Remove from each step's obstacles what the summary has already said.

    :param inaccessible: the hosts for which an error or a warning states why they could not be queried
    """
    given: list[Entry] = []

    def shorten(obstacle: Problem) -> Problem:
        ways = tuple(way for way in obstacle.ways if way not in given)
        given.extend(ways)
        is_explained = obstacle.code == "NODE_UNREADABLE" and obstacle.subject in inaccessible
        message = f"{obstacle.subject} could not be queried" if is_explained else obstacle.message
        return replace(obstacle, message=message, ways=ways)

    steps: list[Entry] = []
    for step in fields.next:
        steps.append(step._replace(blocked=tuple(map(shorten, step.blocked))) if isinstance(step, Way) else step)
        given.append(step)
    return fields._replace(next=steps)


def _is_override(entry: Entry) -> bool:
    return isinstance(entry, Way) and entry.is_override


def _select_problems(entries: t.Iterable[Entry]) -> list[Problem]:
    """Return the run's own problems. The assessment selects the next steps for its findings itself."""
    return [entry for entry in entries if isinstance(entry, Problem) and not entry.severity]


def _abbreviate(entries: t.Sequence[Entry]) -> list[Entry]:
    """Replace a long series of problems with the same code by its first few and a count.

    A problem whose subject appears in an override is always kept. The fix of an omitted problem is omitted with it.
    """
    alike = group_by_key((one.code, one) for one in _select_problems(entries) if one.code and not one.scope)
    omitted: set[Entry] = set()
    counts = []
    for code, problems in alike.items():
        if len(problems) > _MOST_ALIKE + 1:
            one_for_each_fix = {problem.ways: problem for problem in reversed(problems)}.values()
            surplus = sorted(problems, key=lambda problem: problem not in one_for_each_fix)[_MOST_ALIKE:]
            omitted.update(surplus)
            counts.append(Problem(code, f"{len(surplus)} more problems of this kind are not shown"))
    return [*(entry for entry in entries if entry not in omitted), *counts]


def _list_fixes(problems: t.Sequence[Problem]) -> list[Way]:
    """Return each distinct fix once. If there are several, each begins by naming the problems that it resolves."""
    fixes = group_by_key((problem.ways, problem) for problem in problems if problem.ways)
    ways: list[Way] = []
    reruns = []
    for (first, *others), resolved in fixes.items():
        # A manual step or a condition names its hosts, which is enough to find its error.
        needs_label = len(fixes) > 1 and all(one.code for one in resolved) and not first.first and not first.condition
        names = dict.fromkeys(_name_problem(one, problems) for one in resolved)
        label = f"{', '.join(names)}: " if needs_label else ""
        ways += [first._replace(text=label + first.text), *others]
        if ways[-1].command == _RERUN.command:
            # A rerun is of no use until the other problems have been fixed too.
            reruns.append(ways.pop())
    return [*ways, *reruns]


def _name_problem(problem: Problem, problems: t.Iterable[Problem]) -> str:
    """Return a problem's code, unless that code also has another fix."""
    is_ambiguous = any(other.code == problem.code and other.ways not in ((), problem.ways) for other in problems)
    return (problem.subject or problem.message.rstrip(".")) if is_ambiguous else problem.code


def _select_confirmations(problems: t.Sequence[Problem]) -> list[Way]:
    """Return the first rerun of each hard problem that merely confirms the run, unless it contradicts another."""
    found: list[Way] = []
    for problem in problems:
        way = next(filter(_only_confirms, problem.ways), None) if problem.is_hard else None
        if way and not any(way.command == other.command or _contradict(way, other) for other in found):
            found.append(way)
    return found


def _only_confirms(way: Way) -> bool:
    command = way.command
    return bool(command and command.is_rerun and command.variables and _CONFIRMING.issuperset(command.variables))


def _contradict(one: Way, other: Way) -> bool:
    own, others = (way.command.variables if way.command else {} for way in (one, other))
    return any(name not in _ADDING_UP and others.get(name, value) != value for name, value in own.items())


def _combine(commands: t.Iterable[AnsibleCommand]) -> AnsibleCommand:
    variables: dict[str, t.Any] = {}
    for command in commands:
        variables = merge_variables(variables, command.variables)
    return AnsibleCommand(THIS_RUN, variables)


def _build_override(
    problems: t.Sequence[Problem], confirmations: t.Sequence[Way], earlier: t.Sequence[str]
) -> list[Way]:
    """Return the way that overrides all soft problems. Its command also confirms the hard ones, where possible."""
    override = build_override_command(problems, earlier)
    if override is None:
        return []
    soft = [problem for problem in problems if not problem.is_hard]
    codes = format_list(dict.fromkeys(problem.code for problem in soft))
    risk = next((words for risk, words in _RISKS.items() if any(one.risk == risk for one in soft)), _RISKS[DATA_LOSS])
    # An entry without a code or a fix, such as the list of unreachable hosts, does not stop the run.
    hard = [problem for problem in problems if problem.is_hard and (problem.code or problem.ways)]
    has_other_errors = any(not any(map(_only_confirms, problem.ways)) for problem in hard)
    condition = " once the other errors are fixed" if has_other_errors else ""
    command = _combine([*(way.command for way in confirmations if way.command), override])
    return [Way(f"if you override {codes}, {risk}. To continue anyway{condition}", command, is_override=True)]
