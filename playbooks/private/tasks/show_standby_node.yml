# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the state of the node
  when: inventory_hostname in __dsm_standby
  block:
    - name: Plan what each playbook would do with the node
      kmsops.fortanix_dsm.plan:
        goal: status
        host: "{{ inventory_hostname }}"
        backup: "{{ 'dsm_backup_id' | kmsops.fortanix_dsm._setting | string }}"
        accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm.dsm_codes }}"
      vars:
        __dsm_just_observed: true
      register: node_state_planned

    - name: Show what the node is used for
      kmsops.fortanix_dsm.show:
        msg: "{{ node_state_planned.state.lines | first }}"

    - name: Show details of what each playbook would do with a DR node
      kmsops.fortanix_dsm.show:
        details: "{{ ['On ' ~ inventory_hostname ~ ':'] + node_state_planned.state.lines[1:] }}"
      when: __dsm_dr_nodes_group in group_names
