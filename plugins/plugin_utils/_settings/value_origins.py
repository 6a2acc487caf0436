# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether a variable's value comes from the inventory, or from ``-e`` or the playbook.

Ansible merges all sources of a variable and has no public interface that reports the origin of a value. This is the
only file that uses its private attributes to tell the sources apart.
"""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ansible.executor.process import worker
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ...module_utils._base.settings.variables import COMMAND_ONLY
from . import host_variables

Variables = t.Mapping[str, t.Any]


def read_inventory_variables(hostvars: t.Any, host: str) -> Variables:
    """Return a host's inventory variables. ``hostvars`` also contains facts and ``-e`` values, which may hide them."""
    manager = VariableManager(loader=hostvars._loader, inventory=hostvars._inventory)
    manager._extra_vars = {}
    without_run = HostVars(inventory=hostvars._inventory, variable_manager=manager, loader=hostvars._loader)
    return t.cast(Variables, without_run[host])


def is_typed(hostvars: t.Any, name: str) -> bool:
    """Return whether a variable was given with ``-e``. AWX passes its own variables and survey answers in this way."""
    return isinstance(hostvars, HostVars) and name in hostvars._variable_manager.extra_vars


def list_typed_names(hostvars: t.Any) -> list[str]:
    """Return the names of all variables that were given with ``-e``."""
    return [str(name) for name in hostvars._variable_manager.extra_vars]


def is_inventory_value(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether ``hostvars[host][name]`` comes from the inventory."""
    if not isinstance(hostvars, HostVars) or is_typed(hostvars, name):
        return False
    if host not in hostvars or name not in hostvars[host]:
        return False
    manager = hostvars._variable_manager
    is_fact = name in manager._nonpersistent_fact_cache.get(host, ())
    is_included = name in manager._vars_cache.get(host, ())
    return not is_fact and not is_included


def task_has_inventory_value(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether the running task takes a variable from the inventory, rather than from its playbook or ``-e``."""
    return is_inventory_value(hostvars, host, name) and not is_set_by_playbook(hostvars, host, name)


def is_set_by_playbook(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether the play, a role call or the task overrides a host's variable, even with the same value."""
    if worker.current_worker is None or not isinstance(hostvars, HostVars):
        return False
    task = worker.current_worker._task
    manager = hostvars._variable_manager
    of_playbook = _read_playbook_variables(manager, task)
    if name not in of_playbook:
        return False
    # The playbook's value may be a role default, over which the inventory takes precedence.
    of_task = manager.get_vars(play=task.get_play(), task=task, host=hostvars._inventory.get_host(host))
    with contextlib.suppress(*host_variables.FAILURES):
        return bool(of_playbook[name] == of_task[name])
    return False


def list_playbook_names(hostvars: t.Any) -> list[str]:
    """Return the names of the running task's variables that belong to no host, such as those of its play."""
    if worker.current_worker is None or not isinstance(hostvars, HostVars):
        return []
    return [str(name) for name in _read_playbook_variables(hostvars._variable_manager, worker.current_worker._task)]


@functools.lru_cache(maxsize=1)
def _read_playbook_variables(manager: VariableManager, task: t.Any) -> Variables:
    return t.cast(Variables, manager.get_vars(play=task.get_play(), task=task))


def hide_inventory_decisions(hostvars: t.Any, host: str) -> Variables:
    """Return a host's variables, without the decisions that come from the inventory."""
    known: Variables = hostvars[host]
    hidden = {name for name in COMMAND_ONLY if name in known and is_inventory_value(hostvars, host, name)}
    return _VariablesWithout(known, hidden) if hidden else known


class _VariablesWithout(t.Mapping[str, t.Any]):
    """A view of a host's variables that omits some names. It evaluates a variable only when it is read."""

    def __init__(self, known: Variables, hidden: t.AbstractSet[str]) -> None:
        self._known = known
        self._hidden = hidden

    def __getitem__(self, name: str) -> t.Any:
        if name not in self:
            raise KeyError(name)
        return self._known[name]

    def __contains__(self, name: object) -> bool:
        return name not in self._hidden and name in self._known

    def __iter__(self) -> t.Iterator[str]:
        return (name for name in self._known if name not in self._hidden)

    def __len__(self) -> int:
        return len(self._known) - len(self._hidden)
