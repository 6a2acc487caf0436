# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and checks ``dsm_scenario``, the kind of disaster that a rehearsal or recovery addresses. No side effects."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._base.problems import Problem, Problems
from ...module_utils._drills.drill_record import SCENARIOS


def parse_scenario(given: t.Any) -> str:
    """Normalise a scenario, such as ``Region lost`` to ``region_lost``. Return an empty string if it is unset."""
    return re.sub(r"[\s-]+", "_", str(given or "").strip().lower())


def check_scenario(given: t.Any) -> list[Problem]:
    """Return a reason if the scenario is unknown."""
    if parse_scenario(given) in ("", *SCENARIOS):
        return []
    return Problems.of(
        "SCENARIO_UNKNOWN",
        f"dsm_scenario is '{given}', which is not a known scenario",
        "set it to region_lost, unreachable or corrupted, or omit it",
    )
