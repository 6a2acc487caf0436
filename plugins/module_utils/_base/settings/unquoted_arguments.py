# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds arguments that YAML may have changed because they lack quotes: it reads 0022 as 18, and 1.10 as 1.1. Pure."""

from __future__ import annotations

import re
import typing as t

from ..reasons import Reason

#: An option, a program or a variable whose value is written in octal
_TAKES_A_MODE = re.compile(r"(mask|mode|perms?|permissions|chmod)$", re.IGNORECASE)


def check_unquoted_arguments(place: str, words: t.Sequence[t.Any]) -> list[Reason]:
    """Return a reason if a list of arguments has one that is no text."""
    return check_unquoted_values(place, zip(["", *map(str, words)], words))


def check_unquoted_values(place: str, values: t.Iterable[tuple[str, t.Any]]) -> list[Reason]:
    """Return a reason if a value is no text. Each comes with its name, or with the argument before it.

    What was typed is lost, and most numbers are as they were meant. So only a file mode is refused.
    """
    doubtful = [(name, value) for name, value in values if _may_have_changed(value)]
    if not doubtful:
        return []
    is_mode = any(_TAKES_A_MODE.search(name) and value in range(0o1000) for name, value in doubtful)
    message = f"{place} contains an unquoted number or boolean, which YAML may have changed (it reads 0022 as 18)"
    return [Reason("VARIABLE_TYPE", message, 'put it in quotes, as in "0022"', hard=is_mode)]


def _may_have_changed(value: t.Any) -> bool:
    if isinstance(value, (bool, float)):
        return True
    # These digits mean the same in octal.
    return isinstance(value, int) and value not in range(8)
