# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove the store's SSH key left by an interrupted run
  ansible.builtin.lineinfile:
    path: "{{ __carry_out_left_key.path }}"
    # Must match the pattern in _lifecycle/survey/leftover_secrets.py, which finds these lines.
    regexp: '^restrict,expiry-time="\d+",command="(internal-sftp" |.*/kmsops-sftp\.py)'
    state: absent
  # Ansible would print the other lines with their escape sequences.
  diff: false
  delegate_to: "{{ __carry_out_left_key.host | default(inventory_hostname) }}"
  loop: "{{ carry_out_plan.around.store_keys }}"
  loop_control:
    loop_var: __carry_out_left_key
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
