# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Makes a playbook's checks for a role that is called from a user's own playbook."""

from __future__ import annotations

import typing as t

import jinja2

from ....module_utils._base.problems import Problem, Problems
from ..._settings import setting_lookup
from ..._settings.role_needs import ROLE_NEEDS, can_do_harm

_COLLECTION = "kmsops.fortanix_dsm."
#: A variable of the collection's own plays, whose playbooks have checked the inventory
_IS_CHECKED = "__dsm_inventory_is_checked"


def is_nested_call(task_vars: t.Mapping[str, t.Any], role: str) -> bool:
    """Return whether another role of the collection has called a role."""
    # While a role includes another, Ansible already lists it among the parents.
    parents = [str(name) for name in task_vars.get("ansible_parent_role_names") or ()]
    return any(name.startswith(_COLLECTION) and name != f"{_COLLECTION}{role}" for name in parents)


@setting_lookup.reads_undefined
@jinja2.pass_context
def is_called_directly(context: t.Any, role: str) -> bool:
    """Return whether a user's playbook has called a role, rather than a playbook or role of the collection."""
    return has_own_playbook(context) and not is_nested_call(context, role)


def has_own_playbook(task_vars: t.Container[str]) -> bool:
    """Return whether a task runs in a user's play, rather than in a playbook of the collection."""
    return _IS_CHECKED not in task_vars


def check_keywords(role: str, overrides_check: bool, is_delegated: bool) -> list[Problem]:
    """Return a reason for each inherited keyword with which a role could change what the operator did not intend.

    :param overrides_check: whether ``check_mode: false`` overrides the command's ``--check``
    """
    reasons = Problems()
    if overrides_check and can_do_harm(role):
        why = f"the command has --check, but the playbook sets check_mode: false, so the {role} role would make changes"
        reasons.add("BAD_ARGUMENT", why, "remove that keyword from the role's play, block or task, or omit --check")
    if is_delegated and role in ROLE_NEEDS and ROLE_NEEDS[role].changes_node:
        why = f"the {role} role acts on the play's host, but delegate_to would run some of its steps on another host"
        reasons.add("BAD_ARGUMENT", why, "remove delegate_to, and list the node under hosts in the play")
    return reasons


def check_batch_size(role: str, play_hosts: t.Sequence[str]) -> list[Problem]:
    """Return a reason if a role that must change one node at a time would run on several.

    :param play_hosts: the hosts that call the role. The batch would shrink as soon as its first host is refused.
    """
    if len(play_hosts) == 1 or not ROLE_NEEDS[role].is_serial:
        return []
    why = f"the {role} role would run on {', '.join(play_hosts)} at once, but it must change one node at a time"
    return Problems.of("BAD_ARGUMENT", why, "add serial: 1 to the play, or run the play on one host")


def check_store_host(role: str, host: str, nodes: t.Container[str], stores: t.Sequence[str]) -> list[Problem]:
    """Return a reason if a role would use a DSM node as a backup store, although the inventory does not.

    :param stores: the hosts of both store groups
    """
    is_only_a_node = host in nodes and host not in stores
    if not is_only_a_node or not ROLE_NEEDS[role].fills_store:
        return []
    why = f"the {role} role uses the play's host as the backup store, but {host} is a DSM node"
    return Problems.of("BAD_ARGUMENT", why, f"set hosts: {next(iter(stores), 'dsm_store')} in the role's play")
