# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if the destination hosts are unknown or excluded
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_checks | selectattr('refuse') | list }}"
  no_log: false
  when: __dsm_checks | selectattr('refuse') | list | length > 0
  run_once: true
  vars:
    __dsm_checks:
      - refuse: "{{ __dsm_destination.unknown | length > 0 or __dsm_destination.hosts | length == 0 }}"
        code: HOST_UNKNOWN
        message: "the inventory has no host {{ __dsm_destination.unknown | join(', ') | default('to move to', true) }}"
        remedy: set dsm_move_to to hosts or groups, such as dsm_dr_nodes:dsm_spare_nodes. fail_back moves to dsm_home_nodes
      - refuse: >-
          {{ 'outside_limit' | kmsops.fortanix_dsm._site | length > 0
             or __dsm_destination.hosts is not subset(ansible_play_hosts_all) }}
        code: HOST_NOT_IN_LIMIT
        message: a move changes hosts at both sites, including hosts that --limit excludes
        remedy: omit --limit, or extend it to all of the cluster's hosts
