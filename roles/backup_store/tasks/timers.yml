# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Copy this collection to the store
  when: not (__backup_store_collection.stat.exists | default(false))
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
        path: "{{ __backup_store_collections }}/ansible_collections/kmsops/fortanix_dsm"
        state: directory
        owner: root
        group: root
        mode: '0755'

    - name: Unpack this collection on the store
      ansible.builtin.unarchive:
        src: "{{ __backup_store_archive.path }}"
        dest: "{{ __backup_store_collections }}/ansible_collections/kmsops/fortanix_dsm"
        owner: root
        group: root

    - name: Mark the copied collection as complete
      ansible.builtin.copy:
        content: "{{ __backup_store_packed.stdout }}\n"
        dest: "{{ __backup_store_collections }}/complete"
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
    content: "{{ __backup_store_timer_file.1 }}"
    dest: "{{ __backup_store_timer_file.0.path }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __backup_store_timer_files | zip(__backup_store_timer_texts) | list }}"
  loop_control:
    loop_var: __backup_store_timer_file
    label: "{{ __backup_store_timer_file.0.path }}"

- name: Enable and start the timers
  ansible.builtin.systemd_service:
    name: "kmsops-store-{{ __backup_store_timer.job }}{{ __backup_store_suffix }}.timer"
    daemon_reload: true
    enabled: true
    state: restarted
  loop: "{{ __backup_store_allowed_timers }}"
  loop_control:
    loop_var: __backup_store_timer
    label: "kmsops-store-{{ __backup_store_timer.job }}{{ __backup_store_suffix }}"

- name: Find earlier copies of this collection on the store
  ansible.builtin.find:
    paths: "{{ __backup_store_venv | dirname }}"
    patterns: "collections-{{ '?' * 16 }}{{ __backup_store_suffix }}"
    file_type: directory
  register: __backup_store_old

# The previous copy is kept, because a running job may still use it.
- name: Delete older copies of this collection, keeping the previous copy
  ansible.builtin.file:
    path: "{{ __backup_store_old_collection }}"
    state: absent
  loop: "{{ (__backup_store_old.files | sort(attribute='mtime') | map(attribute='path') | reject('equalto', __backup_store_collections) | list)[:-1] }}"
  loop_control:
    loop_var: __backup_store_old_collection
