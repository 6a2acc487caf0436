# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The store can reach only the nodes that clients and other clusters can reach. The controller can also reach isolated nodes.
- name: Query the API of each node and the service name
  kmsops.fortanix_dsm.health_info:
    endpoints: >-
      {{ __carry_out_nodes | kmsops.fortanix_dsm._list_api_endpoints(hostvars, host=__carry_out_service_name) + __carry_out_production
         + hostvars.localhost.__dsm_production.unlisted | default([]) | kmsops.fortanix_dsm._normalize_endpoints(__carry_out_service_name) }}
    service_name: "{{ __carry_out_service_name | default(omit, true) }}"
    service_port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port(of_service=true) }}"
    ca_path: "{{ __carry_out_api_ca | default(omit, true) }}"
    timeout: 3
  delegate_to: "{{ __carry_out_place }}"
  loop: "{{ [__carry_out_api_host, __carry_out_store] | select | reject('eq', 'localhost') | unique | list + ['localhost'] }}"
  loop_control:
    loop_var: __carry_out_place
  become: "{{ __carry_out_place | kmsops.fortanix_dsm._become(hostvars) }}"
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  vars:
    __dsm_node_options: true
    ansible_become: null
    ansible_ssh_timeout: 5
    __dsm_controller_probes_too: true
    __dsm_skip_if_silent: true
    __dsm_reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
