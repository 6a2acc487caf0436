# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Adds the SSH host keys to the inventory, for jobs in AWX.
- name: Read the SSH host keys
  kmsops.fortanix_dsm.host_key_query:
  when: __discover_host.is_reachable

- name: Read the SSH host keys of the other members, and of other hosts that playbooks use
  kmsops.fortanix_dsm.host_key_query:
  delegate_to: "{{ __discover_other }}"
  run_once: true
  loop: "{{ __discover_written.others }}"
  loop_control:
    loop_var: __discover_other
  become: "{{ __discover_other | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  # The inventory is usable without the keys of these hosts.
  ignore_errors: true  # noqa: ignore-errors

- name: Add the host keys to the known keys
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  block:
    - name: Compare the hosts' keys with the known keys
      kmsops.fortanix_dsm.known_hosts_plan:
        directory: "{{ __discover_written.directory }}"
        hosts: "{{ __discover_hosts }}"
        others: "{{ __discover_written.others }}"
      no_log: false
      register: __discover_keys

    - name: Create the directory for the known keys  # noqa: risky-file-permissions
      ansible.builtin.file:
        path: "{{ __discover_keys.directory }}"
        state: directory
      when: __discover_keys.differs
      register: __discover_directories

    - name: Write the known keys
      ansible.builtin.copy:
        content: "{{ __discover_keys.text }}"
        dest: "{{ __discover_keys.path }}"
        mode: "{{ __discover_keys.mode }}"
        follow: true
      when:
        - __discover_keys.differs
        # In check mode, the directory may not exist yet.
        - not __dsm_call.is_preview or __discover_directories is not changed
