# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the hosts are isolated from production
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ carry_out_plan.next.probed }}"
    timeout: 3
  delegate_to: "{{ __carry_out_member }}"
  loop: "{{ [carry_out_plan.next.host] + carry_out_plan.next.others }}"
  loop_control:
    loop_var: __carry_out_member
  when: carry_out_plan.next.probed | length > 0
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    __dsm_probes_isolation: true
