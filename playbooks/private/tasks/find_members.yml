# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_advice on localhost for later plays.
- name: Determine what is required for production to serve clients
  kmsops.fortanix_dsm.plan:
    goal: status
  no_log: false
  failed_when: false
  vars:
    __dsm_just_observed: true
  register: __dsm_planned

- name: Select the hosts to report on and list the outstanding work
  ansible.builtin.set_fact:
    __dsm_advice: >-
      {{ 'recorded_production' | kmsops.fortanix_dsm._site | kmsops.fortanix_dsm._build_site_status(__dsm_planned) }}
  # An inventory may list the controller as 127.0.0.1.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true
