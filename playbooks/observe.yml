# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Module plan needs this at the start of the same run. Hosts that respond do not wait for silent ones. The store comes first,
# because it has most to tell.
- name: Ask all hosts what they are
  hosts: "{{ [__dsm_store, __dsm_api_host] | select | list + __dsm_observed }}"
  strategy: ansible.builtin.host_pinned
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_api_host: "{{ dsm_api_host | default(dsm_control_host | default('localhost', true), true) }}"
    __dsm_others: "{{ [__dsm_backup_sources_group, __dsm_store_group, __dsm_second_store_group] | select('in', groups) | map('extract', groups) | flatten }}"
    __dsm_observed: "{{ groups | kmsops.fortanix_dsm.dsm_nodes(hostvars | default({}), __dsm_node_groups, __dsm_others) }}"
  tasks:
    # Imported for speed, because including a role takes time for each host.
    - name: Ask this host
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.observe
        rolespec_validate: false
      vars:
        observe_nodes: "{{ __dsm_observed }}"
        observe_store: "{{ __dsm_store }}"
        observe_sources: "{{ __dsm_deliveries + dsm_recovery_sources | default([], true) }}"
