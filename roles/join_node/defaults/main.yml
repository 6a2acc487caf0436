# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
join_node_member: ''
join_node_peer: ''
join_node_members: []
join_node_host: "{{ inventory_hostname }}"
join_node_name: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting(join_node_host) | default(join_node_host, true) | string }}"
join_node_confirm: ''
join_node_address: >-
  {{ 'dsm_address' | kmsops.fortanix_dsm._setting(join_node_host)
     | default(hostvars[join_node_host].ansible_host | default(join_node_host)
               | kmsops.fortanix_dsm._resolve_host_address(false), true) }}
join_node_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting(join_node_host) | string }}"
join_node_serving: true
join_node_datacenter: ''
join_node_labels: {}
join_node_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
join_node_node_api_ca: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting }}"
join_node_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
join_node_timeout: 3600
join_node_object_timeout: 3600
join_node_approval_interval: 20
join_node_version: ''
join_node_version_argv: "{{ 'dsm_version_argv' | kmsops.fortanix_dsm._setting(join_node_host) }}"
join_node_down: []
join_node_trial: {}
join_node_guest: false
join_node_token_ttl: 3600
join_node_extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
join_node_accept: []
