# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether a variable's value comes from the inventory, or from ``-e`` or the playbook.

Ansible merges all sources of a variable and has no public interface that reports the origin of a value. This is the
only file that uses its private attributes to tell the sources apart. If they are not as expected, every value in
``hostvars`` counts as a line in the inventory, so no decision takes effect. ``ansible_internals.py`` then stops the
runs that need one.
"""

from __future__ import annotations

import contextlib
import functools
import importlib
import typing as t

from ...module_utils._base.settings.variables import COMMAND_ONLY
from . import host_variables

Variables = t.Mapping[str, t.Any]
#: What Python raises if a private module, attribute or parameter has been renamed
_CHANGED = (ImportError, AttributeError, TypeError)


class _Sources(t.NamedTuple):
    """Ansible's separate sources of variables."""

    manager: t.Any
    inventory: t.Any
    loader: t.Any
    extra_vars: Variables
    #: By host: the results of ``set_fact`` and ``register``, and of ``include_vars``
    facts: t.Mapping[str, Variables]
    included: t.Mapping[str, Variables]


def _find_sources(hostvars: t.Any) -> _Sources | None:
    """Return the sources behind ``hostvars``, or None if Ansible does not keep them where the tested releases do."""
    with contextlib.suppress(*_CHANGED):
        if isinstance(hostvars, importlib.import_module("ansible.vars.hostvars").HostVars):
            manager = hostvars._variable_manager
            return _Sources(
                manager,
                hostvars._inventory,
                hostvars._loader,
                manager.extra_vars,
                manager._nonpersistent_fact_cache,
                manager._vars_cache,
            )
    return None


def _find_running_task() -> t.Any:
    """Return the task of this worker process, or None. The main process has none."""
    with contextlib.suppress(*_CHANGED):
        return importlib.import_module("ansible.executor.process.worker").current_worker._task
    return None


def _build_inventory_hostvars(hostvars: t.Any) -> t.Mapping[str, Variables] | None:
    """Return a second ``hostvars`` without facts and ``-e`` values, or None if Ansible does not allow that."""
    sources = _find_sources(hostvars)
    if sources is None:
        return None
    with contextlib.suppress(*_CHANGED):
        manager = type(sources.manager)(loader=sources.loader, inventory=sources.inventory)
        manager._extra_vars = {}
        if not manager.extra_vars:
            without_run = type(hostvars)(inventory=sources.inventory, variable_manager=manager, loader=sources.loader)
            return t.cast(t.Mapping[str, Variables], without_run)
    return None


def are_origins_known(hostvars: t.Any) -> bool:
    """Return whether this file can tell all sources of the running task's variables apart."""
    return _build_inventory_hostvars(hostvars) is not None and _find_running_task() is not None


def read_inventory_variables(hostvars: t.Any, host: str) -> Variables:
    """Return a host's inventory variables. ``hostvars`` also contains facts and ``-e`` values, which may hide them.

    The result is only used for reports, and is empty if the origins are unknown.
    """
    without_run = _build_inventory_hostvars(hostvars)
    return {} if without_run is None else without_run[host]


def read_unevaluated_variables(hostvars: t.Any, host: str) -> Variables:
    """Return a host's variables with their templates as they are written, or nothing if Ansible does not allow that."""
    with contextlib.suppress(*_CHANGED):
        return t.cast(Variables, hostvars.raw_get(host))
    return {}


def list_extra_var_names(hostvars: t.Any) -> list[str]:
    """Return the names of the variables that were given with ``-e``, which includes AWX's own and survey answers."""
    sources = _find_sources(hostvars)
    return [] if sources is None else [str(name) for name in sources.extra_vars]


def is_inventory_value(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether ``hostvars[host][name]`` comes from the inventory, or may do so."""
    if host not in hostvars or name not in hostvars[host]:
        return False
    sources = _find_sources(hostvars)
    if sources is None:
        return True
    if name in sources.extra_vars:
        return False
    is_fact = name in sources.facts.get(host, ())
    is_included = name in sources.included.get(host, ())
    return not is_fact and not is_included


def task_has_inventory_value(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether the running task takes a variable from the inventory, rather than from its playbook or ``-e``."""
    return is_inventory_value(hostvars, host, name) and not is_set_by_playbook(hostvars, host, name)


def is_set_by_playbook(hostvars: t.Any, host: str, name: str) -> bool:
    """Return whether the play, a role call or the task overrides a host's variable, even with the same value."""
    sources = _find_sources(hostvars)
    task = _find_running_task()
    if sources is None or task is None:
        return False
    of_playbook = _read_playbook_variables(sources.manager, task)
    if name not in of_playbook:
        return False
    # The playbook's value may be a role default, over which the inventory takes precedence.
    of_task = sources.manager.get_vars(play=task.get_play(), task=task, host=sources.inventory.get_host(host))
    with contextlib.suppress(*host_variables.FAILURES):
        return bool(of_playbook[name] == of_task[name])
    return False


def list_playbook_names(hostvars: t.Any) -> list[str]:
    """Return the names of the running task's variables that belong to no host, such as those of its play."""
    sources = _find_sources(hostvars)
    task = _find_running_task()
    if sources is None or task is None:
        return []
    return [str(name) for name in _read_playbook_variables(sources.manager, task)]


@functools.lru_cache(maxsize=1)
def _read_playbook_variables(manager: t.Any, task: t.Any) -> Variables:
    return t.cast(Variables, manager.get_vars(play=task.get_play(), task=task))


def hide_inventory_decisions(hostvars: t.Any, host: str) -> Variables:
    """Return a host's variables, without the decisions that come from the inventory."""
    known: Variables = hostvars[host]
    # The first test is only faster, because Ansible collects a host's variables again for each lookup in hostvars.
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
