# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__setup_check_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"

# Variables that cannot be evaluated are omitted here. The report lists them.
__setup_check_known: "{{ hostvars[inventory_hostname] | kmsops.fortanix_dsm._read_host_setup(setup_check_groups) }}"
__setup_check_is_node: "{{ __setup_check_kinds | intersect(['dsm_nodes', 'dsm_dr_nodes', 'dsm_spare_nodes']) | length > 0 }}"
__setup_check_store: "{{ groups[setup_check_groups.dsm_store | default('dsm_store', true)] | default([]) | first | default('') }}"
__setup_check_store_path: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
__setup_check_buckets: >-
  {{ ((groups[setup_check_groups.dsm_backup_sources | default('dsm_backup_sources', true)] | default([]) | kmsops.fortanix_dsm._list_backup_sources(hostvars)
       + __setup_check_known.dsm_recovery_sources | default([], true) | select('mapping') | list)
      | selectattr('bucket', 'defined') | selectattr('path', 'defined') | kmsops.fortanix_dsm._select_cluster_sources([])).options }}
# A restored cluster uses its DR node's variables.
__setup_check_dr_node: >-
  {{ hostvars[groups[setup_check_groups.dsm_dr_nodes | default('dsm_dr_nodes', true)] | default([]) | first | default(inventory_hostname)]
     | kmsops.fortanix_dsm._read_host_setup(setup_check_groups) }}
__setup_check_account_options: >-
  {{ hostvars | kmsops.fortanix_dsm._read_account_options(
       inventory_hostname, groups[setup_check_groups.dsm_dr_nodes | default('dsm_dr_nodes', true)] | default([])) }}
__setup_check_senders: >-
  {{ hostvars | kmsops.fortanix_dsm._read_sender_options(
       groups[setup_check_groups.dsm_dr_nodes | default('dsm_dr_nodes', true)] | default([])
       + groups[setup_check_groups.dsm_spare_nodes | default('dsm_spare_nodes', true)] | default([])) }}
__setup_check_fingerprint: >-
  {{ groups[setup_check_groups.dsm_nodes | default('dsm_nodes', true)] | default([]) | map('extract', hostvars)
     | selectattr('__setup_check_cluster', 'defined') | map(attribute='__setup_check_cluster') | kmsops.fortanix_dsm._find_production_fingerprint }}
# Members of production that respond.
__setup_check_members: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__setup_check_cluster.membership', 'defined')
     | selectattr('__setup_check_cluster.membership', 'equalto', 'member') | list | kmsops.fortanix_dsm._from_host }}
__setup_check_report: >-
  {{ hostvars | kmsops.fortanix_dsm._build_setup_report(
       groups, setup_check_groups, [__setup_check_accept] | select | flatten(levels=1), ansible_inventory_sources | default([], true)) }}
