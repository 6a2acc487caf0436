# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the commands that change the replica count
  kmsops.fortanix_dsm.cluster_copies:
    steps: "{{ dsm_replication_steps }}"
    node: "{{ __carry_out_step.node }}"
    datacenter: "{{ __carry_out_step.copies_in | string }}"
    copies: "{{ __carry_out_step.copies }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_node_options: true}
