# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read config.yaml on a production member
  ansible.builtin.slurp:
    src: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
  delegate_to: "{{ __carry_out_step.source }}"
  vars:
    __carry_out_node: "{{ __carry_out_step.source }}"
  no_log: true
  register: __carry_out_config

- name: Create the directory for config.yaml
  ansible.builtin.file:
    path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__carry_out_node) | dirname }}"
    state: directory
    mode: '0755'
  delegate_to: "{{ __carry_out_step.host }}"
  vars:
    __carry_out_node: "{{ __carry_out_step.host }}"

- name: Write config.yaml on the host
  ansible.builtin.copy:
    content: "{{ __carry_out_config.content | b64decode }}"
    dest: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __carry_out_step.host }}"
  vars:
    __carry_out_node: "{{ __carry_out_step.host }}"
  diff: false
  no_log: true
