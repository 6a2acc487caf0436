# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A failover passes __backup_store_host, and delegates these tasks to that host.
- name: Plan the new Python environment
  kmsops.fortanix_dsm.environment_plan:
    is_partial: "{{ __backup_store_is_partial | default(false) }}"
    store: "{{ __backup_store_host | default(omit) }}"
  register: __backup_store_environment

- name: Build a new Python environment alongside the current one
  block:
    - name: Copy the Python wheels to the store
      ansible.builtin.copy:
        src: "{{ __backup_store_environment.wheelhouse }}/"
        dest: "{{ __backup_store_environment.wheels }}/"
        owner: root
        group: root
        mode: '0644'
        directory_mode: '0755'
      when: __backup_store_environment.wheelhouse | length > 0

    - name: Copy the requirements files to the store
      ansible.builtin.copy:
        src: "{{ __backup_store_requirements }}"
        dest: "{{ __backup_store_environment.directory }}/"
        owner: root
        group: root
        mode: '0644'
        directory_mode: '0755'
      loop: "{{ __backup_store_environment.lists }}"
      loop_control:
        loop_var: __backup_store_requirements

    - name: Install the requirements into the virtual environment
      ansible.builtin.pip:
        requirements: "{{ __backup_store_environment.directory }}/{{ __backup_store_requirements | basename }}"
        virtualenv: "{{ __backup_store_environment.directory }}"
        virtualenv_command: "{{ backup_store_system_python }} -m venv"
        extra_args: "{{ __backup_store_environment.pip_arguments }}"
      loop: "{{ __backup_store_environment.lists }}"
      loop_control:
        loop_var: __backup_store_requirements

    - name: Test the new environment and switch to it
      ansible.builtin.command:
        argv:
          - "{{ backup_store_system_python }}"
          - '-'
          - "{{ __backup_store_environment.link }}"
          - "{{ __backup_store_environment.directory }}"
          - "{{ __backup_store_environment.probe }}"
        stdin: "{{ lookup('ansible.builtin.file', role_path ~ '/files/switch_venv.py') }}"
      changed_when: true
  rescue:
    - name: Remove the unfinished environment
      ansible.builtin.file:
        path: "{{ __backup_store_environment.directory }}"
        state: absent

    - name: Fail because the Python environment could not be built
      kmsops.fortanix_dsm.environment_failure:
        failure: "{{ ansible_failed_result }}"
        download_command: "{{ __backup_store_environment.download_command }}"
      no_log: false
