# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the retention variables before any backup is deleted."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from . import retention_mistakes, value_checks

#: The variables whose values are checked
CHECKED = (*retention_mistakes.AGES, retention_mistakes.HISTORY)


def check_retention_variables(given: t.Mapping[str, object], variable_names: t.Iterable[str]) -> list[Problem]:
    """Return the reasons why these values, or a mistyped name, must not be used to delete backups."""
    found = retention_mistakes.check_retention_mistakes(list(variable_names), given)
    # The module reads a text as a dictionary, too.
    if not isinstance(history := given.get(retention_mistakes.HISTORY) or {}, (str, t.Mapping)):
        found += value_checks.check_variable_value(retention_mistakes.HISTORY, history)
    return found
