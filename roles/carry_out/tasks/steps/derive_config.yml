# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a DeriveConfigTasks.
- name: Read config.yaml
  ansible.builtin.slurp:
    src: "{{ __carry_out_step.source_path }}"
  delegate_to: "{{ __carry_out_step.source }}"
  no_log: true
  register: __carry_out_config

- name: Create the directory for the recovery config.yaml
  ansible.builtin.file:
    path: "{{ __carry_out_step.directory }}"
    state: directory
    mode: '0700'
  delegate_to: "{{ __carry_out_step.host }}"

- name: Write the recovery config.yaml with the DR site's address
  ansible.builtin.copy:
    # Without the last filter, Ansible before 2.19 would parse content that looks like JSON.
    content: >-
      {{ __carry_out_config.content | b64decode
         | kmsops.fortanix_dsm._replace_address_in_text(__carry_out_step.old_address, __carry_out_step.new_address) | string }}
    dest: "{{ __carry_out_step.path }}"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __carry_out_step.host }}"
  diff: false
  no_log: true
