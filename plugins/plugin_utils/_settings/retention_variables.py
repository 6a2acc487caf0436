# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a task's retention variables and checks them before any backup is deleted."""

from __future__ import annotations

import typing as t

import jinja2

from . import host_variables, retention_mistakes, setting_lookup, value_checks


@setting_lookup.reads_undefined
@jinja2.pass_context
def check_retention_variables(known: t.Any, variable_names: t.Iterable[str]) -> list[dict[str, t.Any]]:
    """Return the reasons why the task's retention variables must not be used to delete backups."""
    given = host_variables.evaluate_variables(known, (*retention_mistakes.AGES, retention_mistakes.HISTORY))
    found = retention_mistakes.check_retention_mistakes([str(name) for name in variable_names], given)
    # The module reads a text as a dictionary, too.
    if not isinstance(history := given.get(retention_mistakes.HISTORY) or {}, (str, t.Mapping)):
        found += value_checks.check_variable_value(retention_mistakes.HISTORY, history)
    return [reason.as_dict() for reason in found]
