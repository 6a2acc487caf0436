# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses numbers and booleans, which arrive as strings from ``-e`` or an INI inventory. No side effects."""

from __future__ import annotations

import math
import typing as t

from ansible.module_utils.parsing.convert_bool import BOOLEANS, boolean

from ...module_utils._base.errors import refuse_unless_accepted
from ...module_utils._base.problems import Problem

TYPES = ("int", "float", "bool")


def check_typed_value(name: str, kind: str, value: t.Any) -> list[Problem]:
    """Return a reason if a variable's value is not valid for its type, which is one of :data:`TYPES`."""
    text = _read_text(value)
    if kind == "bool" and text not in BOOLEANS:
        return [Problem("VARIABLE_TYPE", f"{name} must be true or false", f"write {name}: true or {name}: false")]
    if kind != "bool" and not _is_number(text):
        return [Problem("VARIABLE_TYPE", f"{name} must be a number", "remove any unit or other text")]
    if kind == "int" and not float(text).is_integer():
        return [Problem("VARIABLE_TYPE", f"{name} must be a whole number", "remove the fractional part")]
    return []


def parse_typed_value(name: str, kind: str, value: t.Any) -> int | float | bool:
    """Convert a variable's value to one of :data:`TYPES`. Raises :class:`Refused` if the value is invalid."""
    refuse_unless_accepted(check_typed_value(name, kind, value), (), "A setting has an invalid value.")
    text = _read_text(value)
    if kind == "bool":
        return bool(boolean(text))
    return int(float(text)) if kind == "int" else float(text)


def _read_text(value: t.Any) -> str:
    """Return a value as a lower-case string. ``false`` becomes 0, because operators use it to disable a limit."""
    text = str(value).strip().lower()
    return "0" if text == "false" else text


def _is_number(text: str) -> bool:
    try:
        return math.isfinite(float(text))
    except ValueError:
        return False
