# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the decisions that were left in the inventory, so that they can be reported."""

from __future__ import annotations

import contextlib
import typing as t

from ...module_utils._base.settings import variables
from .._plan.facts.inventory_choices import BACKUP, InventoryChoice
from . import host_variables, value_origins

_OFF = ("0", "false", "no", "off", "n", "f")


def list_inventory_decisions(
    hostvars: t.Any, hosts: t.Iterable[str], names: t.Sequence[str] = variables.COMMAND_ONLY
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
    is_switched_off = variables.BY_NAME[variable].type == "bool" and text in _OFF
    return bool(text) and not is_switched_off


def _read_text(known: t.Mapping[str, t.Any], name: str) -> str | None:
    """Return a variable as text, which is empty if the variable is not set. Return None if it is unreadable."""
    with contextlib.suppress(*host_variables.FAILURES):
        value = host_variables.evaluate_value(known[name]) if name in known else ""
        if isinstance(value, list):
            value = ",".join(map(str, value))
        return str(value or "").strip()
    return None
