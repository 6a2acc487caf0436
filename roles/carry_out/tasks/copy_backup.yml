# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Copies the chosen backup to the host that will restore it, then runs the plan's first step.
- name: Record the phase
  ansible.builtin.import_tasks: record/record_phase.yml
  vars:
    __carry_out_phase: copy
  when: not __carry_out_begins_with_copy

- name: Read the store's public SSH key
  kmsops.fortanix_dsm.lenient_command:
    argv: [ssh-keygen, -y, -f, "{{ __carry_out_store_key }}"]
    stdin: ''
  delegate_to: "{{ __carry_out_store_host }}"
  changed_when: false
  register: __carry_out_public_key

# Run on the node, because the user may be set in the inventory, on the command line, in AWX or in an SSH configuration.
# An alias, a tunnel or a port in the controller's SSH configuration is not valid on the store.
- name: Find the user, address and port of Ansible's connection to the node
  ansible.builtin.command:
    argv: [sh, -c, id -un && echo "$SSH_CONNECTION"]
    stdin: ''
  vars:
    ansible_become: false
  changed_when: false
  register: __carry_out_login

- name: Test the possible routes from the store to the node
  kmsops.fortanix_dsm.lenient_command:
    argv: [ssh-keyscan, -t, "ed25519,ecdsa,rsa", -p, "{{ __dsm_route.port }}", --, "{{ __dsm_route.address }}"]
    stdin: ''
  delegate_to: "{{ __carry_out_store_host }}"
  loop: "{{ __carry_out_routes }}"
  loop_control:
    loop_var: __dsm_route
  changed_when: false
  failed_when: false
  when: __carry_out_routes | length > 1
  register: __carry_out_scans

- name: Copy the backup to the node
  block:
    - name: Authorise the store's SSH key temporarily
      kmsops.fortanix_dsm.store_access:
        state: present
        user: "{{ __carry_out_user }}"
        public_key: "{{ __carry_out_public_key.stdout }}"
        staging: "{{ carry_out_staging }}"
        host_key_file: "{{ carry_out_host_key_file }}"
        accept: "{{ carry_out_accept }}"
      register: __carry_out_access

    - name: Copy the backup
      ansible.builtin.import_tasks: push_backup.yml
      vars:
        __carry_out_handled_codes: [CORRUPT, NO_PARAMIKO]

    - name: Repair the store's Python environment and retry
      ansible.builtin.include_tasks: mend_store_python.yml
      when:
        - __carry_out_copied.staged is not defined
        - __carry_out_copied.error_code | default('') != 'CORRUPT'

    - name: Save the location of the copy
      ansible.builtin.set_fact:
        carry_out_copy: "{{ __carry_out_copy }}"
        __carry_out_notes_of_copy:
          staged.json: "{{ carry_out_plan.restores.staged | combine({'copy': __carry_out_copy, 'production': carry_out_plan.restores.production}) }}"
      vars:
        __carry_out_copy: "{{ carry_out_plan.restores.backup | combine({'path': __carry_out_copied.staged.path, 'sha256': __carry_out_copied.staged.sha256}) }}"
      when: __carry_out_copied.staged is defined
  always:
    # The record allows the copy to be restored without the store.
    - name: Remove the store's temporary SSH key and record the copy
      kmsops.fortanix_dsm.store_access:
        state: absent
        user: "{{ __carry_out_user }}"
        public_key: "{{ __carry_out_public_key.stdout }}"
        notes: "{{ __carry_out_notes_of_copy if __carry_out_access is succeeded and __carry_out_copied.staged is defined else {} }}"
      vars:
        # The isolate step starts by reading the node's state.
        __dsm_reads_back: "{{ __carry_out_step.name == 'isolate' }}"

- name: Mark the backup as damaged so that the next plan skips it
  kmsops.fortanix_dsm.backup_verify:
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.restores.backup.cluster_id }}"
    ids: ["{{ carry_out_plan.restores.backup.id }}"]
    report_only: true
    run_id: "{{ __carry_out_run }}"
  delegate_to: "{{ __carry_out_store_host }}"
  # Even if the store is read-only, the run tries each backup only once.
  failed_when: false
  when: __carry_out_copied.staged is not defined

- name: "{{ carry_out_plan.round.then.title }}"
  ansible.builtin.include_tasks: "{{ __carry_out_later_part }}.yml"
  loop: "{{ carry_out_plan.round.then.files }}"
  loop_control:
    loop_var: __carry_out_later_part
