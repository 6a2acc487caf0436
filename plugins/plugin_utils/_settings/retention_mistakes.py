# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds retention settings that could delete more backups than intended. No side effects."""

from __future__ import annotations

import difflib
import math
import re
import typing as t

from ...module_utils._base.parsers.durations import parse_duration
from ...module_utils._base.problems import Problem
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check

Known = t.Mapping[str, t.Any]

HISTORY = "dsm_keep_history"
AGES = variables.list_with_check(Check.RETENTION_AGE)
#: The variables that keep backups
_KEEPING = variables.list_with_check(Check.MISTYPED_NAME)
_PERIODS = ("daily", "weekly", "monthly")
#: Names from other backup tools, and their equivalents in this collection
_FOREIGN_NAMES = {
    **{f"dsm_keep_{things}": "dsm_keep" for things in ("last", "backups", "copies", "count")},
    "dsm_keep_days": "dsm_keep_within",
    "dsm_source_keep": "dsm_source_clean_keep",
    **{f"dsm_keep_{period}": HISTORY for period in ("hourly", *_PERIODS, "yearly")},
}
#: The variable in which Ansible collects the words of an -e option that belong to no variable
STRAY_WORDS = "_raw_params"


def check_retention_mistakes(names: t.Collection[str], given: Known) -> list[Problem]:
    """Return the reasons to refuse a run that deletes backups.

    :param names: the names of all the backup store's variables
    :param given: the values of :data:`AGES` and :data:`HISTORY`
    """
    return [
        *_check_split_options(names),
        *_check_mistyped_names(names),
        *_check_history_indentation(names, given),
        *check_retention_ages(given),
    ]


def check_retention_ages(given: Known) -> list[Problem]:
    """Return a reason for each age that may be shorter than intended."""
    found = [reason for name in AGES for reason in check_retention_age(name, given.get(name))]
    return found or list(_check_overruled_window(given))


def check_retention_age(name: str, value: t.Any) -> list[Problem]:
    """Return a reason if a variable or option gives an age without a unit, or with an ambiguous one."""
    text = str(value).strip()
    seconds = parse_duration(value)
    if seconds and not text[-1].isalpha():
        return [Problem("RETENTION_UNCLEAR", f"{name} is {text}, which has no unit", _advise_unit(seconds))]
    minutes = re.fullmatch(r"([0-9]+) *m", text)
    if minutes and int(minutes[1]) > 0:
        remedy = f"write {minutes[1]}min or {int(minutes[1]) * 31}d"
        return [Problem("RETENTION_UNCLEAR", f"{name} is {text}, which may mean minutes or months", remedy)]
    return []


def _advise_unit(amount: float) -> str:
    if amount < 0:
        return "write 0 to turn it off, or an age with a unit, such as 30d"
    return f"write {amount}d for days, or {amount}s for seconds"


def _check_split_options(names: t.Collection[str]) -> t.Iterator[Problem]:
    if STRAY_WORDS in names:
        why = "Ansible split an -e option at a space, so only the first word of a value such as 30 days would count"
        yield Problem("VARIABLE_TYPE", why, "write durations without spaces, such as 30d")


def _check_mistyped_names(names: t.Collection[str]) -> t.Iterator[Problem]:
    for name in names:
        near = difflib.get_close_matches(name.lower(), [*_KEEPING, *_FOREIGN_NAMES], 1, 0.87)
        if near and name not in variables.BY_NAME:
            meant = _FOREIGN_NAMES.get(near[0], near[0])
            yield Problem("VARIABLE_UNKNOWN", f"Unknown variable {name}", f"Did you mean {meant}?")


def _check_history_indentation(names: t.Collection[str], given: Known) -> t.Iterator[Problem]:
    beside = [period for period in _PERIODS if period in names]
    if HISTORY in names and not given.get(HISTORY) and beside:
        yield Problem("VARIABLE_TYPE", f"{HISTORY} is empty", f"indent {' and '.join(beside)} below it")


def _check_overruled_window(given: Known) -> t.Iterator[Problem]:
    window = parse_duration(given.get("dsm_keep_within")) or 0
    max_age = parse_duration(given.get("dsm_max_age")) or math.inf
    if window > max_age:
        why = "dsm_max_age is shorter than dsm_keep_within, which protects backups only from dsm_max_copies"
        remedy = "raise dsm_max_age to the period for which you want to keep every backup"
        yield Problem("RETENTION_UNCLEAR", why, remedy)
