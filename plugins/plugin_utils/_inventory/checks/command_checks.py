# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the operator's commands, and lists the programs that they require on each host. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.tables import group_by_key
from ....module_utils._base.problems import UNCHECKED, Problem
from ....module_utils._base.process.site_commands import PLACEHOLDER, check_argv_characters, redact_program
from ....module_utils._base.settings import variables
from ....module_utils._lifecycle import restore_rules
from ..._common import site_task_files

Given = t.Mapping[str, t.Any]

#: Commands that run on the controller and affect a single DR node
FOR_ONE_HOST = ("dsm_isolate_argv", "dsm_unisolate_argv", "dsm_open_service_steps")
_COMMANDS = [variable for variable in variables.VARIABLES if variable.runs_on]


def list_needed_programs(given: Given, where: str) -> list[str]:
    """Return the programs that the commands run on ``production``, the ``dr`` node or the ``controller``."""
    found = [
        redact_program(argv[0])
        for command in _COMMANDS
        if command.runs_on == where
        for argv in _list_argvs(command, given.get(command.name))
    ]
    return list(dict.fromkeys(found))


def check_required_variables(
    given: Given, names: t.Container[str], articles: str = variables.ARTICLES
) -> list[Problem]:
    """Return a reason for each missing variable that a later step requires. Hard reasons make recovery impossible."""
    return [
        Problem(
            "REHEARSAL_NOT_ALLOWED" if name == "dsm_rehearsal_allowed" else "TEMPLATE_MISSING",
            f"{name} is not set, but {purpose} requires it",
            f"set it to {variables.describe_variable(name, articles)}",
            risk=None if purpose == "a DR node" or name == "dsm_restore_steps" else UNCHECKED,
        )
        for purpose, needed in variables.NEEDED.items()
        for name in _list_needed_variables(needed, given)
        if name in names and not given.get(name)
    ]


def _list_needed_variables(needed: t.Sequence[str], given: Given) -> t.Iterator[str]:
    """Yield the required variables. A site that sets either isolation command must set both commands."""
    commands = (site_task_files.ISOLATE_ARGV, site_task_files.UNISOLATE_ARGV)
    for name in needed:
        if name == site_task_files.ISOLATION and any(map(given.get, commands)):
            yield from (command for command in commands if not site_task_files.is_replaced_by_isolation(command, given))
        else:
            yield name


def check_site_commands(
    given: Given, looked: t.Iterable[t.Mapping[str, t.Any]], articles: str = variables.ARTICLES
) -> list[Problem]:
    """Return a reason for each command that is missing or cannot run.

    :param looked: the result of each program search: ``program``, ``host`` (empty for the controller) and ``rc``
    """
    reasons = check_required_variables(
        given, [site_task_files.ISOLATION, *(command.name for command in _COMMANDS)], articles
    )
    missing = [(search["program"], search["host"]) for search in looked if search.get("rc") not in (0, None)]
    for command in _COMMANDS:
        argvs = _list_argvs(command, given.get(command.name))
        started = {redact_program(argv[0]) for argv in argvs}
        absent = group_by_key((program, host or "the controller") for program, host in missing if program in started)
        reasons += [
            Problem(
                "BINARY_MISSING",
                f"{command.name}: the program {program} was not found on {', '.join(dict.fromkeys(hosts))}",
                f"install it there, or correct {command.name}",
            )
            for program, hosts in absent.items()
        ]
        unknown = {name for argv in argvs for word in argv for name in PLACEHOLDER.findall(word)}
        reasons += [
            Problem(
                "PLACEHOLDER_UNKNOWN",
                f"{command.name}: {{{name}}} is not a placeholder",
                _advise_on_placeholders(command),
            )
            for name in sorted(unknown - set(command.placeholders))
        ]
        spoiled = dict.fromkeys(reason for argv in argvs for reason in check_argv_characters(argv))
        if argvs:
            reasons += [
                Problem(found.code, f"{command.name}: {found.message}", found.ways)
                for found in [*spoiled, *_check_steps(command, given.get(command.name))]
            ]
    return reasons


def _advise_on_placeholders(command: variables.Variable) -> str:
    if not command.placeholders:
        return f"use Ansible variables in {command.name}, because it has no placeholders"
    return f"use only {', '.join(f'{{{known}}}' for known in command.placeholders)} in {command.name}"


def _check_steps(variable: variables.Variable, value: t.Any) -> list[Problem]:
    """Return the problems with the steps in a variable."""
    if variable.type != variables.STEPS:
        return []
    steps = [{**step, "argv": argv} for step in _list_steps(value) for argv in _list_argvs(variable, [step])]
    reasons = []
    if not all(step.get("name") for step in steps):
        reasons.append(Problem("STEPS_INVALID", "a step has no name", "add a name that describes what the step does"))
    return reasons + (restore_rules.check_restore_steps(steps) if variable.name == "dsm_restore_steps" else [])


def _list_steps(value: t.Any) -> list[t.Mapping[str, t.Any]]:
    return [step for step in value if isinstance(step, t.Mapping)] if isinstance(value, list) else []


def _list_argvs(variable: variables.Variable, value: t.Any) -> list[list[str]]:
    """Return the commands in a variable. A string is a command without arguments."""
    commands = [value] if variable.type == variables.COMMAND else [step.get("argv") for step in _list_steps(value)]
    found = [[command] if isinstance(command, str) else command for command in commands]
    return [[str(word) for word in argv] for argv in found if isinstance(argv, list) and argv and argv[0]]
