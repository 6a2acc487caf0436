# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects the inventory variables that select hosts, because a play's ``hosts`` keyword cannot see them.

If hosts disagree about a group's name, the inventory contains several clusters. Either ``--limit`` or ``-e
dsm_nodes_group`` selects one cluster. The hosts of the other clusters are then ignored and are not queried.
"""

from __future__ import annotations

import typing as t
from collections import ChainMap

from ...module_utils._base.names import normalise_name
from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.problems import Problem, Way
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check, UsedBy
from .._common.unreadable_variables import build_unreadable_reason
from .._settings import host_variables, run_state, value_origins
from .._settings.selected_hosts import SelectedHosts

#: Variables that must have a single value throughout a run
_OF_RUN = variables.list_with_check(Check.SAME_ON_ALL_HOSTS)
GROUPS_OF_SITE = [variable.name for variable in variables.VARIABLES if variable.if_unreadable.stops_host_selection]
#: Variables that may differ between hosts. They select hosts only if all values agree.
_OF_HOST = [name for name in variables.list_used_by(UsedBy.HOST_SELECTION) if name not in _OF_RUN]
_NODES = "dsm_nodes_group"

Variables = t.Mapping[str, t.Any]
Groups = t.Mapping[str, t.Sequence[str]]
#: Each variable's value, for every host that sets it
Values = dict[str, dict[str, t.Any]]


class _Selection(t.NamedTuple):
    values: dict[str, t.Any]
    #: for each variable with conflicting values, one example host per value
    ambiguous: dict[str, dict[str, str]]
    of_other_clusters: set[str]


def read_host_selection(
    hostvars: t.Mapping[str, Variables],
    groups: Groups,
    in_limit: t.Iterable[str],
    limit: str = "",
    of_playbook: Variables | None = None,
) -> dict[str, t.Any]:
    """Return the variables that select hosts, wherever the inventory sets them, plus these keys:

    - ``problems``: the reasons to refuse the run
    - ``of_other_clusters``: the hosts that the run must not touch
    - ``cluster_limit``: the ``--limit`` that another command needs to select the same cluster, if any
    - ``outside_limit``: the cluster's hosts that ``limit`` excludes

    :param in_limit: the hosts that ``limit`` includes. Their values take precedence.
    :param of_playbook: the values that a play or a role call sets. Like ``-e``, they apply to every host.
    """
    # Ansible collects all variables of a host each time it is looked up.
    of_hosts = {host: value_origins.hide_inventory_decisions(hostvars, host) for host in groups["all"]}
    if of_playbook:
        of_hosts = {host: ChainMap(dict(of_playbook), t.cast(t.Any, known)) for host, known in of_hosts.items()}
    left = set(in_limit)
    values = _read_values(of_hosts, groups)
    found = _select_cluster(values, groups, left)

    # Selecting the nodes also selects their other groups.
    to_choose = [_NODES] if _NODES in found.ambiguous else list(found.ambiguous)
    problems = [_explain_ambiguous_selection(name, found.ambiguous[name]) for name in to_choose]
    own = [given for host, given in of_hosts.items() if host in left and host not in found.of_other_clusters]
    problems += _check_unreadable_groups([name for name in GROUPS_OF_SITE if name not in found.values], own)

    own_groups = _list_own_groups(found.values, groups)
    members = _collect_hosts(own_groups, groups)
    cluster_limit = ""
    if limit and not problems and _needs_limit(found, _select_cluster(values, groups, set(of_hosts))):
        cluster_limit = limit if members <= left else ",".join(own_groups)
    return {
        **found.values,
        "problems": [reason.as_dict() for reason in problems],
        "of_other_clusters": sorted(found.of_other_clusters | _find_namesakes(of_hosts, members)),
        "cluster_limit": cluster_limit,
        "outside_limit": sorted(members - left),
    }


def list_own_hosts(groups: Groups) -> list[str]:
    """Return the inventory's hosts, excluding the hosts of other clusters."""
    excluded = set(run_state.read_record(SelectedHosts).of_other_clusters)
    return [host for host in groups["all"] if host not in excluded]


def _read_values(of_hosts: t.Mapping[str, Variables], groups: Groups) -> Values:
    """Return each variable's values, keyed by host.

    If some hosts rename a group, the hosts that remain in the default group are treated as using the default name.

    A host that remains in a default group while other hosts rename it counts as using the default name.
    """
    values: Values = {name: {} for name in (*_OF_RUN, *_OF_HOST)}
    for host, given in of_hosts.items():
        for name, value in host_variables.evaluate_variables(given, list(values)).items():
            if value:
                values[name][host] = _strip_blanks(value)
    in_named_groups = _collect_hosts({group for name in GROUPS_OF_SITE for group in _invert(values[name])}, groups)
    for name in filter(values.get, GROUPS_OF_SITE):
        usual = variables.find_variable_default(name)
        for host in groups.get(usual, ()):
            if host not in in_named_groups:
                values[name].setdefault(host, usual)
    return values


def _select_cluster(values: Values, groups: Groups, in_limit: set[str]) -> _Selection:
    others = _find_hosts_of_other_clusters(values, groups, _choose_disputed_groups(values, groups, in_limit))
    found = _Selection({}, {}, others)
    for name, everywhere in values.items():
        own = {host: value for host, value in everywhere.items() if host not in others}
        counted = {host: value for host, value in own.items() if host in in_limit} or own
        if len(_invert(counted)) == 1:
            found.values[name] = next(iter(counted.values()))
        elif counted and name in _OF_RUN:
            found.ambiguous[name] = _invert(counted)
    return found


