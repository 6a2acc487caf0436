# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__carry_out_step: "{{ carry_out_plan.next }}"
__carry_out_rehearses: "{{ carry_out_goal.goal == 'rehearse' }}"
__carry_out_new_run: "{{ __carry_out_rehearses | ternary('drill', 'recovery') ~ now(utc=true, fmt='-%Y%m%dT%H%M%SZ') }}"
# The ID of the report that this run has begun and not ended, if there is one
__carry_out_report: "{{ carry_out_reported.drill.id if carry_out_reported.drill is defined and not carry_out_reported.drill.ended else '' }}"
# What record.yml writes
__carry_out_phase: ''
__carry_out_event: {}
# Any node of the inventory may belong to a production that still runs.
__carry_out_nodes: "{{ (__carry_out_known + carry_out_hosts) | unique }}"
__carry_out_known: >-
  {{ groups | kmsops.fortanix_dsm.dsm_nodes(
       hostvars,
       [dsm_nodes_group | default('dsm_nodes', true), dsm_dr_nodes_group | default('dsm_dr_nodes', true),
        dsm_spare_nodes_group | default('dsm_spare_nodes', true), dsm_home_nodes_group | default('dsm_home_nodes', true)],
       groups[dsm_backup_sources_group | default('dsm_backup_sources', true)] | default([])
       + groups[dsm_store_group | default('dsm_store', true)] | default([])
       + groups[dsm_second_store_group | default('dsm_second_store', true)] | default([])) }}
__carry_out_store_path: "{{ hostvars[carry_out_store].dsm_store_path | default(dsm_store_path, true) | default('/srv/dsm-store', true) }}"
__carry_out_store_key: >-
  {{ hostvars[carry_out_store].dsm_store_key_file | default(dsm_store_key_file, true) | default('/etc/kmsops/pull_ed25519', true) }}
__carry_out_store_python: >-
  {{ hostvars[carry_out_store].dsm_store_python | default(dsm_store_python, true) | default('/opt/kmsops/store-venv/bin/python3', true) }}
__carry_out_known_hosts: >-
  {{ hostvars[carry_out_store].dsm_store_known_hosts | default(dsm_store_known_hosts, true) | default('/etc/kmsops/known_hosts', true) }}
__carry_out_deliveries: >-
  {{ carry_out_sources | kmsops.fortanix_dsm.dsm_ship_sources(
       groups['all'], login={'key_file': __carry_out_store_key, 'known_hosts': __carry_out_known_hosts}, folded=__carry_out_ledger.folded) }}
__carry_out_control_host: "{{ dsm_control_host | default('localhost', true) }}"
__carry_out_api_host: "{{ dsm_api_host | default(__carry_out_control_host, true) }}"
__carry_out_api_ca: >-
  {{ dsm_api_ca | default('', true)
     | kmsops.fortanix_dsm.dsm_controller_path(ansible_inventory_sources | default([], true)) }}
__carry_out_service:
  address: "{{ dsm_service_address | default(dsm_service_name, true) | default('', true) }}"
  host: "{{ dsm_service_name | default('', true) }}"
  port: "{{ carry_out_port | int }}"
# The service of the cluster on the host itself
__carry_out_endpoint:
  address: "{{ __carry_out_step.address }}"
  host: "{{ dsm_service_name | default(__carry_out_step.address, true) }}"
__carry_out_isolation:
  service_name: "{{ dsm_service_name | default('', true) }}"
  service_address: "{{ dsm_service_address | default('', true) }}"
  production_endpoints: "{{ __carry_out_step.production }}"
__carry_out_failure: >-
  {{ [ansible_failed_result.msg | default(ansible_failed_task.name), ansible_failed_result.remedy | default('')] | select | join(' What to do: ') }}
__carry_out_user: "{{ carry_out_push_user | default(__carry_out_login.stdout, true) }}"
__carry_out_push_key: >-
  restrict,command="internal-sftp" {{ __carry_out_public_key.stdout | default('') | trim }}
