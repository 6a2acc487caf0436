# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether a task uses ``become`` on a host that may be the controller, where sudo is not needed.

Inventories set ``ansible_become`` for all hosts, and that variable overrides a task's ``become`` keyword. Such a task
therefore sets the variable to null and computes the keyword with this filter. The variable itself cannot use the
filter, because Ansible evaluates it for the delegated host, without the task's facts or loop variable.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

_NAMES_OF_CONTROLLER = ("localhost", "127.0.0.1", "::1")
_LOCAL_CONNECTIONS = ("local", "ansible.builtin.local")


def uses_become(host: str, hostvars: t.Mapping[str, t.Mapping[str, t.Any]], asked: t.Any = False) -> bool:
    """Return the host's ``ansible_become``, or ``asked`` if that is unset.

    On the controller, the inventory can disable ``become`` but cannot enable it.

    :param asked: whether the task is meant to run as root
    """
    is_known = host in hostvars
    is_local = is_known and hostvars[host].get("ansible_connection") in _LOCAL_CONNECTIONS
    if (is_local or host in _NAMES_OF_CONTROLLER) and not boolean(asked):
        return False
    # Like localhost, a host that is not in the inventory gets the variables of the group "all".
    of_inventory = hostvars[host if is_known else "localhost"].get("ansible_become")
    return bool(boolean(asked if of_inventory is None else of_inventory))
