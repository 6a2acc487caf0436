# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Adds the SSH host keys to the inventory, for jobs in AWX. All keys are read, because sshd decides which one it presents.
- name: Read the SSH host keys
  kmsops.fortanix_dsm.lenient_command: &read
    argv: [sh, -c, 'cat "${1%/*}"/ssh_host_*_key.pub 2>/dev/null', sh, /etc/ssh/ssh_host_ed25519_key.pub]
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: __discover_dsm is not unreachable
  register: __discover_host_keys

- name: Read the SSH host keys of the other members, and of other hosts that playbooks use
  kmsops.fortanix_dsm.lenient_command: *read
  delegate_to: "{{ __discover_other }}"
  run_once: true
  loop: "{{ (__discover_written.others + __discover_more_hosts | default([])) | difference(__discover_hosts + ['localhost']) | sort }}"
  loop_control:
    loop_var: __discover_other
  become: "{{ __discover_other | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  # Required with run_once. Otherwise an unreachable host ends the play.
  ignore_errors: true
  register: __discover_other_keys

- name: Add the host keys to the known keys
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  block:
    - name: Look for the known_hosts file
      ansible.builtin.stat:
        path: "{{ __discover_keys_path }}"
        follow: true
        get_checksum: false
        get_mime: false
        get_attributes: false
      register: __discover_keys_file

    - name: Read the known keys
      ansible.builtin.slurp:
        src: "{{ __discover_keys_path }}"
      when: __discover_keys_file.stat.exists
      register: __discover_known_keys

    - name: Compare the hosts' keys with the known keys
      ansible.builtin.set_fact:
        __discover_keys: >-
          {{ hostvars | kmsops.fortanix_dsm._build_known_hosts_file(
               __discover_hosts, __discover_other_keys.results | default([]), __discover_known_keys, __discover_keys_path,
               'dsm_accept' | kmsops.fortanix_dsm._setting) }}

    - name: Create the directory for the known keys  # noqa: risky-file-permissions
      ansible.builtin.file:
        path: "{{ __discover_keys_path | dirname }}"
        state: directory
      when: __discover_keys.differs
      register: __discover_keys_directory

    - name: Write the known keys
      ansible.builtin.copy:
        content: "{{ __discover_keys.text }}"
        dest: "{{ __discover_keys_path }}"
        mode: "{{ __discover_keys_file.stat.mode | default('0600') }}"
        follow: true
      when:
        - __discover_keys.differs
        # In check mode, the directory may not exist yet.
        - not __dsm_call.is_preview or __discover_keys_directory is not changed

    - name: Show the hosts whose key does not match the known keys
      kmsops.fortanix_dsm.show:
        warning: "{{ __discover_keys.told }}"
      no_log: false
      when: __discover_keys.told | length > 0
