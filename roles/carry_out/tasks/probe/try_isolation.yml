# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the hosts are isolated from production
  kmsops.fortanix_dsm.isolation_probe:
    endpoints: "{{ carry_out_plan.probes.isolation.production }}"
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ carry_out_plan.probes.isolation.hosts }}"
  loop_control:
    loop_var: __carry_out_node
