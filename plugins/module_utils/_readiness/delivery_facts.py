# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the last delivery tests."""

from __future__ import annotations

from .._base.output.formatting import format_time
from .._base.problems import format_fix
from .._drills.delivery_tries import (
    DELIVERY,
    FAILED,
    PULL,
    VARIABLES,
    DeliveryTry,
    find_decisive_try,
    list_recorded_tries,
)
from .readiness_types import AT_RISK, OBSERVED, ReadinessFact, ReadinessInput


def list_delivery_places(known: ReadinessInput) -> list[tuple[str, str]]:
    """Return each transfer method and its location, from the inventory or else from the last test."""
    around = known.surroundings
    if "recovery_destination" in around:
        return [(DELIVERY, around["recovery_destination"]), *((PULL, place) for place in around["recovery_pulls"])]
    last = {DELIVERY: "", **{one.way: one.place for one in list_recorded_tries(known.drills)}}
    return list(last.items())


def list_decisive_tries(known: ReadinessInput) -> list[DeliveryTry]:
    """Return the test that is in effect for each transfer method that has been tested."""
    tries = list_recorded_tries(known.drills)
    decisive = (find_decisive_try(tries, way, place) for way, place in list_delivery_places(known))
    return [one for one in decisive if one]


def build_delivery_facts(known: ReadinessInput) -> list[ReadinessFact]:
    """Return a fact for each transfer method whose last test failed."""
    found = []
    for one in list_decisive_tries(known):
        if one.result == FAILED:
            message = f"{one.message}. This was tested on {format_time(one.at)}"
            found.append(
                ReadinessFact(one.code, VARIABLES[one.way], AT_RISK, OBSERVED, message, format_fix(one.ways), one.at)
            )
    return found
