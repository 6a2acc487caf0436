# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__readiness_recovery_kit_days: "{{ 'dsm_recovery_kit_days' | kmsops.fortanix_dsm._setting_or_default }}"
__readiness_metrics: "{{ 'dsm_readiness_metrics' | kmsops.fortanix_dsm._setting }}"
__readiness_output: "{{ 'dsm_readiness_output' | kmsops.fortanix_dsm._setting }}"

__readiness_members: "{{ [readiness_members] | select | flatten(levels=1) }}"
__readiness_dr_nodes: "{{ [readiness_dr_nodes] | select | flatten(levels=1) }}"
__readiness_spare_nodes: "{{ [readiness_spare_nodes] | select | flatten(levels=1) }}"
__readiness_former_nodes: "{{ [readiness_former_nodes] | select | flatten(levels=1) }}"
# Production members are not standby nodes, so no plan is needed for them.
__readiness_other_standby: "{{ (__readiness_spare_nodes + __readiness_former_nodes) | reject('in', __readiness_members) | list }}"
__readiness_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
__readiness_store_python: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(readiness_store) }}"
__readiness_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
__readiness_standby: >-
  {{ {'dr': __readiness_dr_nodes, 'spare': __readiness_spare_nodes, 'former': __readiness_former_nodes}
     | kmsops.fortanix_dsm._list_standby_nodes(hostvars, __readiness_states.results, __readiness_members) }}
__readiness_takeovers: >-
  {{ __readiness_states.results | selectattr('__readiness_node', 'in', __readiness_dr_nodes) | selectattr('state', 'defined')
     | map(attribute='state.lost.lines') | list }}
# The watchers and the other stores are queried only while production has a quorum, so an outage does not wait for them.
__readiness_has_quorum: "{{ witnesses_cluster | length > 0 }}"
__readiness_watch_group: "{{ groups['dsm_watch_group' | kmsops.fortanix_dsm._setting] | default([]) }}"
__readiness_watcher_hosts: >-
  {{ __readiness_watch_group | default([readiness_store], true) | reject('eq', __readiness_store_state.no_response | default(''))
     | list if __readiness_has_quorum else [] }}
__readiness_second_group: "{{ groups['dsm_second_store_group' | kmsops.fortanix_dsm._setting] | default([]) }}"
__readiness_second_stores: >-
  {{ ([readiness_second_store] + (__readiness_second_group if __readiness_has_quorum else []))
     | select | reject('eq', readiness_store) | unique | list }}
__readiness_second_results: "{{ __readiness_second_tables.results | default([]) }}"
# The result if no store returns a report.
__readiness_unknown:
  fails: true
  line: >-
    Not ready: no restorable backup is known on {{ readiness_store }}:
    {{ __readiness_first | kmsops.fortanix_dsm._describe_cause }}
  problem: >-
    Cannot query {{ readiness_store }} for restorable backups:
    {{ __readiness_first | kmsops.fortanix_dsm._describe_cause }}
