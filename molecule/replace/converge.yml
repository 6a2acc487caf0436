# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Back out of a failed join
  ansible.builtin.import_playbook: back_out.yml

- name: Replace a node after a hardware replacement
  hosts: localhost
  gather_facts: false
  vars:
    checkout: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    replacement:
      dsm_broken_node: dc2-n1
  tasks:
    - name: Replace the hardware of the node
      ansible.builtin.command:
        argv: ["{{ checkout }}/lab/lab", hardware-replace, dc2-n1]
      changed_when: true

    - name: Wait until production notices that the old node is down
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: dc1-n1
      register: seen
      until: seen.cluster.nodes | rejectattr('up') | map(attribute='name') | list == ['dc2-n1']
      retries: 30
      delay: 3

    # In a separate process, because the serial number in the inventory has changed.
    - name: Run replace_node twice
      ansible.builtin.command:
        argv: ["{{ checkout }}/molecule/play", kmsops.fortanix_dsm.replace_node, -e, "{{ replacement | to_json }}"]
      loop: [1. remove dc2-n1 from the cluster, Nothing was replaced]
      changed_when: true
      register: replaced

    - name: Check the plan of each run
      ansible.builtin.assert:
        that: item.item in item.stdout
        fail_msg: "{{ item.stdout }}"
      loop: "{{ replaced.results }}"
      loop_control:
        label: "{{ item.item }}"
