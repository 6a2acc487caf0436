# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Refuses a goal or step that depends on an unreadable setting, instead of using the default. No side effects.

Each variable declares these goals and steps in ``if_unreadable``. An unreadable command or secret is treated as
missing instead: see :mod:`setup_rules`.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.settings import variables
from ..._common.unreadable_variables import OPEN_THE_VAULT
from ..plan_types import Goal, Refusal, Step
from ..site import Site


def goal_can_read_settings(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """Every setting that defines the goal must be readable."""
    for name, reason in site.unreadable:
        if goal.kind in variables.BY_NAME[name].if_unreadable.stops_goals:
            yield _refuse_setting(name, reason)


def step_can_read_settings(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Every setting that guards the step or affects its result must be readable on its host.

    This rule applies to all steps.
    """
    node = site.nodes.get(step.host)
    if node is None:
        return
    for name, reason in node.inventory.unreadable:
        if step.kind.name in variables.BY_NAME[name].if_unreadable.stops_steps:
            yield _refuse_setting(name, reason)


def _refuse_setting(name: str, reason: Problem) -> Refusal:
    alternatives = [] if OPEN_THE_VAULT in reason.ways else [_advise_giving_value(name)]
    return Refusal(reason.code, name, reason.message, [*reason.ways, *alternatives])


def _advise_giving_value(name: str) -> Way:
    """Return the way that sets a variable for one run. Its command never disables a check or makes a decision."""
    variable = variables.BY_NAME[name]
    if variable.default is None or variable.repeated is variables.DECISION:
        return Way(f"or specify the value of {name} on the command line")
    return Way("to continue with the default", build_rerun(**{name: str(variables.find_variable_default(name))}))
