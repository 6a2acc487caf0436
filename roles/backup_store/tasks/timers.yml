# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Copy this collection to the store
  when: not __backup_store_planned.has_collection
  block:
    - name: Create a temporary file on the controller
      ansible.builtin.tempfile:
        suffix: .tar
      delegate_to: localhost
      become: false
      vars: {ansible_become: null}
      register: __backup_store_archive

    - name: Pack this collection on the controller
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ role_path }}/files/pack.py"
          - "{{ role_path }}/../.."
          - "{{ __backup_store_archive.path }}"
        stdin: ''
      delegate_to: localhost
      become: false
      vars: {ansible_become: null}
      changed_when: false

    - name: Create the directory for this collection on the store
      ansible.builtin.file:
        path: "{{ __backup_store_planned.timers.collection }}/ansible_collections/kmsops/fortanix_dsm"
        state: directory
        owner: root
        group: root
        mode: '0755'

    - name: Unpack this collection on the store
      ansible.builtin.unarchive:
        src: "{{ __backup_store_archive.path }}"
        dest: "{{ __backup_store_planned.timers.collection }}/ansible_collections/kmsops/fortanix_dsm"
        owner: root
        group: root

    - name: Mark the copied collection as complete
      ansible.builtin.copy:
        content: "{{ __backup_store_planned.timers.checksum }}\n"
        dest: "{{ __backup_store_planned.timers.collection }}/complete"
        owner: root
        group: root
        mode: '0644'
  always:
    - name: Delete the temporary file on the controller
      ansible.builtin.file:
        path: "{{ __backup_store_archive.path }}"
        state: absent
      delegate_to: localhost
      become: false
      vars: {ansible_become: null}
      when: __backup_store_archive.path is defined

- name: Install the systemd units and the configuration of the timer jobs
  ansible.builtin.copy:
    content: "{{ __backup_store_timer_file.text }}"
    dest: "{{ __backup_store_timer_file.path }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __backup_store_planned.timers.files }}"
  loop_control:
    loop_var: __backup_store_timer_file
    label: "{{ __backup_store_timer_file.path }}"

- name: Enable and start the timers
  ansible.builtin.systemd_service:
    name: "{{ __backup_store_timer }}"
    daemon_reload: true
    enabled: true
    state: restarted
  loop: "{{ __backup_store_planned.timers.units }}"
  loop_control:
    loop_var: __backup_store_timer

- name: Find earlier copies of this collection on the store
  ansible.builtin.find:
    paths: "{{ __backup_store_planned.timers.collection | dirname }}"
    patterns: "{{ __backup_store_planned.timers.collection_pattern }}"
    file_type: directory
  register: __backup_store_old

# The previous copy is kept, because a running job may still use it.
- name: Delete older copies of this collection, keeping the previous copy
  ansible.builtin.file:
    path: "{{ __backup_store_old_collection }}"
    state: absent
  loop: >-
    {{ (__backup_store_old.files | sort(attribute='mtime') | map(attribute='path')
        | reject('equalto', __backup_store_planned.timers.collection) | list)[:-1] }}
  loop_control:
    loop_var: __backup_store_old_collection
