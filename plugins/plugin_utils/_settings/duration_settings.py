# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Turns durations such as ``30d`` into seconds where they are used: in options of modules, in templates and in plans.

Variables keep what people wrote, so an unclear one only stops the runs that need it. The refusal names the variable
that people have set, not those that pass its value on.
"""

from __future__ import annotations

import math
import typing as t

import jinja2
from ansible.errors import AnsibleFilterError

from ...module_utils._base.errors import Refused
from ...module_utils._base.parsers import durations
from ...module_utils._base.reasons import Reason
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check
from ...module_utils._report import formatting
from . import setting_lookup

Data = t.Mapping[str, t.Any]
#: The options that are durations, in every module that has them
OPTIONS = frozenset(
    (
        *("connect_timeout", "health_timeout", "interval", "patience", "quiet", "stall_timeout", "timeout"),
        *("failed_grace", "fresh_within", "incoming_grace", "keep_within", "max_age", "older_than"),
        *("grace", "max_lag", "min_ttl", "target_data_loss", "target_recovery_time", "ttl"),
    )
)
#: The options that have one of those among their own
WITH_OPTIONS = ("isolation",)
#: What the steps of a plan read, some of them long after the first change: variables, and options of ``carry_out``
_VARIABLES_OF_STEPS = variables.list_with_check(Check.BEFORE_FIRST_STEP)
OPTIONS_OF_STEPS = (
    "carry_out_backup_wait",
    "carry_out_join_timeout",
    "carry_out_prove_timeout",
    "carry_out_remove_timeout",
    "carry_out_timeout",
)


def convert_duration_options(arguments: Data, task_vars: Data) -> tuple[dict[str, t.Any], list[Reason]]:
    """Return the arguments of a module with durations in seconds and without unclear ones, and why those are."""
    converted = dict(arguments)
    reasons = []
    for option, value in arguments.items():
        if option in WITH_OPTIONS and isinstance(value, t.Mapping):
            converted[option], of_suboptions = convert_duration_options(value, task_vars)
            reasons += of_suboptions
        elif option in OPTIONS and isinstance(value, str) and value.strip():
            converted[option] = durations.parse_duration(value)
            if converted[option] is None:
                del converted[option]
                reasons.append(_build_refusal(option, value, task_vars))
    return converted, reasons


def require_valid_step_durations(
    settings: setting_lookup.Settings, task_vars: Data, evaluate: setting_lookup.Evaluate
) -> None:
    """Raise :class:`Refused` if a step of a plan would stumble over a duration."""
    given = {name: evaluate(task_vars.get(name)) for name in OPTIONS_OF_STEPS}
    given.update(settings.read_for_play(_VARIABLES_OF_STEPS))
    parse_durations(given, task_vars)


def parse_durations(given: Data, task_vars: Data) -> dict[str, float]:
    """Return variables in seconds, 0 for those without a value. Raises :class:`Refused` with all unclear ones."""
    if reasons := _list_refusals(given, task_vars):
        raise build_duration_error(reasons)
    return {name: durations.parse_duration(value) or 0 for name, value in given.items()}


def build_duration_error(reasons: t.Sequence[Reason]) -> Refused:
    """Return the error about unclear durations."""
    return Refused("A duration is invalid.", reasons[0].code, reasons=list(dict.fromkeys(reasons)))


def check_durations(given: Data) -> list[dict[str, t.Any]]:
    """Return why durations are not understood, given by the names of their variables."""
    return [reason.as_dict() for reason in _list_refusals(given, {})]


def _list_refusals(given: Data, literals: Data) -> list[Reason]:
    return [
        _build_refusal(name, value, literals) for name, value in given.items() if durations.is_invalid_duration(value)
    ]


def _build_refusal(name: str, value: t.Any, literals: Data) -> Reason:
    """Return the refusal of a value by the name of a public variable that has this very text, else by ``name``."""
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
    """Return an option in seconds, 0 if it is empty: ``'join_node_timeout' | ..._seconds``. ``whole`` rounds up."""
    value = context.resolve(name)
    if isinstance(value, jinja2.Undefined):
        return value
    if not durations.is_invalid_duration(value):
        seconds = durations.parse_duration(value) or 0
        return math.ceil(seconds) if whole else seconds
    # The default of the variable may be a variable of the inventory.
    origins = {origin: setting_lookup.look_up_setting(context, origin) for origin in variables.DURATIONS}
    reason = _build_refusal(name, value, origins)
    raise AnsibleFilterError(f"{reason.code}: {reason.message}. Fix: {reason.remedy}.")


def format_duration_setting(value: t.Any) -> str:
    """Format a duration for people, whether it is given with units or in seconds."""
    return formatting.format_seconds(durations.parse_duration(value))
