# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Another controller may have isolated these hosts, or a node may have been added to the inventory since.
- name: Allow this run and the other nodes through the isolation firewall
  ansible.builtin.include_tasks: isolate/by_firewall.yml
  loop: "{{ carry_out_plan.probes.firewall.firewalls }}"
  loop_control:
    loop_var: __carry_out_firewall
    label: "{{ __carry_out_firewall.host }}"
