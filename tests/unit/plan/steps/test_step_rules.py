# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each kind of step that can do harm keeps its rules. The tests of a rule do not notice if no step asks it."""

from __future__ import annotations

import pytest
from plan_sites import HARD, IN_WORDS, Refused, rehearsal, site, verdict, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

#: A step may have more. Take one out of this table only if the harm that it prevents cannot happen any more.
KEPT = {
    "reset": "is_the_right_host serves_nobody a_person_allows_it last_writes_are_saved can_be_spared_for_a_rehearsal "
    "a_token_names_the_recovery is_no_work_of_another_run leaves_nothing_behind",
    "remove": "clients_keep_a_node majority_stays enough_stay replacement_is_up copies_stay",
    "isolate": "is_the_right_host commands_are_for_the_host can_be_spared_for_a_rehearsal",
    "lift_isolation": "commands_are_for_the_host service_name_is_free_while_isolated nobody_else_serves "
    "has_present_data no_backup_is_newer no_recovery_is_newer",
    "copy_config": "config_is_of_production",
    "derive_config": "address_can_be_replaced members_agree_on_the_config",
    "join": "is_the_right_host cluster_is_understood cluster_has_quorum all_members_up one_change_at_a_time "
    "host_can_join same_release has_label peer_stays move_has_recent_backup",
    "join_as_guest": "is_the_right_host guest_could_be_removed cluster_has_quorum all_members_up "
    "majority_needs_no_guest one_change_at_a_time can_leave_again host_can_join same_release has_label",
    "create": "can_be_spared_for_a_rehearsal no_cluster_lists_it canary_can_be_written config_fits "
    "can_be_spared_for_a_test own_cluster_will_be_understood",
    "restore": "can_be_spared_for_a_rehearsal restore_is_meant replacement_is_silent backup_is_at_hand "
    "store_is_current "
    "backup_should_decrypt choice_is_kept tries_are_left host_can_restore backup_has_canary nobody_uses_the_cluster",
    "accept": "nobody_else_serves service_name_is_free declared_is_used has_any_data has_present_data "
    "no_backup_is_newer",
    "redirect": "redirection_is_for_the_host nobody_else_serves has_present_data no_backup_is_newer "
    "no_recovery_is_newer new_site_has_the_data canary_can_be_checked",
    "prune": "store_responds store_is_writable",
}


@pytest.mark.parametrize("name", KEPT)
def test_a_step_that_can_do_harm_keeps_its_rules(name):
    assert set(KEPT[name].split()) - {rule.__name__ for rule in STEP_KINDS[name].rules} == set()


def test_not_even_a_rehearsal_is_wiped_on_another_machine_than_the_inventory_says():
    def against_wiping(seen):
        step = Step(STEP_KINDS["reset"], "d1")
        goal = Goal("rehearse", "d1", rehearsal_ended=True)
        return verdict(refusal for rule in step.kind.rules for refusal in rule(goal, step, seen))

    isolated = site(rehearsal(), isolated="d1")
    other = (Problem("WRONG_HOST", "it has another serial number", "correct the inventory"),)
    assert against_wiping(isolated) == []
    assert against_wiping(with_host(isolated, "d1", identity_problems=other)) == [
        Refused("WRONG_HOST", "d1", HARD, IN_WORDS)
    ]
