# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Determine which cluster is production and which cluster clients are using
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: Find the production members, the outstanding work and the use of the standby nodes
      kmsops.fortanix_dsm.site_status:
        is_shown: "{{ __dsm_is_status | default(false) }}"
        silent_store: "{{ __dsm_event_log.no_response | default('') }}"
      no_log: false
      run_once: true
      register: __dsm_planned

    - name: End the play if every standby node has a plan
      ansible.builtin.meta: end_play
      when: __dsm_planned.failures | length == 0

    - name: Fail on the standby nodes for which no plan can be made
      kmsops.fortanix_dsm.refuse:
        after: ["{{ __dsm_planned.failures[inventory_hostname] }}"]
      no_log: false
      when: inventory_hostname in __dsm_planned.failures
