# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A virtual environment cannot be moved, so each is built in its own directory. dsm_store_venv links to the latest working
# environment.
- name: Name the new Python environment
  ansible.builtin.set_fact:
    __backup_store_new_venv: "{{ __backup_store_venv | normpath }}.built-{{ now(utc=true, fmt='%Y%m%dT%H%M%S.%f') }}"

- name: Build a new Python environment alongside the current one
  block:
    - name: Copy the Python wheels to the store
      ansible.builtin.copy:
        src: "{{ __backup_store_wheelhouse }}/"
        dest: "{{ __backup_store_venv }}.wheels/"
        owner: root
        group: root
        mode: '0644'
        directory_mode: '0755'
      when: __backup_store_wheelhouse | length > 0

    - name: Copy the requirements files to the store
      ansible.builtin.copy:
        src: "{{ __backup_store_requirements }}"
        dest: "{{ __backup_store_new_venv }}/"
        owner: root
        group: root
        mode: '0644'
        directory_mode: '0755'
      loop: "{{ __backup_store_lists }}"
      loop_control:
        loop_var: __backup_store_requirements

    - name: Install the requirements into the virtual environment
      ansible.builtin.pip:
        requirements: "{{ __backup_store_new_venv }}/{{ __backup_store_requirements | basename }}"
        virtualenv: "{{ __backup_store_new_venv }}"
        virtualenv_command: "{{ backup_store_system_python }} -m venv"
        extra_args: "{{ __backup_store_pip_args }}"
      loop: "{{ __backup_store_lists }}"
      loop_control:
        loop_var: __backup_store_requirements

    - name: Test the new environment and switch to it
      ansible.builtin.command:
        argv: ["{{ backup_store_system_python }}", '-', "{{ __backup_store_venv | normpath }}", "{{ __backup_store_new_venv }}", "{{ __backup_store_probe }}"]
        stdin: "{{ lookup('ansible.builtin.file', role_path ~ '/files/switch_venv.py') }}"
      changed_when: true
  rescue:
    - name: Remove the unfinished environment
      ansible.builtin.file:
        path: "{{ __backup_store_new_venv }}"
        state: absent

    - name: Fail because the Python environment could not be built
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NO_PARAMIKO
            message: "the store could not build its Python environment: {{ ansible_failed_result | kmsops.fortanix_dsm._quote_program_failure }}"
            remedy: >-
              install the venv module for {{ backup_store_system_python }} on the store, and give the store access to a package index.
              Alternatively, set dsm_store_wheelhouse to a directory on the controller that contains wheels for the store's Python version:
              pip download --require-hashes --only-binary :all: -d wheels -r {{ __backup_store_list_paths | map('quote') | join(' -r ') }}
      no_log: false
