# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Collects the planner's and the preflight checks' refusals for carry_out_goal. Does not run any steps.
- name: Plan the steps to the goal
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: plan.yml
    rolespec_validate: false

# On a node that belongs to a cluster, a probe may write a canary value.
- name: Probe the steps' prerequisites and plan again
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: run_probes.yml
    rolespec_validate: false
  when: carry_out_plan.tries | length > 0 and inventory_hostname | kmsops.fortanix_dsm._read_reported_fingerprint | length == 0

- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_reasons: "{{ carry_out_plan.refusals }}"
