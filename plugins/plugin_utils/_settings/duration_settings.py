# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts durations such as ``30d`` to seconds where they are used: in module options, templates and plans.

Variables keep their original text, so an invalid duration stops only the runs that need it. The refusal identifies
the variable that the operator set, rather than an option that passes its value on.
"""

from __future__ import annotations

import math
import typing as t

import jinja2
from ansible.errors import AnsibleFilterError

from ...module_utils._base.errors import Refused
from ...module_utils._base.output import formatting
from ...module_utils._base.parsers import durations
from ...module_utils._base.problems import Problem, format_problem
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check, UsedBy
from . import retention_mistakes, setting_lookup

Data = t.Mapping[str, t.Any]
#: The retention ages of the pruning modules. Each option has the name of its variable, without the prefix.
PRUNING_AGES = tuple(
    name.removeprefix("dsm_") for name in variables.list_used_by(UsedBy.PRUNING) if name in retention_mistakes.AGES
)
#: The options that are durations, in every module that has them
OPTIONS = frozenset(
    (
        *("connect_timeout", "health_timeout", "interval", "patience", "quiet", "stall_timeout", "timeout"),
        *("failed_grace", "fresh_within", "incoming_grace", "older_than", *PRUNING_AGES),
        *("grace", "max_lag", "min_ttl", "target_data_loss", "target_recovery_time", "ttl"),
    )
)
#: The options that have durations among their suboptions
WITH_OPTIONS = ("isolation",)
#: The variables that a plan's steps read, possibly long after the first change
_VARIABLES_OF_STEPS = variables.list_with_check(Check.BEFORE_FIRST_STEP)


def convert_duration_options(
    arguments: Data, task_vars: Data, retention_ages: t.Container[str] = ()
) -> tuple[dict[str, t.Any], list[Problem]]:
    """Convert the durations in a module's arguments to seconds. Omit invalid ones, and return a reason for each.

    :param retention_ages: the options that decide which backups are deleted, and therefore need a unit
    """
    converted = dict(arguments)
    reasons = []
    for option, value in arguments.items():
        if option in WITH_OPTIONS and isinstance(value, t.Mapping):
            converted[option], of_suboptions = convert_duration_options(value, task_vars)
            reasons += of_suboptions
        elif option in retention_ages and (unclear := _check_retention_option(option, value, task_vars)):
            del converted[option]
            reasons += unclear
        elif option in OPTIONS and isinstance(value, str) and value.strip():
            converted[option] = durations.parse_duration(value)
            if converted[option] is None:
                del converted[option]
                reasons.append(_build_refusal(option, value, task_vars))
    return converted, reasons


def _check_retention_option(option: str, value: t.Any, task_vars: Data) -> list[Problem]:
    """Check a module's retention age. A refusal identifies the variable that has this value, if there is one."""
    holders = [
        name for name in retention_mistakes.AGES if name.endswith(option) and str(task_vars.get(name)) == str(value)
    ]
    return retention_mistakes.check_retention_age(holders[0] if holders else option, value)


def require_valid_step_durations(settings: setting_lookup.Settings, task_vars: Data, role_options: Data) -> None:
    """Raise :class:`Refused` if a later step would fail because of an invalid duration."""
    parse_durations({**role_options, **settings.read_for_play(_VARIABLES_OF_STEPS)}, task_vars)


def parse_durations(given: Data, task_vars: Data) -> dict[str, float]:
    """Convert variables to seconds, using 0 for unset ones. Raises :class:`Refused`, listing all invalid values."""
    if reasons := _list_refusals(given, task_vars):
        raise build_duration_error(reasons)
    return {name: durations.parse_duration(value) or 0 for name, value in given.items()}


def build_duration_error(reasons: t.Sequence[Problem]) -> Refused:
    """Return the error that reports invalid durations."""
    return Refused("A duration is invalid.", reasons[0].code, reasons=list(dict.fromkeys(reasons)))


def check_durations(given: Data) -> list[Problem]:
    """Return a reason for each invalid duration. ``given`` maps variable names to values."""
    return _list_refusals(given, {})


def _list_refusals(given: Data, literals: Data) -> list[Problem]:
    return [
        _build_refusal(name, value, literals) for name, value in given.items() if durations.is_invalid_duration(value)
    ]


def _build_refusal(name: str, value: t.Any, literals: Data) -> Problem:
    """Return a refusal that identifies a public variable with exactly this value, or ``name`` if there is none."""
    holders = []
    for holder, text in literals.items():
        is_public = not holder.startswith("_")
        if is_public and isinstance(text, str) and text == value:
            holders.append(holder)
    if holders and name not in holders:
        return durations.build_duration_refusal(holders[0], value)
    return durations.build_duration_refusal(name, value)


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_variable_seconds(context: t.Any, name: str, whole: bool = False) -> int | float | jinja2.Undefined:
    """Return a setting or an option in seconds, 0 if it is empty: ``'dsm_max_age' | ..._seconds``.

    :param whole: whether to round up
    """
    is_setting = name in variables.BY_NAME
    value = setting_lookup.look_up_setting(context, name) if is_setting else context.resolve(name)
    if isinstance(value, jinja2.Undefined):
        return value
    if not durations.is_invalid_duration(value):
        seconds = durations.parse_duration(value) or 0
        return math.ceil(seconds) if whole else seconds
    # A role's private variable may have taken its value from a setting.
    origins = {origin: setting_lookup.look_up_setting(context, origin) for origin in variables.DURATIONS}
    raise AnsibleFilterError(format_problem(_build_refusal(name, value, origins)))


def format_duration_setting(value: t.Any) -> str:
    """Format a duration for display, whether it is given with units or in seconds."""
    return formatting.format_seconds(durations.parse_duration(value))
