# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Contacts no host. If dsm_layout is set, no inventory is needed.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_on_controller: true}

- name: Simulate which failures a cluster layout survives
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  vars:
    __dsm_simulation: >-
      {{ 'dsm_layout' | kmsops.fortanix_dsm._setting | default(__dsm_present.layout, true)
         | kmsops.fortanix_dsm.dsm_quorum('dsm_labelled' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._default_if_blank(__dsm_labelled)) }}
    __dsm_labelled: "{{ 'dsm_layout' | kmsops.fortanix_dsm._setting | length > 0 or __dsm_present.labelled }}"
    __dsm_present: "{{ __dsm_nodes | kmsops.fortanix_dsm._count_nodes_by_datacenter(hostvars) }}"
  tasks:
    - name: Fail if the layout is invalid
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_simulation.reasons }}"
      no_log: false
      when: __dsm_simulation.reasons | length > 0

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "Simulated {{ __dsm_simulation.report[: __dsm_first_gap | int] | join(' ') }}"
        table: "{{ __dsm_simulation.report[__dsm_first_gap | int + 1:] | join('\n') }}"
      no_log: false
      vars:
        # The first paragraph of the report describes the layout.
        __dsm_first_gap: "{{ __dsm_simulation.report.index('') }}"
