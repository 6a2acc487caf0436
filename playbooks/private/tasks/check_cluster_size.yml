# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the nodes excluded by --limit
  kmsops.fortanix_dsm.show:
    warning: "Because of --limit, this run did not try to add {{ __dsm_left_out | join(', ') }}."
  no_log: false
  when: __dsm_left_out | length > 0
  run_once: true
  vars:
    __dsm_left_out: "{{ __dsm_spare_nodes | reject('in', ansible_play_hosts_all) | list }}"

- name: Fail if the cluster is too small because nodes could not join
  kmsops.fortanix_dsm.refuse:
    after: ["{{ __dsm_shortfall }}"]
  no_log: false
  when: __dsm_shortfall.reasons | length > 0
  run_once: true
  vars:
    __dsm_shortfall: >-
      {{ ansible_play_hosts_all | kmsops.fortanix_dsm._build_expansion_failure(
           hostvars, 'expand_cluster_target' | kmsops.fortanix_dsm._option) }}

- name: Fail if the cluster is too small and no node is available to add
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_too_small }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: __dsm_too_small | length > 0
  run_once: true
  vars:
    __dsm_too_small: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_idle_expansion_refusals(hostvars) }}"

- name: Fail if the cluster serves clients with too few copies of the data
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_too_few_copies }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: __dsm_too_few_copies | length > 0
  run_once: true
  vars:
    __dsm_too_few_copies: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_missing_copy_refusals(hostvars) }}"
