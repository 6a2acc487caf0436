# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the decisions that were left in the inventory, so that they can be reported."""

from __future__ import annotations

import contextlib
import typing as t

from ...module_utils._base.settings import variables
from .._plan.facts.inventory_choices import BACKUP, InventoryChoice
from . import host_variables, role_options, value_origins

#: All variables and role options that have no effect in the inventory
DECISIONS = (*variables.COMMAND_ONLY, *role_options.DECISIONS)
_OFF = ("0", "false", "no", "off", "n", "f")


def list_inventory_decisions(
    hostvars: t.Any, hosts: t.Iterable[str], names: t.Sequence[str] = DECISIONS
) -> list[InventoryChoice]:
    """Return each decision that the inventory sets for any of these hosts, unless it only repeats the default."""
    found = []
    for host in hosts:
        known = hostvars[host]
        candidates = [name for name in names if name in known]
        if not candidates:
            continue
        stored = value_origins.read_inventory_variables(hostvars, host)
        for name in candidates:
            text = _read_text(stored, name)
            is_unreadable = text is None
            if is_unreadable or _is_choice(name, text or ""):
                found.append(InventoryChoice(name, text or ""))
    return list(dict.fromkeys(found))


def _is_choice(variable: str, value: str) -> bool:
    """Return whether a value asks for anything other than the variable's default behaviour."""
    text = value.strip().lower()
    if variable == BACKUP:
        return text not in ("", "latest")
    repeats_default = text in _OFF and _is_off_by_default(variable)
    return bool(text) and not repeats_default


def _is_off_by_default(name: str) -> bool:
    if name in variables.BY_NAME:
        return variables.BY_NAME[name].type == "bool"
    return role_options.read_option_spec(name).get("default") is False


def _read_text(known: t.Mapping[str, t.Any], name: str) -> str | None:
    """Return a variable as text, which is empty if the variable is not set. Return None if it is unreadable."""
    with contextlib.suppress(*host_variables.FAILURES):
        value = host_variables.evaluate_value(known[name]) if name in known else ""
        if isinstance(value, bool):
            return str(value)
        if isinstance(value, list):
            value = ",".join(map(str, value))
        return str(value or "").strip()
    return None
