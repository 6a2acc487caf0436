# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the state of each node
  kmsops.fortanix_dsm.observe_node:
    reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
    spoken_for_by: "{{ __carry_out_ask.spoken_for[__carry_out_node] | default('') }}"
    takes_read_back: true
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_ask.hosts | default(__carry_out_settings.nodes) }}"
  loop_control:
    loop_var: __carry_out_node
  vars: {ansible_ssh_timeout: 5}
