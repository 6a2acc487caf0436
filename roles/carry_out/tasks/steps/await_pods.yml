# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an AwaitPodsTasks.
- name: Wait until the node's pods are ready (at most {{ __carry_out_step.timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: member_ready
    node: "{{ __carry_out_node }}"
    timeout: "{{ __carry_out_step.timeout }}"
  delegate_to: "{{ __carry_out_step.member }}"
  loop: "{{ __carry_out_step.nodes }}"
  loop_control:
    loop_var: __carry_out_node
  # The next plan reports the fix.
  failed_when: false