def _choose_disputed_groups(values: Values, groups: Groups, in_limit: set[str]) -> dict[str, str]:
    """Resolve each group variable that the hosts disagree on, if the limit or the specified nodes
    determine its value.
    """
    # A value that was given with -e appears here as the same value on every host.
    all_name_the_same_nodes = len(values[_NODES]) == len(groups["all"]) and len(_invert(values[_NODES])) == 1
    nodes = _collect_hosts(_invert(values[_NODES]), groups) if all_name_the_same_nodes else set()
    chosen = {}
    for name in GROUPS_OF_SITE:
        if len(_invert(values[name])) < 2:
            continue
        # Only the default node group is implicitly associated with the other default groups.
        implied = variables.find_variable_default(name) if "dsm_nodes" in _invert(values[_NODES]) else ""
        of_nodes = {str(values[name].get(host, implied)) for host in nodes}
        of_limit = {str(value) for host, value in values[name].items() if host in in_limit}
        candidates = of_nodes.intersection(_invert(values[name])) or of_limit
        if len(candidates) > 1:
            return {}
        if candidates:
            chosen[name] = candidates.pop()
    return chosen


def _find_hosts_of_other_clusters(values: Values, groups: Groups, chosen: t.Mapping[str, str]) -> set[str]:
    """Return the hosts that belong to other clusters.

    These are the hosts that specify groups other than the chosen ones, and the members of those groups. Hosts shared
    with this cluster are excluded.
    """
    dissenting = {host for name in chosen for host, group in values[name].items() if str(group) != chosen[name]}
    theirs: set[str] = set()
    ours: set[str] = set()
    for name in GROUPS_OF_SITE:
        theirs.update(str(group) for host, group in values[name].items() if host in dissenting)
        named = {str(group) for host, group in values[name].items() if host not in dissenting}
        ours.update(named or [variables.find_variable_default(name)])
    # A run that uses the second store must still query the first store for newer backups.
    if chosen.get("dsm_store_group") in {"dsm_second_store", *_invert(values["dsm_second_store_group"])}:
        ours.add("dsm_store")
    return (dissenting | _collect_hosts(theirs, groups)) - _collect_hosts(ours, groups)


def _find_namesakes(of_hosts: t.Mapping[str, Variables], members: t.Container[str]) -> set[str]:
    """Return the nodes outside the cluster's groups that share a member's name but have a different address.

    They would be mistaken for that member. If ``-e`` specifies all groups, this is the only sign that they belong to
    another cluster.
    """
    nodes = {}
    for host, known in of_hosts.items():
        given = host_variables.evaluate_variables(known, ("dsm_address", "dsm_node_name"))
        if given.get("dsm_address"):
            nodes[host] = (normalise_name(str(given.get("dsm_node_name") or host)), str(given["dsm_address"]))
    own = dict(node for host, node in nodes.items() if host in members)
    return {
        host for host, (name, address) in nodes.items() if host not in members and own.get(name, address) != address
    }


def _needs_limit(with_limit: _Selection, without: _Selection) -> bool:
    """Return whether the groups would be different or ambiguous without the limit."""
    return any(
        name in without.ambiguous or with_limit.values.get(name) != without.values.get(name) for name in GROUPS_OF_SITE
    )


def _list_own_groups(selected: Variables, groups: Groups) -> list[str]:
    """Return the cluster's non-empty groups."""
    named = [selected.get(name) or variables.find_variable_default(name) for name in GROUPS_OF_SITE]
    named.append(selected.get("dsm_watch_group", ""))
    return [group for group in dict.fromkeys(map(str, named)) if groups.get(group)]


def _collect_hosts(names: t.Iterable[str], groups: Groups) -> set[str]:
    return {host for name in names for host in groups.get(name, ())}


def _invert(of_hosts: dict[str, t.Any]) -> dict[str, str]:
    """Map each value to the first host that has it."""
    return {str(value): host for host, value in reversed(of_hosts.items())}


def _check_unreadable_groups(names: t.Collection[str], hosts: t.Iterable[t.Mapping[str, t.Any]]) -> list[Problem]:
    """Return a reason for each unreadable group name. The default group may contain another cluster's hosts."""
    errors: dict[str, str] = {}
    for given in hosts:
        errors.update(host_variables.find_unreadable_variables(names, given.get))
    return [build_unreadable_reason(name, error) for name, error in errors.items()]


def _strip_blanks(value: t.Any) -> t.Any:
    return value.strip() if isinstance(value, str) else value


def _explain_ambiguous_selection(name: str, first_host_of: t.Mapping[str, str]) -> Problem:
    values = " and ".join(f"{value} for {host}" for value, host in sorted(first_host_of.items()))
    usual = variables.BY_NAME[name].default
    choices = sorted(first_host_of, key=lambda value: (value != usual, value))
    return Problem(
        "SELECTION_AMBIGUOUS",
        f"{name} is {values}, so it is unclear which hosts to run on",
        [
            f"give each cluster its own inventory with a single value for {name}",
            *(Way(f"to choose {value} for this run", build_rerun(**{name: value})) for value in choices),
        ],
        subject=name,
    )
