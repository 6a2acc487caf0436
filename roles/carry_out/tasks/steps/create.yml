# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: create

- name: Bootstrap a new cluster (at most 30 min)
  kmsops.fortanix_dsm.cluster_create:
    self_address: "{{ [__carry_out_step.address, 'dsm_prefix' | kmsops.fortanix_dsm._setting] | select | join('/') }}"
    config: "{{ __carry_out_config_path }}"
    confirm: "{{ __carry_out_step.node }}"
    host_role: dr
    timeout: 1800
    expected_addresses: ["{{ __carry_out_step.address }}"]
    isolation: "{{ __carry_out_isolation }}"
    forbidden_paths: "{{ carry_out_forbidden_paths }}"
    purpose: "{{ (__carry_out_step.purpose == 'rehearsal') | ternary('drill', 'recovery') }}"
    run_id: "{{ __carry_out_run }}"
    accept: "{{ __carry_out_accept_in_step }}"
    expected_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
  register: carry_out_created
  vars:
    __dsm_node_options: true
    __dsm_reads_back: "{{ __carry_out_step.release | length > 0 }}"

- name: Record the new cluster
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event:
      kind: trial_created
      data:
        fingerprint: "{{ carry_out_created.fingerprint }}"
        drill: "{{ __carry_out_step.purpose == 'rehearsal' }}"
        by: "{{ carry_out_reported.drill.operator | default('') | string }}"
        began: "{{ carry_out_reported.drill.began | default('') | string }}"

# The DSM version determines which backups can be restored. A host without a cluster may be unable to report its version.
- name: Wait until the new cluster reports its DSM version
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ carry_out_prove_timeout }}"
  failed_when: false
  when: __carry_out_step.release | length == 0
  vars: {__dsm_node_options: true}
