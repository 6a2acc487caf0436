# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: start

- name: Wait until every replica of the restored cluster responds (at most {{ carry_out_prove_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: health_all
    timeout: "{{ carry_out_prove_timeout }}"
  vars: {__dsm_node_options: true}

- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: prove

- name: Check the canary keys in the restored cluster
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_endpoint }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: proved
    patience: 60
    reference_time: "{{ 'dsm_disaster_at' | kmsops.fortanix_dsm._setting | string | default(omit, true) }}"
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  register: carry_out_proof
  # In a recovery, the next plan explains how to continue without this check.
  failed_when: carry_out_proof is failed and __carry_out_rehearses

- name: Record the successful check
  when: carry_out_proof.sequence is defined
  block:
    # Stored on the node, so that a recovery can continue without the store.
    - name: Record the backup choice and the key check on the node
      kmsops.fortanix_dsm.node_notes:
        notes:
          restore-note.json: "{{ __carry_out_step.note }}"
      vars: {__dsm_reads_back: true}

    - name: Record the result of the canary check
      ansible.builtin.import_tasks: ../record/append_event.yml
      vars:
        __carry_out_event:
          kind: proved
          data: "{{ __carry_out_step.proved | combine({'canary': carry_out_proof.sequence}) }}"

- name: End a rehearsal whose fallback backup misses the RPO target
  when: __carry_out_step.too_old | length > 0
  block:
    - name: Record the phase
      ansible.builtin.import_tasks: ../record/record_phase.yml
      vars:
        __carry_out_phase: compare

    - name: Fail because the restored backup is too old
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __carry_out_step.too_old }}"
        is_refusal: false
      no_log: false

- name: Run the team's own checks
  when: carry_out_goal.checks | default([]) | length > 0
  block:
    - name: Record the phase
      ansible.builtin.import_tasks: ../record/record_phase.yml
      vars:
        __carry_out_phase: check

    # The loop is over the names, because Ansible prints each item.
    - name: Run each check
      ansible.builtin.include_tasks: run_rehearsal_check.yml
      loop: "{{ carry_out_goal.checks }}"
      loop_control:
        loop_var: __carry_out_check_name
        index_var: __carry_out_number
      vars:
        __carry_out_site_step: "{{ ('dsm_rehearsal_checks' | kmsops.fortanix_dsm._setting)[__carry_out_number] }}"

# The recovery time ends here, before the first spare node is isolated.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  when: carry_out_plan.host.spares | length > 0
  vars:
    __carry_out_phase: expand

- name: Record the result of the recovery
  ansible.builtin.include_tasks: end_report.yml
  when: __carry_out_report | length > 0 and not __carry_out_cleans_up
  vars:
    carry_out_problem: "{{ '' if carry_out_proof.sequence is defined else carry_out_proof.msg }}"
