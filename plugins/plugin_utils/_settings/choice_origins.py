# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Determines whether the choices for a failover come from the inventory or from the current command.

Ansible merges all sources of a variable and has no public interface that reports the origin of a value. ``hostvars``
also contains ``-e`` values and facts, so the inventory is read through a second variable manager, which has no facts.
"""

from __future__ import annotations

import contextlib
import typing as t

import jinja2
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ...module_utils._base.reasons import parse_accepted_codes
from ...module_utils._plan.facts.inventory_choices import (
    BACKUP,
    FENCE_STATEMENT,
    OPEN_SERVICE,
    OVERRIDES,
    RESTORE_OPTIONS,
    START_OVER,
    InventoryChoice,
    list_lasting_loss_overrides,
)
from . import host_variables
from .setting_lookup import look_up_setting, reads_undefined

_OVERRIDE_NAMES = (OVERRIDES, "dr_restore_accept", "open_service_accept")
NAMES = (*RESTORE_OPTIONS, *RESTORE_OPTIONS.values(), OPEN_SERVICE, FENCE_STATEMENT, *_OVERRIDE_NAMES)
_OFF = ("", "0", "false", "no", "off", "n", "f")


class _Origins(t.NamedTuple):
    """The values of the choices for one host, as text."""

    inventory: t.Mapping[str, str] = {}  # without the names that ``-e`` overrides
    typed: t.Mapping[str, str] = {}


def list_inventory_choices(hostvars: t.Any, host: str) -> list[InventoryChoice]:
    """Return the choices that the inventory makes for a host and that ``-e`` does not override."""
    origins = _read_origins(hostvars, host)
    choices = []
    for variable, option in RESTORE_OPTIONS.items():
        if origins.typed.get(variable):
            continue
        for name in (variable, option):
            value = origins.inventory.get(name, "")
            if is_choice(variable, value):
                choices.append(InventoryChoice(name, variable, value))
    for name in (OPEN_SERVICE, FENCE_STATEMENT):
        value = origins.inventory.get(name, "")
        if is_choice(name, value):
            choices.append(InventoryChoice(name, name, value))
    return choices + _list_inventory_overrides(origins)


def _list_inventory_overrides(origins: _Origins) -> list[InventoryChoice]:
    """Return the inventory's undated data loss overrides, except any whose refusal is also overridden with ``-e``."""
    typed_codes: set[str] = set()
    for name in _OVERRIDE_NAMES:
        typed_codes.update(token.partition(":")[0] for token in parse_accepted_codes(origins.typed.get(name)))
    choices = []
    for name in _OVERRIDE_NAMES:
        for token in list_lasting_loss_overrides(origins.inventory.get(name, "")):
            if token.partition(":")[0] not in typed_codes:
                choices.append(InventoryChoice(name, OVERRIDES, token))
    return choices


def is_choice(variable: str, value: str) -> bool:
    """Return whether a value asks for anything other than the variable's default behaviour."""
    text = value.strip().lower()
    if variable == BACKUP:
        return text not in ("", "latest")
    if variable in (START_OVER, OPEN_SERVICE):
        return text not in _OFF
    return bool(text)


def is_from_inventory(context: t.Any, option: str) -> bool:
    """Return whether a task takes a role option from the inventory, rather than from its playbook or ``-e``."""
    if option not in context:
        return False
    stored = _read_origins(context["hostvars"], context["inventory_hostname"]).inventory
    return option in stored and stored[option] == _read_texts(context).get(option)


@reads_undefined
@jinja2.pass_context
def drop_overridden_options(context: t.Any, options: t.Iterable[str]) -> list[str]:
    """Return the role option names, omitting any inventory option whose variable was given with ``-e``.

    A role option normally takes precedence over its variable, but a forgotten inventory line must not override the
    command line.
    """
    return [option for option in options if not _is_overridden(context, option)]


@reads_undefined
@jinja2.pass_context
def read_requested_backup(context: t.Any, option_value: t.Any) -> str:
    """Return the backup to restore: the value of ``dr_restore_backup``, unless it is overridden with ``-e``."""
    if _is_overridden(context, RESTORE_OPTIONS[BACKUP]):
        return str(look_up_setting(context, BACKUP))
    return str(option_value)


def _is_overridden(context: t.Any, name: str) -> bool:
    for variable, option in RESTORE_OPTIONS.items():
        if name == option and is_from_inventory(context, option):
            return bool(_read_origins(context["hostvars"], context["inventory_hostname"]).typed.get(variable))
    return False


def _read_origins(hostvars: t.Any, host: str) -> _Origins:
    merged = hostvars[host]
    if not any(name in merged for name in NAMES):
        return _Origins()
    inventory = hostvars._inventory
    loader = hostvars._loader
    manager = VariableManager(loader=loader, inventory=inventory)
    without_facts = HostVars(inventory=inventory, variable_manager=manager, loader=loader)
    stored = {}
    typed = {}
    for name, value in _read_texts(without_facts[host]).items():
        if name in manager.extra_vars:
            typed[name] = value
        else:
            stored[name] = value
    return _Origins(stored, typed)


def _read_texts(variables: t.Any) -> dict[str, str]:
    """Return the choice variables as text. Unreadable values are skipped, because other checks report them."""
    texts = {}
    for name in NAMES:
        with contextlib.suppress(*host_variables.FAILURES):
            if name not in variables:
                continue
            value = host_variables.evaluate_value(variables[name])
            if name in _OVERRIDE_NAMES and isinstance(value, list):
                value = ",".join(map(str, value))
            texts[name] = str(value or "").strip()
    return texts
