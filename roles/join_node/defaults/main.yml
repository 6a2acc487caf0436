# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __dsm_options is only set while role carry_out calls this role. It has the options of the role that people use.
join_node_member: ''
join_node_peer: ''
join_node_members: []
join_node_host: "{{ inventory_hostname }}"
join_node_name: "{{ (dsm_node_name if __join_node_here else hostvars[join_node_host].dsm_node_name) | default(join_node_host, true) | string }}"
join_node_confirm: ''
join_node_address: >-
  {{ (__dsm_options.dsm_address | default(dsm_address) if __join_node_here else hostvars[join_node_host].dsm_address)
     | default(hostvars[join_node_host].ansible_host | default(join_node_host)
               | kmsops.fortanix_dsm.dsm_resolved(false), true) }}
join_node_serial: >-
  {{ (__dsm_options.dsm_serial | default(dsm_serial) if __join_node_here else hostvars[join_node_host].dsm_serial) | default('', true) | string }}
join_node_serving: true
join_node_datacenter: ''
join_node_labels: {}
join_node_kubeconfig: "{{ __dsm_options.dsm_kubeconfig | default(dsm_kubeconfig) | default('/etc/kubernetes/admin.conf', true) }}"
join_node_node_api_ca: "{{ __dsm_options.dsm_node_api_ca | default(dsm_node_api_ca) | default('', true) }}"
join_node_service_name: "{{ __dsm_options.dsm_service_name | default(dsm_service_name) | default('', true) }}"
join_node_timeout: 3600
join_node_object_timeout: 3600
join_node_approval_interval: 20
join_node_version: ''
join_node_version_argv: >-
  {{ (__dsm_options.dsm_version_argv | default(dsm_version_argv) if __join_node_here else hostvars[join_node_host].dsm_version_argv) | default([], true) }}
join_node_down: []
join_node_trial: {}
join_node_guest: false
join_node_token_ttl: 3600
join_node_extra_args: "{{ (dsm_join_extra_args if __join_node_here else hostvars[join_node_host].dsm_join_extra_args) | default([], true) }}"
join_node_accept: []
