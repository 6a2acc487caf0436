# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_advice of localhost, which the later plays of cluster_status read.
- name: Plan what clients need to use production
  kmsops.fortanix_dsm.plan:
    goal: status
  failed_when: false
  vars:
    __dsm_just_observed: true
  register: __dsm_planned

- name: Compare that with the event log and the inventory
  ansible.builtin.set_fact:
    __dsm_advice: >-
      {{ hostvars.localhost.__dsm_production | kmsops.fortanix_dsm._build_status_advice(
           __dsm_planned.state | default({}), __dsm_dr_nodes, __dsm_spare_nodes) }}
  # An inventory may have the controller as 127.0.0.1.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true

- name: Show who serves clients
  kmsops.fortanix_dsm.show:
    standing: "{{ __dsm_planned.standing | default([]) }}"

- name: Show which hosts are production
  kmsops.fortanix_dsm.show:
    warning: "{{ hostvars.localhost.__dsm_advice.told | kmsops.fortanix_dsm._from_host }}"
  when: hostvars.localhost.__dsm_advice.told | length > 0

- name: Show the copies of wiped databases
  kmsops.fortanix_dsm.show:
    msg: "{{ __dsm_planned.state.kept }}"
  when: __dsm_planned.state.kept | default([]) | length > 0
