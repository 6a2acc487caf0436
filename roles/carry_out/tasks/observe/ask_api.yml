# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The store can reach only the nodes that clients and other clusters can reach. The controller can also reach isolated nodes.
- name: Query the API of each node and the service name
  kmsops.fortanix_dsm.observe_api:
    nodes: "{{ __carry_out_settings.nodes }}"
    production: "{{ __carry_out_settings.production }}"
    reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
  delegate_to: "{{ __dsm_prober }}"
  loop: "{{ __carry_out_settings.probers }}"
  loop_control:
    loop_var: __dsm_prober
  become: "{{ __dsm_prober | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null, ansible_ssh_timeout: 5}
