# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the phase
  ansible.builtin.import_tasks: record_phase.yml
  vars:
    __carry_out_phase: copy

- name: Read the public SSH key of the store
  ansible.builtin.command:
    argv: [ssh-keygen, -y, -f, "{{ __carry_out_store_key }}"]
    stdin: ''
  delegate_to: "{{ __carry_out_store_host }}"
  changed_when: false
  register: __carry_out_public_key

# Asked on the node, because the user may come from the inventory, the command line, AWX or an SSH configuration.
- name: Read which user Ansible logs in as
  ansible.builtin.command:
    argv: [id, -un]
    stdin: ''
  vars:
    ansible_become: false
  changed_when: false
  register: __carry_out_login

# Reads all host keys, because sshd decides which one it presents.
- name: Read the SSH host keys of the node
  ansible.builtin.command:
    argv: [sh, -c, 'cat "$1" "${1%/*}"/ssh_host_*_key.pub 2>/dev/null', sh, "{{ carry_out_host_key_file }}"]
  changed_when: false
  failed_when: false
  register: __carry_out_host_keys

- name: Create the staging directory and the .ssh directory on the node
  ansible.builtin.file:
    path: "{{ __carry_out_directory }}"
    state: directory
    owner: "{{ __carry_out_user }}"
    mode: '0700'
  loop: ["~{{ __carry_out_user }}/.ssh", "{{ carry_out_staging }}"]
  loop_control:
    loop_var: __carry_out_directory
  register: __carry_out_directories

# If this run is killed, the next one finds the key by this note.
- name: Note on the node where the temporary SSH key of the store is
  ansible.builtin.lineinfile:
    path: /var/lib/kmsops/store-key-files
    create: true
    mode: '0600'
    line: "{{ __carry_out_authorized_keys }}"

# sshd reads it in the time zone of the node. A connection that is open by then goes on.
- name: Compute when that key expires
  ansible.builtin.command:
    argv: [env, -u, TZ, date, --date=+12 hours, +%Y%m%d%H%M]
    stdin: ''
  changed_when: false
  register: __carry_out_expiry

- name: Copy the backup to the node
  block:
    - name: Add the temporary SSH key of the store
      ansible.builtin.lineinfile:
        path: "{{ __carry_out_authorized_keys }}"
        create: true
        owner: "{{ __carry_out_user }}"
        mode: '0600'
        search_string: "{{ __carry_out_push_key }}"
        line: restrict,expiry-time="{{ __carry_out_expiry.stdout }}",{{ __carry_out_push_key }}

    - name: Copy the backup to the node and verify it
      kmsops.fortanix_dsm.backup_ship:
        state: staged
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ __carry_out_restoring.backup.cluster_id }}"
        id: "{{ __carry_out_restoring.backup.id }}"
        push:
          host: "{{ carry_out_push_address | default(__carry_out_restoring.address, true) }}"
          port: "{{ carry_out_push_port }}"
          user: "{{ __carry_out_user }}"
          path: "{{ carry_out_staging }}"
          key_file: "{{ __carry_out_store_key }}"
          host_key: "{{ __carry_out_host_keys.stdout }}"
        run_id: "{{ __carry_out_run }}"
      delegate_to: "{{ __carry_out_store_host }}"
      vars:
        ansible_python_interpreter: "{{ __carry_out_store_python }}"
      register: __carry_out_copied
  always:
    - name: Remove the temporary SSH key of the store
      ansible.builtin.lineinfile:
        path: "{{ __carry_out_authorized_keys }}"
        search_string: "{{ __carry_out_push_key }}"
        state: absent

- name: Save where the copy is
  ansible.builtin.set_fact:
    carry_out_copy: "{{ __carry_out_restoring.backup | combine({'path': __carry_out_copied.staged.path, 'sha256': __carry_out_copied.staged.sha256}) }}"

- name: Note the copy on the node, so that it can be restored without the store
  ansible.builtin.copy:
    dest: /var/lib/kmsops/staged.json
    content: "{{ __carry_out_restoring.staged | combine({'copy': carry_out_copy, 'production': __carry_out_restoring.production}) | to_json }}"
    owner: root
    group: root
    mode: '0600'
