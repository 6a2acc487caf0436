# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds unquoted arguments that YAML may have changed: it reads 0022 as 18, and 1.10 as 1.1. No side effects."""

from __future__ import annotations

import re
import typing as t

from ..problems import UNCHECKED, Problem

#: An option, program or variable that takes an octal value
_TAKES_A_MODE = re.compile(r"(mask|mode|perms?|permissions|chmod)$", re.IGNORECASE)


def check_unquoted_arguments(place: str, words: t.Sequence[t.Any]) -> list[Problem]:
    """Return a reason if an argument list contains a non-string value that YAML may have changed."""
    return check_unquoted_values(place, zip(["", *map(str, words)], words))


def check_unquoted_values(place: str, values: t.Iterable[tuple[str, t.Any]]) -> list[Problem]:
    """Return a reason if YAML may have changed a value. Each value is paired with its name or preceding argument.

    The original spelling is lost, and most numbers are read as intended, so only file modes are refused.
    """
    doubtful = [(name, value) for name, value in values if _may_have_changed(value)]
    if not doubtful:
        return []
    is_mode = any(_TAKES_A_MODE.search(name) and value in range(0o1000) for name, value in doubtful)
    message = f"{place} contains an unquoted number or boolean, which YAML may have changed (it reads 0022 as 18)"
    return [Problem("VARIABLE_TYPE", message, 'put it in quotes, as in "0022"', risk=None if is_mode else UNCHECKED)]


def _may_have_changed(value: t.Any) -> bool:
    if isinstance(value, (bool, float)):
        return True
    # The numbers 0 to 7 are the same in octal and decimal.
    return isinstance(value, int) and value not in range(8)
