# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__cluster_status_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}

__cluster_status_nodes: "{{ [cluster_status_nodes] | select | flatten(levels=1) }}"
__cluster_status_endpoints: >-
  {{ __cluster_status_nodes | kmsops.fortanix_dsm._list_api_endpoints(hostvars, host='dsm_service_name' | kmsops.fortanix_dsm._setting) }}
__cluster_status_member: "{{ inventory_hostname in __cluster_status_nodes }}"
__cluster_status_places: >-
  {{ __cluster_status_decided.ask_from
     + (__cluster_status_decided.ask_again | length > 0) | ternary([cluster_status_store], []) }}
__cluster_status_before: >-
  {{ __cluster_status_nodes | kmsops.fortanix_dsm._build_cluster_status(
       hostvars, __cluster_status_own) }}
__cluster_status_now: >-
  {{ __cluster_status_nodes | kmsops.fortanix_dsm._build_status_summary(
       hostvars, __cluster_status_own | combine(__cluster_status_bystanders, __cluster_status_others, __cluster_status_own),
       cluster_status_urgent, __dsm_site_work | default([]), __cluster_status_readiness | default([])) }}
__cluster_status_own: "{{ {'dsm_api_host' | kmsops.fortanix_dsm._setting: __cluster_status_first} }}"
# Other hosts that have responded in this run. They send no health checks, but show that the controller is online.
__cluster_status_bystanders: "{{ dict(__cluster_status_responding | default([]) | product([{'endpoints': []}])) }}"
__cluster_status_others: >-
  {{ dict(__cluster_status_hosts | zip(__cluster_status_hosts | map('extract', hostvars, '__cluster_status_again'))) | kmsops.fortanix_dsm._from_host }}
__cluster_status_hosts: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_calling_hosts }}"
