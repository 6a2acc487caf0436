# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Raise the replica count
  ansible.builtin.import_tasks: lower_copies.yml

- name: Wait until the node serves its data (at most {{ carry_out_join_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: member_ready
    node: "{{ __carry_out_step.node }}"
    timeout: "{{ carry_out_join_timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_node_options: true}
