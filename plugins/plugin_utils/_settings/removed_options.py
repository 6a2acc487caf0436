# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds removed role options, and decides whether they stop a role."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ...module_utils._base.problems import UNCHECKED, Problem
from .._plan.facts.inventory_choices import RemovedOption
from . import host_variables, value_origins
from .removed_option_table import find_removed_options
from .role_needs import ROLE_NEEDS, RoleNeeds

Variables = t.Mapping[str, t.Any]

#: The keys of this option are variables in the inventory of the store's timers.
_TIMER_VARIABLES = "backup_store_timer_variables"
#: The other roles whose options applied to a role's work. They are checked before that work begins.
_ALSO_READS = {
    "carry_out": ("backup_config", "backup_ship", "join_node"),
    "dr_node": ("backup_ship", "join_node"),
    # A failover is refused once, before the restore, and not again when clients are waiting to be redirected.
    "dr_restore": ("backup_config", "backup_ship", "open_service"),
    "expand_cluster": ("join_node",),
    "open_service": ("backup_config", "backup_ship", "dr_restore"),
    "rehearsal": ("dr_restore",),
    "replace_node": ("join_node",),
}


class RoleCallFindings(t.NamedTuple):
    """The reasons to refuse a call of a role, and the problems with which it continues."""

    refusals: list[Problem]
    warnings: list[Problem]


def list_inventory_options(hostvars: t.Any, hosts: t.Iterable[str]) -> list[RemovedOption]:
    """Return the removed options that the inventory sets for any of these hosts, or for their timers."""
    found = []
    for host in hosts:
        known = hostvars[host]
        for option in find_removed_options(known):
            if option.name in value_origins.read_inventory_variables(hostvars, host):
                found.append(option)
        found += find_removed_options(_list_timer_variables(known))
    return list(dict.fromkeys(found))


def _list_timer_variables(known: Variables) -> list[str]:
    with contextlib.suppress(*host_variables.FAILURES):
        given = known.get(_TIMER_VARIABLES)
        if isinstance(given, t.Mapping):
            return list(given)
    return []


def check_role_options(
    role: str, task_vars: Variables, only_warns: bool, accepted: t.Container[str]
) -> RoleCallFindings:
    """Return the removed options that a role would have read.

    :param only_warns: whether the role must continue, for example because another role is in the middle of its work
    """
    needs = ROLE_NEEDS.get(role, RoleNeeds(""))
    findings = RoleCallFindings([], [])
    for option in find_removed_options(task_vars, (role, *_ALSO_READS.get(role, ()))):
        # Deleting backups is never urgent, so it needs no override.
        reason = replace(option.as_reason(), risk=None if needs.deletes_backups else UNCHECKED, scope=option.name)
        is_inventory_line = value_origins.task_has_inventory_value(
            task_vars["hostvars"], task_vars["inventory_hostname"], option.name
        )
        must_continue = only_warns or (is_inventory_line and needs.must_continue)
        if must_continue or reason.is_accepted(accepted):
            findings.warnings.append(reason)
        else:
            findings.refusals.append(reason)
    return findings
