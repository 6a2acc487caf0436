# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads ``dsm_rollback_window``."""

from __future__ import annotations

import typing as t

from ...module_utils._base.parsers.durations import parse_duration
from ...module_utils._base.problems import Problem
from .._plan.facts.readiness_facts import DEFAULT_ROLLBACK_WINDOW, ROLLBACK_WINDOW
from .retention_mistakes import check_retention_age
from .setting_lookup import Settings


class RollbackWindow(t.NamedTuple):
    seconds: float
    #: Why the default applies instead of an ambiguous value, keyed by the variable's name
    problems: t.Mapping[str, Problem] = {}


def read_rollback_window(settings: Settings) -> RollbackWindow:
    """Return the window. Like a retention age, it needs a unit, because ``30`` would end it after half a minute."""
    given = settings.read_for_play([ROLLBACK_WINDOW]).get(ROLLBACK_WINDOW)
    if unclear := check_retention_age(ROLLBACK_WINDOW, given):
        return RollbackWindow(DEFAULT_ROLLBACK_WINDOW, {ROLLBACK_WINDOW: unclear[0]})
    seconds = parse_duration(given)
    return RollbackWindow(DEFAULT_ROLLBACK_WINDOW if seconds is None else seconds)
