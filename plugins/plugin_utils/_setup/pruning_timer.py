# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Allows a store's pruning timer to run only with settings that ``prune_backups`` would accept. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.problems import UNCHECKED, Problem
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import UsedBy, Variable
from .._settings import retention_mistakes, value_checks

Data = t.Mapping[str, t.Any]


def _is_checked_in_advance(variable: Variable) -> bool:
    """Return whether a value is checked before the timer starts. The module itself checks free-form strings."""
    is_free_form = variable.type in ("str", "list") and not variable.checks
    return UsedBy.PRUNING in variable.used_by and not is_free_form


#: The pruning variables for which an invalid value stops the timer.
VARIABLES = sorted(variable.name for variable in variables.VARIABLES if _is_checked_in_advance(variable))
#: The pruning variables for which an unreadable value stops the timer.
_KEEPING = variables.list_stopping_deletion(UsedBy.PRUNING)
_STOPPED = (
    "The pruning timer is stopped because its settings could delete too many backups. All other jobs keep running. To "
    "start the timer, correct the following and rerun this playbook:"
)


def check_pruning_timer(
    timers: t.Sequence[Data], given: Data, names: t.Iterable[str], unreadable: t.Sequence[Data] = ()
) -> dict[str, t.Any]:
    """Return the ``timers`` that may run, whether the pruning timer ``is_stopped``, and ``warnings``.

    :param given: the variables that are passed to the timers
    :param names: the names of all the store's variables, because a mistyped variable never reaches a timer
    :param unreadable: a reason for each unreadable variable, with its name in ``variable``
    """
    others = [timer for timer in timers if timer["job"] != "prune"]
    has_pruning_timer = len(others) < len(timers)
    found = []
    stopping = []
    for problem in unreadable:
        if problem["variable"] in given:
            # backup_store_timer_variables supplies a value instead.
            continue
        reason = Problem.from_dict(problem)
        if problem["variable"] in _KEEPING:
            stopping.append(reason)
        elif timers:
            found.append(replace(reason, risk=UNCHECKED))
    if has_pruning_timer:
        found += stopping
        all_names = sorted({*map(str, names), *given})
        found += retention_mistakes.check_retention_mistakes(all_names, given)
        for name in VARIABLES:
            found += value_checks.check_variable_value(name, given.get(name))
    warnings = [reason.as_dict() for reason in found]
    if any(reason.is_hard for reason in found):
        return {"timers": others, "is_stopped": True, "warnings": [_STOPPED, *warnings]}
    return {"timers": list(timers), "is_stopped": False, "warnings": warnings}
