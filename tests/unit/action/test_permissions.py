# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A role call makes a harmful change only while nothing has refused it, and only in the planned step."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import permissions
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.module_table import MODULES, ModuleKind
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.permissions import RoleCall, check_change
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

CHECKED = RoleCall("rehearsal", is_withdrawn=False)


def planned(step: str) -> RoleCall:
    return CHECKED.after_plan(step, begins_clean_up=False)


@pytest.mark.parametrize(
    ("module", "arguments", "step"),
    [
        ("backup_config", {}, "enable_backups"),
        ("cluster_copies", {"steps": ["alter"]}, "lower_copies"),
        ("cluster_copies", {"repair": True}, "repair"),
        ("cluster_create", {}, "create"),
        ("cluster_join", {}, "join_as_guest"),
        ("cluster_remove", {}, "remove"),
        ("cluster_reset", {}, "reset"),
        ("join_token", {"state": "present"}, "join"),
        ("node_firewall", {"state": "absent"}, "lift_isolation"),
        ("restore", {}, "restore"),
    ],
)
def test_a_change_needs_its_step(module, arguments, step):
    assert check_change(planned(step), module, arguments) is None
    for call in (RoleCall(), CHECKED, planned("verify"), planned(""), planned(step).after_refusal()):
        assert check_change(call, module, arguments).code == "NOT_PLANNED"


@pytest.mark.parametrize(
    ("role", "module"),
    [("backup_prune", "backup_prune"), ("backup_config", "backup_config"), ("join_node", "cluster_join")],
)
def test_a_role_without_a_plan_needs_a_real_call_that_was_not_refused(role, module):
    call = RoleCall(role, is_withdrawn=False)
    assert check_change(call, module, {}) is None
    assert "was refused earlier" in check_change(call.after_refusal(), module, {}).message
    assert "is a preview" in check_change(RoleCall(role, is_preview=True, is_withdrawn=False), module, {}).message
    assert "first task" in check_change(RoleCall(), module, {}).message


@pytest.mark.parametrize(
    ("module", "arguments"),
    [
        ("join_token", {"state": "absent"}),
        ("store_access", {"state": "absent"}),
        ("cluster_copies", {}),
        ("lenient_command", {}),
        ("drill", {}),
    ],
)
def test_a_refused_call_can_still_observe_record_and_revoke_access(module, arguments):
    assert check_change(planned("join").after_refusal(), module, arguments) is None


def test_only_a_clean_up_restores_the_permission_and_only_after_the_opening_checks():
    failed = planned("restore").after_refusal()
    assert not failed.after_plan("reset", begins_clean_up=False).may_change
    assert check_change(failed.after_plan("reset", begins_clean_up=True), "cluster_reset", {}) is None

    mistyped = CHECKED.after_refusal().after_plan("create", begins_clean_up=False)
    assert not mistyped.after_plan("reset", begins_clean_up=True).may_change


def test_the_table_names_real_steps_and_every_module_that_changes_a_cluster():
    assert {step for change in permissions.HARMFUL_CHANGES for step in change.steps} <= STEP_KINDS.keys()
    changing = {name for name, handling in MODULES.items() if handling.kind is ModuleKind.CHANGES_CLUSTER}
    assert changing - {change.module for change in permissions.HARMFUL_CHANGES} == {"cluster_wait_for"}


def test_a_denial_names_the_module_its_cause_and_a_command():
    reason = check_change(planned("verify"), "restore", {})
    assert reason.message.startswith("restore ") and "next step" in reason.message
    assert reason.ways[-1].text and reason.ways[-1].command.playbook == "cluster_status"
    assert planned("verify").is_withdrawn is False
