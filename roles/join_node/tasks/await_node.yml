# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Only a member can see the node appear, and only the node can see its join command fail, so the two are polled in turn.
- name: Wait until the node appears in Kubernetes (at most {{ join_node_object_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: node_object
    node: "{{ __join_node_plan.node }}"
    api_address: "{{ __join_node_plan.peer }}"
    # Check often, because the label must be set before the database of the node starts.
    interval: 1
    timeout: "{{ __join_node_turn }}"
  delegate_to: "{{ __join_node_plan.member }}"
  register: __join_node_appeared
  failed_when:
    - __join_node_appeared is failed
    - __join_node_appeared.error_code | default('') != 'TIMED_OUT'

- name: Check the progress of the join
  ansible.builtin.include_tasks: watch.yml
  when: __join_node_appeared.error_code is defined
