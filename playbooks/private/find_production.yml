# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the API status before waiting for unreachable hosts
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: End the play, unless the playbook is cluster_status
      ansible.builtin.meta: end_play
      when: not __dsm_is_status | default(false)

    - name: Query the API on each node and at the service name
      kmsops.fortanix_dsm.first_answer:
      delegate_to: "{{ 'api_host' | kmsops.fortanix_dsm._site }}"
      become: "{{ 'api_host' | kmsops.fortanix_dsm._site | kmsops.fortanix_dsm._become(hostvars) }}"
      vars: {ansible_become: null, ansible_ssh_timeout: 5}
      no_log: false
      run_once: true

# The store's event log records which cluster was accepted last, but the inventory may still list the previous cluster.
# dsm_if_outdated specifies what to do then: refuse, follow the event log, or report the mismatch. If it is unset, the store is
# not queried.
- name: Determine which hosts are production
  hosts: "{{ (dsm_if_outdated is defined) | ternary('localhost:all', 'all:!all') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: Compare the store's event log with the inventory
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.site_check
        tasks_from: read_event_log.yml
        rolespec_validate: false

    - name: End the play unless the event log has other clusters to query
      ansible.builtin.meta: end_play
      when: __dsm_event_log.probes | length == 0

    - name: Check whether another cluster is running alongside production
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.site_check
        tasks_from: find_other_clusters.yml
        rolespec_validate: false
