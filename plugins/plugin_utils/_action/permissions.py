# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decides whether a role may make a harmful change (safety rule "a refusal is final"). No side effects.

A failed task stops a role only if the calling playbook allows it to. These rules do not depend on any task failing.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import Fix, Problem, Way


@dataclass(frozen=True)
class RoleCall:
    """One call of a role on one host, including the roles that it includes. The default permits nothing."""

    role: str = ""
    #: The same on all hosts that run this call. Empty if the play's strategy lets them begin it at different times.
    identifier: str = ""
    #: Whether the play has ``serial: 1``
    has_single_batches: bool = False
    #: Marks the clusters that this call creates. Empty in the collection's playbooks, whose calls form one run.
    run_name: str = ""
    #: The maximum age of the hosts' earlier reports on which the call's first decision may rely
    reuse_seconds: int = 0
    is_preview: bool = False
    is_withdrawn: bool = True
    #: Whether the opening checks have passed, and a plan was made
    has_plan: bool = False
    #: The first step of the latest plan. Empty if that plan was refused or has no steps.
    step: str = ""

    @property
    def may_change(self) -> bool:
        return not self.is_withdrawn and not self.is_preview

    def after_refusal(self) -> RoleCall:
        return replace(self, is_withdrawn=True)

    def after_plan(self, step: str, begins_clean_up: bool) -> RoleCall:
        """Return the call with the permission that a new plan gives.

        Only the clean-up after a failed rehearsal restores a withdrawn permission. It has its own preflight checks.
        """
        may_clean_up = begins_clean_up and self.has_plan
        if self.is_withdrawn and not may_clean_up:
            return self
        return replace(self, is_withdrawn=False, has_plan=True, step=step)


class HarmfulChange(t.NamedTuple):
    """A use of a module that changes a cluster, opens a firewall or deletes data."""

    module: str
    #: The planned steps that make this change. If there are none, every role call that was not refused may make it.
    steps: tuple[str, ...] = ()
    #: The public role that makes this change without a plan
    role: str = ""
    #: An option, and the values with which the module makes the change. By default, every call makes it.
    option: str = ""
    values: tuple[str, ...] = ()

    def is_made_by(self, module: str, arguments: t.Mapping[str, object]) -> bool:
        if module != self.module:
            return False
        if not self.option:
            return True
        value = arguments.get(self.option)
        return value in self.values if self.values else bool(value)

    def is_permitted(self, call: RoleCall) -> bool:
        if not call.may_change:
            return False
        needs_no_plan = not self.steps or call.role == self.role
        return needs_no_plan or call.step in self.steps


_JOINS = ("join", "join_as_guest")
HARMFUL_CHANGES = (
    HarmfulChange("backup_config", ("accept", "enable_backups", "take_last_backup"), role="backup_config"),
    HarmfulChange("backup_prune"),
    HarmfulChange("backup_replicate"),
    HarmfulChange("backup_run"),
    # It may delete backups to make room.
    HarmfulChange("backup_ship"),
    HarmfulChange("cluster_copies", ("lower_copies", "raise_copies"), option="steps"),
    HarmfulChange("cluster_copies", ("repair",), option="repair"),
    HarmfulChange("cluster_create", ("create",)),
    HarmfulChange("cluster_join", _JOINS, role="join_node"),
    HarmfulChange("cluster_remove", ("remove",)),
    HarmfulChange("cluster_reset", ("reset",)),
    HarmfulChange("datacenter_label"),
    HarmfulChange("generation_label"),
    HarmfulChange("join_token", _JOINS, role="join_node", option="state", values=("present",)),
    HarmfulChange("ledger", option="kind", values=("accepted",)),
    HarmfulChange("lenient_command", option="is_change"),
    HarmfulChange("node_firewall", option="state", values=("present", "confirmed")),
    HarmfulChange("node_firewall", ("lift_isolation",), option="state", values=("absent",)),
    HarmfulChange("node_notes"),
    HarmfulChange("restore", ("restore",)),
    HarmfulChange("source_clean"),
    HarmfulChange("store_access", option="state", values=("present",)),
)


def check_change(call: RoleCall, module: str, arguments: t.Mapping[str, object]) -> Problem | None:
    """Return the reason why a role must not run a module with these arguments, or None if it may."""
    changes = [change for change in HARMFUL_CHANGES if change.is_made_by(module, arguments)]
    if all(change.is_permitted(call) for change in changes):
        return None
    return explain_denial(call, f"{module} did not run")


def explain_denial(call: RoleCall, consequence: str) -> Problem:
    """Return the refusal of something that a role call does not permit."""
    if not call.role:
        cause = "the role was not started at its first task"
    elif call.is_withdrawn:
        cause = f"this call of the {call.role} role was refused earlier"
    elif call.is_preview:
        cause = f"this call of the {call.role} role is a preview"
    else:
        cause = "it is not part of the next step in the latest plan"
    ways: Fix = [
        "call the role from its beginning, and correct the first error that it reports",
        Way("to see the state of the site", build_command("cluster_status")),
    ]
    return Problem("NOT_PLANNED", f"{consequence}, because {cause}", ways)
