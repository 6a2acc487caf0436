# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Lists every fact that a task reads although the step that sets it may not have run.
- name: Forget the results of an earlier call  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    carry_out_blocked: []
    carry_out_canary: {}
    carry_out_copy: {backup: {}}
    carry_out_created: {}
    carry_out_inspected: []
    carry_out_page: {}
    carry_out_plan: {}
    carry_out_proof: {}
    carry_out_record: {open_id: '', has_ended: false, problems: []}
    carry_out_reported: {}
    carry_out_stored: {}
    carry_out_written: {}
    __carry_out_clients: {}
    __carry_out_findings: {by_step: {}, recorded: {warnings: [], untried: [], ttl: 0}}
    __carry_out_has_first_backup: false
    __carry_out_removed: {}
    __carry_out_restored: {}
    __carry_out_served: {}
    __carry_out_trial_failure: {recorded: '', reasons: []}
    __carry_out_wiped: {}
    __dsm_awaits_approval: false
