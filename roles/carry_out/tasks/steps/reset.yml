# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a ResetTasks.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: clean up
    __carry_out_phase_subject: "{{ __carry_out_step.node }}"

- name: Record that the recovery is abandoned
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.cancellation }}"

- name: Wipe the host (at most 15 min)
  kmsops.fortanix_dsm.cluster_reset:
    because: planned
    confirm: "{{ __carry_out_step.node }}"
    host_role: dr
    timeout: 900
    keep_days: "{{ __carry_out_step.keep_days }}"
    accept: "{{ __carry_out_step.accept }}"
    expected_serial: "{{ __carry_out_step.serial }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_wiped
  until: "'OPERATION_CONFLICT' not in __carry_out_wiped.reasons | default([]) | map(attribute='code')"
  retries: 60
  delay: 10

- name: Stop the failover if someone else has wiped its recovery first
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: NODE_IN_USE
        message: someone else wiped {{ __carry_out_step.host }} while this run was working on its cluster
        ways: [{text: "find out who wiped it, and whether a recovery is still needed", command: {playbook: cluster_status}}]
    is_refusal: false
  no_log: false
  when:
    - __carry_out_wiped.because is none
    - __carry_out_step.is_own_recovery

- name: Record that the host is empty
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"

# Ansible prints a warning when asked to search a directory that does not exist.
- name: Look for the staging directory
  ansible.builtin.stat:
    path: "{{ __carry_out_settings.staging }}"
    get_checksum: false
    get_attributes: false
    get_mime: false
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_staged

- name: Find backups that were copied to the host
  ansible.builtin.find:
    paths: "{{ __carry_out_settings.staging }}"
    patterns: "{{ __carry_out_step.spare_backups }}"
    use_regex: true
    file_type: any
    hidden: true
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_staged.stat.exists
  register: __carry_out_copies

- name: Delete the copied backups from the host
  ansible.builtin.file:
    path: "{{ __carry_out_old_copy }}"
    state: absent
  delegate_to: "{{ __carry_out_step.host }}"
  loop: "{{ __carry_out_copies.files | default([]) | map(attribute='path') | list }}"
  loop_control:
    loop_var: __carry_out_old_copy
