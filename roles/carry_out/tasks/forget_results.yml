# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Lists every fact that a task reads although the step that sets it may not have run.
- name: Forget the results of an earlier call  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    carry_out_blocked: []
    carry_out_canary: {}
    carry_out_copy: {}
    carry_out_created: {}
    carry_out_inspected: []
    carry_out_page: {}
    carry_out_plan: {}
    carry_out_proof: {}
    carry_out_reported: {}
    carry_out_stored: {}
    carry_out_unrecorded: {}
    carry_out_written: {}
    __carry_out_awaited: {}
    __carry_out_findings: {}
    __carry_out_has_first_backup: false
    __carry_out_removed: {}
    __carry_out_restored: {}
    __carry_out_run: "{{ carry_out_goal.run | default('') }}"
    __carry_out_served: {}
    __carry_out_started: {}
    __carry_out_trial_record: the run ended during the test, perhaps because a host was unreachable.
    __carry_out_wiped: {}
    __dsm_awaits_approval: false
