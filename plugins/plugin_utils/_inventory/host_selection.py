# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Finds the variables of the inventory that select hosts, because ``hosts`` of a play does not see them."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.rerun_offers import build_offer
from ...module_utils._base.reasons import Reason
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.unreadable_variables import build_unreadable_reason
from .._settings import host_variables

#: Variables that have one value in a run
_OF_RUN = (
    *(name for name in variables.BY_NAME if name.endswith("_group")),
    "dsm_dr_host",
    "dsm_broken_node",
    "dsm_new_node",
    "dsm_move_to",
)
_GROUPS_OF_SITE = [name for name in _OF_RUN if name.endswith("_group") and name != "dsm_watch_group"]
#: Variables that may differ between hosts. They select hosts only if they do not.
_OF_HOST = ("dsm_confirm", "dsm_rehearsal_host", "dsm_also_dead", "dsm_api_host", "dsm_control_host")


def read_host_selection(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]], hosts: t.Iterable[str], in_limit: t.Collection[str]
) -> dict[str, t.Any]:
    """Return the variables that select hosts, wherever the inventory sets them, and the ``problems`` with them.

    :param in_limit: the hosts that ``--limit`` leaves. Their values count first.
    """
    # Ansible collects all variables of a host each time it is looked up.
    of_hosts = {host: hostvars[host] for host in hosts}
    known = {host: host_variables.evaluate_variables(given, (*_OF_RUN, *_OF_HOST)) for host, given in of_hosts.items()}
    selected: dict[str, t.Any] = {}
    problems = []
    for name in (*_OF_RUN, *_OF_HOST):
        everywhere = {host: _strip_blanks(given[name]) for host, given in known.items() if given.get(name)}
        values = {host: value for host, value in everywhere.items() if host in in_limit} or everywhere
        first_host_of = {str(value): host for host, value in reversed(values.items())}
        if len(first_host_of) == 1:
            selected[name] = next(iter(values.values()))
        elif first_host_of and name in _OF_RUN:
            problems.append(_explain_ambiguous_selection(name, first_host_of).as_dict())
    of_limit = [given for host, given in of_hosts.items() if host in in_limit]
    unset_groups = [name for name in _GROUPS_OF_SITE if name not in selected]
    problems += [reason.as_dict() for reason in _check_unreadable_groups(unset_groups, of_limit)]
    return {**selected, "problems": problems}


def _check_unreadable_groups(names: t.Collection[str], hosts: t.Iterable[t.Mapping[str, t.Any]]) -> list[Reason]:
    """Return the names of groups that cannot be read. The usual group may have the hosts of another cluster."""
    errors: dict[str, str] = {}
    for given in hosts:
        errors.update(host_variables.find_unreadable_variables(names, given.get))
    return [build_unreadable_reason(name, error) for name, error in errors.items()]


def _strip_blanks(value: t.Any) -> t.Any:
    return value.strip() if isinstance(value, str) else value


def _explain_ambiguous_selection(name: str, first_host_of: t.Mapping[str, str]) -> Reason:
    values = " and ".join(f"{value} for {host}" for value, host in sorted(first_host_of.items()))
    choosing = build_offer("choose with", **{name: min(first_host_of)})
    return Reason(
        "SELECTION_AMBIGUOUS",
        f"{name} is {values}, so it is not clear which hosts this run is for",
        f"set it once in the inventory, or {choosing.text}",
        offers=(choosing,),
    )
