# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Copies the chosen backup to the host that will restore it, then runs the plan's first step.
# The values in carry_out_plan.backup_copy are CopyBackupTasks.
- name: Record the phase
  ansible.builtin.import_tasks: record/record_phase.yml
  vars:
    __carry_out_phase: copy
  when: carry_out_plan.record.start.phase | default('') != 'copy'

- name: Read the store's public SSH key
  kmsops.fortanix_dsm.lenient_command:
    argv: [ssh-keygen, -y, -f, "{{ __carry_out_settings.store_key }}"]
    stdin: ''
  delegate_to: "{{ __carry_out_settings.store_host }}"
  changed_when: false
  register: __carry_out_public_key

- name: Find the user, address and port of Ansible's connection to the node
  kmsops.fortanix_dsm.login_query:
    settings: "{{ __carry_out_settings }}"
    address: "{{ carry_out_plan.backup_copy.address }}"
  vars:
    ansible_become: false
  register: __carry_out_login

- name: Copy the backup to the node
  block:
    - name: Authorise the store's SSH key temporarily
      kmsops.fortanix_dsm.store_access:
        state: present
        user: "{{ __carry_out_login.user }}"
        public_key: "{{ __carry_out_public_key.stdout }}"
        staging: "{{ __carry_out_settings.staging }}"
        host_key_file: "{{ __carry_out_settings.host_key_file }}"
        accept: "{{ __carry_out_settings.accept }}"
      register: __carry_out_access

    - name: Test the possible routes from the store to the node
      kmsops.fortanix_dsm.route_choice:
        routes: "{{ __carry_out_login.routes }}"
        host_keys: "{{ __carry_out_access.host_keys }}"
      delegate_to: "{{ __carry_out_settings.store_host }}"
      register: __carry_out_route

    - name: Copy the backup
      ansible.builtin.import_tasks: push_backup.yml
      vars:
        __carry_out_handled_codes: [CORRUPT, NO_PARAMIKO]

    - name: Repair the store's Python environment and retry
      ansible.builtin.include_tasks: mend_store_python.yml
      when:
        - __carry_out_pushed.staged is not defined
        - __carry_out_pushed.error_code | default('') != 'CORRUPT'
  always:
    - name: Find the location of the copy
      kmsops.fortanix_dsm.copy_result:
        planned: "{{ carry_out_plan.backup_copy }}"
        access: "{{ __carry_out_access }}"
        pushed: "{{ __carry_out_pushed | default({}) }}"
      register: carry_out_copy

    - name: Remove the store's temporary SSH key and record the copy
      kmsops.fortanix_dsm.store_access:
        state: absent
        user: "{{ __carry_out_login.user }}"
        public_key: "{{ __carry_out_public_key.stdout }}"
        notes: "{{ carry_out_copy.notes }}"
      vars:
        __dsm_reads_back: "{{ carry_out_plan.backup_copy.reads_back }}"

- name: Mark the backup as damaged so that the next plan skips it
  kmsops.fortanix_dsm.backup_verify:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.backup_copy.backup.cluster_id }}"
    ids: ["{{ carry_out_plan.backup_copy.backup.id }}"]
    report_only: true
    run_id: "{{ carry_out_plan.backup_copy.run_id }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  # Even if the store is read-only, the run tries each backup only once.
  failed_when: false
  when: __carry_out_pushed.staged is not defined

- name: "{{ carry_out_plan.round.then.title }}"
  ansible.builtin.include_tasks: "{{ __carry_out_later_part }}.yml"
  loop: "{{ carry_out_plan.round.then.files }}"
  loop_control:
    loop_var: __carry_out_later_part
