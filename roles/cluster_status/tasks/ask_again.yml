# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A node that does not respond to one host may be down, or that host may be disconnected.
- name: Query unresponsive nodes from other hosts, and read the labels and the database ring
  kmsops.fortanix_dsm.health_info:
    endpoints: >-
      {{ __cluster_status_endpoints | selectattr('name', 'in', __cluster_status_decided.ask_again) | list }}
    ca_path: "{{ __cluster_status_member | ternary('dsm_node_api_ca' | kmsops.fortanix_dsm._setting, __cluster_status_api_ca) | default(omit, true) }}"
    kubeconfig: "{{ __cluster_status_member | ternary('dsm_kubeconfig' | kmsops.fortanix_dsm._setting, omit) }}"
    nodetool_argv: "{{ 'dsm_nodetool_argv' | kmsops.fortanix_dsm._setting }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  when: inventory_hostname in __cluster_status_places
  vars:
    __dsm_node_options: true
    __dsm_skip_if_silent: true
    __dsm_probes_for_status: "{{ __cluster_status_has_observed | default(false) }}"
    ansible_ssh_timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  register: __cluster_status_again
