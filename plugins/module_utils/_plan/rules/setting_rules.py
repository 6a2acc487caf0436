# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Which settings a goal or a step relies on. It does not take the default for one that cannot be read. Pure.

The gate has two of its own. A command or a secret that cannot be read counts as missing: see :mod:`setup_rules`.
"""

from __future__ import annotations

import typing as t

from ..._base.output.rerun_offers import build_offer
from ..._base.reasons import Reason
from ..._base.settings import unreadable_variables, variables
from ..goal_traits import GoalKind
from ..messages.remedies import build_remedy
from ..plan_types import Goal, Refusal, Step
from ..site import Site

_IDENTITY = ("dsm_address", "dsm_node_name", "dsm_serial")
_SERVICE = ("dsm_service_address", "dsm_service_name")
OF_GOAL: dict[GoalKind, tuple[str, ...]] = {
    "fail_over": ("dsm_backup_id", "dsm_open_service", "dsm_start_over", *_SERVICE),
    "open": ("dsm_backup_id", "dsm_start_over", *_SERVICE),
    "abort": _SERVICE,
    "expand": _SERVICE,
    "move": ("dsm_target_data_loss", *_SERVICE),
    "prepare": ("dsm_backup_max_age", "dsm_master_key_rotated_at", *_SERVICE),
    "rehearse": ("dsm_backup_id", "dsm_target_data_loss", *_SERVICE),
    "replace": _SERVICE,
    "test_node": _SERVICE,
}
#: By the name of the step. The values of its own host count.
OF_STEP = {
    "create": (*_IDENTITY, "dsm_config_path", "dsm_prefix"),
    "isolate": ("dsm_isolation_allow",),
    "join": (*_IDENTITY, "dsm_join_extra_args"),
    "join_as_guest": (*_IDENTITY, "dsm_join_extra_args"),
    "reset": (*_IDENTITY, "dsm_keep_wiped_days"),
    "restore": _IDENTITY,
}


def goal_can_read_settings(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """All settings that say what the goal is can be read."""
    for name, reason in site.unreadable:
        if name in OF_GOAL.get(goal.kind, ()):
            yield _refuse_setting(name, reason)


def step_can_read_settings(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """All settings that guard the step, or that shape its result, can be read for its host. Every step has this."""
    node = site.nodes.get(step.host)
    for name, reason in node.inventory.unreadable if node else ():
        if name in OF_STEP.get(step.kind.name, ()):
            yield _refuse_setting(name, reason)


def _refuse_setting(name: str, reason: Reason) -> Refusal:
    """Return a refusal that ``-e`` ends. No command is offered that would switch a check off, or make a decision."""
    variable = variables.BY_NAME[name]
    if unreadable_variables.has_vault_remedy(reason.remedy):
        remedy = build_remedy(reason.remedy)
    elif variable.default is None or variable.repeated is variables.DECISION:
        remedy = build_remedy(f"{reason.remedy}, or give the value with -e {name}=VALUE")
    else:
        default = {name: str(variables.find_variable_default(name))}
        remedy = build_remedy(f"{reason.remedy}. ", build_offer("To go on with the default, add", **default))
    return Refusal(reason.code, name, reason.message, remedy)
