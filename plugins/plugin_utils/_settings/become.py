# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Decides whether a task uses ``become`` on a host that may be the controller, where nobody needs sudo.

Inventories set ``ansible_become`` for all hosts, and that variable is stronger than the keyword of a task. So such a
task sets the variable to null, and asks here for its keyword. The variable itself cannot ask: Ansible evaluates it as
the delegate, which has neither the facts nor the loop of the task.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

_NAMES_OF_CONTROLLER = ("localhost", "127.0.0.1", "::1")
_LOCAL_CONNECTIONS = ("local", "ansible.builtin.local")


def uses_become(host: str, hostvars: t.Mapping[str, t.Mapping[str, t.Any]], asked: t.Any = False) -> bool:
    """Return what the inventory says for a host, or else ``asked``. On the controller, the inventory can only forbid.

    :param asked: whether the task is meant to run as root
    """
    is_known = host in hostvars
    is_local = is_known and hostvars[host].get("ansible_connection") in _LOCAL_CONNECTIONS
    if (is_local or host in _NAMES_OF_CONTROLLER) and not boolean(asked):
        return False
    # A host outside of the inventory has the variables of all hosts, as localhost does.
    of_inventory = hostvars[host if is_known else "localhost"].get("ansible_become")
    return bool(boolean(asked if of_inventory is None else of_inventory))
