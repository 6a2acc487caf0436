# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an AcceptTasks.
- name: Record the evidence that the old production cluster is stopped
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.fence }}"

# Once the lost cluster's destination is removed, the next plan enables backups.
- name: Remove production's backup destination from config.yaml
  kmsops.fortanix_dsm.backup_config:
    path: "{{ __carry_out_settings.config_path }}"
    backup: {state: absent}
    audit_backup: {state: absent}
    apply: false
  when: __carry_out_step.removes_destination

- name: Record who approved the cluster
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"

- name: Label the nodes with the cluster's generation
  kmsops.fortanix_dsm.generation_label:
    generations: "{{ carry_out_log.folded.generations | default(__carry_out_step.generations) }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_reads_back: true}

- name: Add the approval to the record of a recovery that is already serving clients
  ansible.builtin.include_tasks: record/record_clients_served.yml
  when: carry_out_plan.progress.served
