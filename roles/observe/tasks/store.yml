# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the event log of the store
  kmsops.fortanix_dsm.ledger:
    store: "{{ observe_store_path }}"
    cluster_id: "{{ observe_cluster_id | default(omit, true) }}"
    events: false
  delegate_to: "{{ observe_store }}"
  ignore_unreachable: true
  failed_when: false
  vars:
    ansible_ssh_timeout: "{{ observe_connect_timeout }}"
    __dsm_reuse_seconds: "{{ observe_reuse }}"
  register: __observe_ledger

- name: List the backups in the store
  kmsops.fortanix_dsm.backup_info:
    store: "{{ observe_store_path }}"
    cluster_id: "{{ __observe_ledger.cluster_id }}"
  delegate_to: "{{ observe_store }}"
  ignore_unreachable: true
  failed_when: false
  when: __observe_ledger.known | default(false)

- name: Look for backups that the store lacks
  kmsops.fortanix_dsm.backup_ship:
    store: "{{ observe_store_path }}"
    cluster:
      fingerprint: "{{ __observe_ledger.folded.accepted_fingerprint }}"
    sources: "{{ __observe_sources.options }}"
    quiet: 0
    patience: 0
    connect_timeout: "{{ observe_connect_timeout }}"
    extend_exclude: "{{ observe_exclude }}"
  delegate_to: "{{ observe_store }}"
  check_mode: true
  diff: false
  changed_when: false
  ignore_unreachable: true
  failed_when: false
  when:
    - (__observe_ledger.folded | default({})).accepted_fingerprint | default('', true) | length > 0
    - __observe_sources.options | length > 0
  vars:
    ansible_python_interpreter: "{{ observe_store_python }}"
  register: __observe_deliveries
