# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CopyConfigTasks.
- name: Read config.yaml on a production member
  ansible.builtin.slurp:
    src: "{{ __carry_out_step.source_path }}"
  delegate_to: "{{ __carry_out_step.source }}"
  no_log: true
  register: __carry_out_config

- name: Create the directory for config.yaml
  ansible.builtin.file:
    path: "{{ __carry_out_step.directory }}"
    state: directory
    mode: '0755'
  delegate_to: "{{ __carry_out_step.host }}"

- name: Write config.yaml on the host
  ansible.builtin.copy:
    content: "{{ __carry_out_config.content | b64decode }}"
    dest: "{{ __carry_out_step.path }}"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __carry_out_step.host }}"
  diff: false
  no_log: true
