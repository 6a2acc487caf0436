# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Find the cluster in the store
  kmsops.fortanix_dsm.ledger:
    store: "{{ recovery_kit_store_path }}"
    cluster_id: "{{ (recovery_kit_cluster_id | length > 0) | ternary(recovery_kit_cluster_id, omit) }}"
    events: false
  delegate_to: "{{ recovery_kit_store }}"
  register: __recovery_kit_log

- name: Fail if the store has no cluster yet
  ansible.builtin.fail:
    msg: >-
      STORE_EMPTY: the store {{ recovery_kit_store_path }} has no backups that a kit could recover. What to do: run prepare_dr_node,
      which ships the first one.
  when: not __recovery_kit_log.known

- name: Build the recovery kit on the controller
  vars:
    __recovery_kit_built: "{{ __recovery_kit_output.stdout | default('{}', true) | from_json }}"
  block:
    - name: Create a temporary directory on the controller
      ansible.builtin.tempfile:
        state: directory
        prefix: recovery-kit-
      delegate_to: localhost
      become: false
      register: __recovery_kit_directory

    # In check mode, the program collects everything but writes nothing.
    - name: Collect the collection, Ansible, the inventory and the runbook
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -B, "{{ role_path }}/files/build_kit.py"]
        stdin: "{{ __recovery_kit_wish | to_json }}"
      delegate_to: localhost
      become: false
      check_mode: false
      changed_when: false
      register: __recovery_kit_output

    - name: Fail if no recovery kit can be built
      ansible.builtin.fail:
        msg: "{{ __recovery_kit_built.reasons | kmsops.fortanix_dsm.dsm_sentences | join('\n') }}"
      when: __recovery_kit_built.reasons | length > 0

    - name: Keep the recovery kit in the store
      ansible.builtin.include_tasks:
        file: keep.yml
      vars:
        __recovery_kit_place: "{{ __recovery_kit_directories | first }}"
        __recovery_kit_host: "{{ recovery_kit_store }}"
      when: not ansible_check_mode

    - name: Copy the recovery kit to your directory
      ansible.builtin.include_tasks:
        file: keep.yml
        apply:
          become: false
      vars:
        __recovery_kit_place: "{{ recovery_kit_directory }}"
        __recovery_kit_host: "{{ recovery_kit_control_host }}"
      when:
        - recovery_kit_directory | length > 0
        - not ansible_check_mode

    - name: Show the result
      kmsops.fortanix_dsm.show:
        msg: "{{ __recovery_kit_built.lines }}"

  always:
    - name: Delete the temporary directory on the controller
      ansible.builtin.file:
        path: "{{ __recovery_kit_directory.path }}"
        state: absent
      delegate_to: localhost
      become: false
      when: __recovery_kit_directory.path is defined
