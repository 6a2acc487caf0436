# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Finds the settings of a plan that cannot be read. Readiness reads all that a failover would."""

from __future__ import annotations

import typing as t

from ...module_utils._base.reasons import Reason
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
    """Why settings cannot be read, by their names."""

    of_goal: t.Mapping[str, Reason] = {}
    of_steps: t.Mapping[str, t.Mapping[str, Reason]] = {}  # for each host
    of_readiness: t.Mapping[str, Reason] = {}
    notes: t.Sequence[str] = ()  # about those that a failover does without


def check_plan_settings(
    params: t.Mapping[str, t.Any], settings: Settings, play_host: str, nodes: t.Sequence[str], store: str
) -> UnreadableSettings:
    """Return what a plan with these options has to know. A status only reports it, once for the whole site."""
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


def _check_goal_settings(settings: Settings, play_host: str, nodes: t.Iterable[str]) -> dict[str, Reason]:
    """Return why settings of a goal or of the gate cannot be read, by their names."""
    found = settings.check_values(play_host, OF_GOALS)
    of_play = settings.read_for_play(_OF_ANY_NODE)
    left_to_nodes = [name for name in _OF_ANY_NODE if name not in of_play]
    for node in nodes:
        found.update(settings.check_values(node, left_to_nodes))
    return found


def _check_dispensable_settings(settings: Settings, host: str, store: str) -> dict[str, Reason]:
    """Return why the other settings of a failover to a host cannot be read."""
    of_store = [name for name in DISPENSABLE if variables.BY_NAME[name].scope is variables.VariableScope.STORE]
    of_host = [name for name in DISPENSABLE if name not in of_store]
    return {**settings.check_values(host, of_host), **settings.check_values(store, of_store)}


def _check_readiness_settings(settings: Settings, play_host: str, store: str) -> dict[str, Reason]:
    """Return why settings cannot be read that the verdict, a failover or the joins after it would read."""
    found = settings.check_values(play_host, _OF_VERDICT)
    for host in settings.list_hosts("dsm_dr_nodes_group"):
        found.update(settings.check_values(host, [*OF_GOALS, *OF_STEPS]))
        found.update(_check_dispensable_settings(settings, host, store))
    for host in settings.list_hosts("dsm_spare_nodes_group"):
        found.update(settings.check_values(host, OF_STEPS))
    for host in settings.list_hosts("dsm_nodes_group"):
        found.update(settings.check_values(host, _OF_ANY_NODE))
    return found
