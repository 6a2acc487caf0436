# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether a store may prune by timer: only with settings that ``prune_backups`` would take. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.reasons import Reason
from ...module_utils._report.retention_notes import format_warnings
from .._settings import retention_mistakes, value_checks

Data = t.Mapping[str, t.Any]

#: The variables that only the job ``prune`` reads
VARIABLES = ("dsm_keep", "dsm_keep_history", "dsm_keep_within", "dsm_max_age", "dsm_max_copies")
#: All that decide which backups it keeps
_KEEPING = (*VARIABLES, "dsm_master_key_rotated_at", "dsm_required_parts")
_STOPPED = (
    "The pruning timer is stopped, because its settings could delete too much. All other jobs go on. "
    "Correct this, and run this playbook again to start the timer:"
)


def check_pruning_timer(
    timers: t.Sequence[Data], given: Data, names: t.Iterable[str], unreadable: t.Sequence[Data] = ()
) -> dict[str, t.Any]:
    """Return the ``timers`` that may run, whether that of pruning ``is_stopped``, and ``warnings``.

    :param given: the variables that the timers get
    :param names: those of all variables of the store. A timer never sees a mistyped one.
    :param unreadable: why variables cannot be read, each reason with its ``variable``
    """
    others = [timer for timer in timers if timer["job"] != "prune"]
    left_out = {
        reason["variable"]: Reason.from_dict(reason) for reason in unreadable if reason["variable"] not in given
    }
    found = [replace(reason, hard=False) for name, reason in left_out.items() if timers and name not in _KEEPING]
    if len(others) < len(timers):
        found += [reason for name, reason in left_out.items() if name in _KEEPING]
        found += retention_mistakes.check_retention_mistakes(sorted({*map(str, names), *given}), given)
        for name in VARIABLES:
            found += value_checks.check_variable_value(name, given.get(name))
    if any(reason.hard for reason in found):
        return {"timers": others, "is_stopped": True, "warnings": [_STOPPED, *format_warnings(found)]}
    return {"timers": list(timers), "is_stopped": False, "warnings": format_warnings(found)}
