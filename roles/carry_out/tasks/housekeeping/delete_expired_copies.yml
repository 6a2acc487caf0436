# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Delete expired copies of wiped databases
  ansible.builtin.file:
    path: "{{ __carry_out_expired_copy.path }}"
    state: absent
  delegate_to: "{{ __carry_out_expired_copy.host | default(inventory_hostname) }}"
  loop: "{{ carry_out_plan.around.expired }}"
  when: inventory_hostname | kmsops.fortanix_dsm._may_change
  loop_control:
    loop_var: __carry_out_expired_copy
  # This clean-up must never delay a recovery.
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
