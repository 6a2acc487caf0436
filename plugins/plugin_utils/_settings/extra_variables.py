# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the names of a run's extra variables: those from ``-e``, from ``-e @file`` and from AWX.

The decisions that a play or a role call sets are checked too.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.reasons import parse_accepted_codes
from . import host_variables, mistyped_names, value_origins
from .retention_mistakes import STRAY_WORDS


def check_extra_variables(
    hostvars: t.Any,
    nodes: t.Sequence[str],
    accepted: str | t.Iterable[str] | None = (),
    deletes_backups: bool = False,
    *,
    of_playbook: t.Collection[str] = (),
    task_vars: t.Any = None,
) -> list[dict[str, t.Any]]:
    """Return the reasons to refuse a run that would ignore some of its options.

    :param nodes: the hosts whose variables a failover would read. The first one stands for all of them.
    :param accepted: the run's overrides
    :param of_playbook: the names of the variables that the playbook sets, whose values are in ``task_vars``
    """
    known = value_origins.hide_inventory_decisions(hostvars, nodes[0] if nodes else "localhost")

    def read(name: str) -> t.Any:
        return host_variables.evaluate_variables(task_vars if name in of_playbook else known, [name]).get(name)

    extra_vars = value_origins.list_extra_var_names(hostvars)
    # YAML reads {name:value}, without a space, as a name that has no value.
    unassigned = [name for name in extra_vars if ":" in name]
    stray = mistyped_names.check_stray_words(" ".join([str(read(STRAY_WORDS) or ""), *unassigned]))
    if stray:
        return [reason.as_dict() for reason in stray]

    found = mistyped_names.find_mistyped_options(extra_vars, read, deletes_backups)
    found += mistyped_names.find_mistyped_choices([str(name) for name in known if name not in extra_vars], read)
    found += mistyped_names.find_mistyped_decisions([name for name in of_playbook if name not in extra_vars], read)
    overrides = parse_accepted_codes(accepted)
    standing = [one for one in dict.fromkeys(found) if one.token not in overrides]
    if not standing:
        return []
    reason = mistyped_names.explain_mistyped_names(standing)
    return [{**reason.as_dict(), "scope": ",".join(one.token for one in standing).partition(":")[2]}]
