# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the unreadable settings that affect a plan. Readiness checks every setting that a failover would read."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import UsedBy, Variable
from .setting_lookup import Settings


def _decides_a_goal(variable: Variable) -> bool:
    return bool(variable.if_unreadable.stops_goals) or variable.if_unreadable.needs_confirmation


def _is_dispensable(variable: Variable) -> bool:
    """Return whether a failover reads a variable, but continues with the default if it is unreadable."""
    effect = variable.if_unreadable
    is_refused_by_planner = _decides_a_goal(variable) or bool(effect.stops_steps)
    is_reported_elsewhere = effect.counts_as_missing or effect.stops_host_selection
    return UsedBy.FAILOVER in variable.used_by and not is_refused_by_planner and not is_reported_elsewhere


OF_STEPS = sorted(variable.name for variable in variables.VARIABLES if variable.if_unreadable.stops_steps)
OF_GOALS = sorted(variable.name for variable in variables.VARIABLES if _decides_a_goal(variable))
#: The defaults of these variables put no data at risk, so clients are not kept waiting for a correction.
DISPENSABLE = sorted(variable.name for variable in variables.VARIABLES if _is_dispensable(variable))
_OF_VERDICT = variables.list_used_by(UsedBy.READINESS)
_OF_ANY_NODE = sorted(variable.name for variable in variables.VARIABLES if variable.is_from_any_node)


class UnreadableSettings(t.NamedTuple):
    """The reasons why settings are unreadable, keyed by variable name."""

    of_goal: t.Mapping[str, Problem] = {}
    of_steps: t.Mapping[str, t.Mapping[str, Problem]] = {}  # for each host
    of_readiness: t.Mapping[str, Problem] = {}
    notes: t.Sequence[str] = ()  # about the dispensable settings


def check_plan_settings(
    params: t.Mapping[str, t.Any], settings: Settings, play_host: str, nodes: t.Sequence[str], store: str
) -> UnreadableSettings:
    """Return the unreadable settings that affect a plan. A status plan only reports them, once for the whole site."""
    if params["goal"] == "status":
        is_about_one_host = bool(params["host"])
        if is_about_one_host:
            return UnreadableSettings()
        return UnreadableSettings(of_readiness=_check_readiness_settings(settings, play_host, store))
    dispensable = {}
    is_first_plan = not params["after"].get("done")
    if is_first_plan:
        dispensable = _check_dispensable_settings(settings, play_host, store)
    return UnreadableSettings(
        of_goal=_check_goal_settings(settings, play_host, nodes),
        of_steps={node: settings.check_values(node, OF_STEPS) for node in nodes},
        notes=[f"{reason.message}, so this run is not using it." for reason in dispensable.values()],
    )


def _check_goal_settings(settings: Settings, play_host: str, nodes: t.Iterable[str]) -> dict[str, Problem]:
    """Check the settings on which a goal or the data loss check depends."""
    found = settings.check_values(play_host, OF_GOALS)
    of_play = settings.read_for_play(_OF_ANY_NODE)
    left_to_nodes = [name for name in _OF_ANY_NODE if name not in of_play]
    for node in nodes:
        found.update(settings.check_values(node, left_to_nodes))
    return found


def _check_dispensable_settings(settings: Settings, host: str, store: str) -> dict[str, Problem]:
    """Check the settings for which a failover to this host would fall back to the default."""
    of_store = [name for name in DISPENSABLE if variables.BY_NAME[name].scope is variables.VariableScope.STORE]
    of_host = [name for name in DISPENSABLE if name not in of_store]
    return {**settings.check_values(host, of_host), **settings.check_values(store, of_store)}


def _check_readiness_settings(settings: Settings, play_host: str, store: str) -> dict[str, Problem]:
    """Check the settings that the readiness verdict, a failover or the subsequent joins would read."""
    found = settings.check_values(play_host, _OF_VERDICT)
    for host in settings.list_hosts("dsm_dr_nodes_group"):
        found.update(settings.check_values(host, [*OF_GOALS, *OF_STEPS]))
        found.update(_check_dispensable_settings(settings, host, store))
    for host in settings.list_hosts("dsm_spare_nodes_group"):
        found.update(settings.check_values(host, OF_STEPS))
    for host in settings.list_hosts("dsm_nodes_group"):
        found.update(settings.check_values(host, _OF_ANY_NODE))
    return found
