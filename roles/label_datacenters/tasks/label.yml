# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: label_datacenters
  when: "'label_datacenters' | kmsops.fortanix_dsm._is_called_directly"

- name: Gather the cluster state from the members
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.peer_query
    rolespec_validate: false
  vars:
    peer_query_members: "{{ label_datacenters_nodes }}"

- name: Fail if no healthy member responds
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: NO_HEALTHY_MEMBER
        message: changing labels requires the global quorum, but no responding node has it
        ways: [{text: check the status to find the cause and the next step, command: {playbook: cluster_status}}]
  no_log: false
  when: peer_query_member | length == 0

- name: Compare the labels with the inventory
  kmsops.fortanix_dsm.datacenter_label:
    labels: "{{ label_datacenters_labels }}"
    accept: "{{ __label_datacenters_accept }}"
  delegate_to: "{{ peer_query_member }}"
  check_mode: true
  changed_when: false
  register: __label_datacenters_checked

- name: Compute the plan
  kmsops.fortanix_dsm.label_plan:
    compared: "{{ __label_datacenters_checked }}"
    nodes: "{{ peer_query_cluster.nodes }}"
    accept: "{{ __label_datacenters_accept }}"
  # The plan contains the site's commands.
  no_log: true
  register: __label_datacenters_planned

- name: Return the plan
  ansible.builtin.set_fact:
    label_datacenters_plan: "{{ __label_datacenters_planned.plan }}"
  no_log: true

- name: Show the plan
  kmsops.fortanix_dsm.show:
    note: "{{ label_datacenters_plan.report }}"
  no_log: false
  # Check mode skips the moves, so it reports them as changes here.
  changed_when: __dsm_call.is_preview and label_datacenters_plan.move | length > 0

- name: Fail if databases would be unable to restart with their labels
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ label_datacenters_plan.reasons }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: label_datacenters_plan.reasons | length > 0

- name: Label the nodes whose database does not need to move
  kmsops.fortanix_dsm.datacenter_label:
    labels: "{{ label_datacenters_plan.label }}"
    accept: "{{ __label_datacenters_planned.accept }}"
  delegate_to: "{{ peer_query_member }}"
  when: label_datacenters_plan.label | length > 0

- name: Move the databases to their data centres, one node at a time
  ansible.builtin.include_tasks:
    file: move.yml
  loop: "{{ label_datacenters_plan.move | map(attribute='node') | list }}"
  loop_control:
    loop_var: __label_datacenters_moving
    index_var: __label_datacenters_number
  vars:
    __label_datacenters_move: "{{ label_datacenters_plan.move[__label_datacenters_number] }}"
  when: not __dsm_call.is_preview

- name: Show the result
  kmsops.fortanix_dsm.show:
    result: The data centre labels {{ (label_datacenters_plan.change | length > 0) | ternary('now', 'already') }} match the inventory.
  no_log: false
  when: not __dsm_call.is_preview
