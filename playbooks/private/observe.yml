# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reachable hosts do not wait for unreachable hosts.
# With __dsm_nodes_only, the store and the API are left to the carry_out role, which queries them anyway.
- name: Gather the state of all hosts
  hosts: "{{ __dsm_nodes_only | default(false) | ternary('known_nodes', 'observed_hosts') | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.host_pinned
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: Read the state of the node or the store
      kmsops.fortanix_dsm.observe_host:
        nodes_only: "{{ __dsm_nodes_only | default(false) }}"
        is_status: "{{ __dsm_is_status | default(false) }}"
      vars: {ansible_ssh_timeout: 5}
      register: carry_out_stored

    # Every skipped task costs time on every host.
    - name: End the play on all hosts except the one that queries the API
      ansible.builtin.meta: end_host
      when: __dsm_nodes_only | default(false) or inventory_hostname != 'api_host' | kmsops.fortanix_dsm._site

    # The store can reach only the nodes that clients and other clusters can reach. The controller can also reach isolated nodes.
    - name: Query the API of each node and the service name
      kmsops.fortanix_dsm.observe_api:
        reuse_seconds: 60
      delegate_to: "{{ __dsm_prober }}"
      loop: "{{ 'probing_hosts' | kmsops.fortanix_dsm._site }}"
      loop_control:
        loop_var: __dsm_prober
      become: "{{ __dsm_prober | kmsops.fortanix_dsm._become(hostvars) }}"
      vars: {ansible_become: null, ansible_ssh_timeout: 5}

# --limit restricts where a playbook makes changes. Its reports and decisions still cover the whole site.
- name: Gather the state of the hosts excluded by --limit
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: End the play if no hosts are excluded, or if the carry_out role queries them
      ansible.builtin.meta: end_play
      when: ansible_limit is not defined or __dsm_nodes_only | default(false)

    - name: Query the hosts that have not responded yet
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_whole_site.yml
        rolespec_validate: false
      when: inventory_hostname == ansible_play_hosts | last
