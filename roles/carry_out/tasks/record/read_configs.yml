# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Compared before and after a rehearsal, to show that production has not changed.
- name: Read the checksum of config.yaml on the production members
  ansible.builtin.stat:
    path: "{{ __carry_out_settings.config_path }}"
    checksum_algorithm: sha256
    get_mime: false
    get_attributes: false
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ carry_out_plan.record.compared_hosts }}"
  loop_control:
    loop_var: __carry_out_node
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_configs
