# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the store's event log
  kmsops.fortanix_dsm.ledger:
    store: "{{ hostvars[__dsm_store] | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
    cluster_id: "{{ hostvars[__dsm_store].dsm_cluster_id | default(omit, true) }}"
    events: false
    brief: true
  delegate_to: "{{ __dsm_store }}"
  ignore_unreachable: true
  failed_when: false
  vars:
    __dsm_skip_if_silent: true
    __dsm_reuse_seconds: 30
  register: __dsm_event_log

- name: Show the required inventory changes
  kmsops.fortanix_dsm.show:
    details: "{{ __dsm_now.regrouping }}"
  no_log: false
  vars:
    __dsm_details_are_extra: true
    __dsm_now: "{{ __dsm_event_log | kmsops.fortanix_dsm._find_current_production(groups, hostvars, __dsm_node_groups, 'report') }}"
