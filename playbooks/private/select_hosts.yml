# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The first play of every playbook. A play's `hosts` keyword cannot see inventory variables such as dsm_store_group, so this play
# reads them for the _site and _setting filters. It targets all hosts so that --limit cannot skip it, but opens no connections.
# The filter in `hosts` makes Ansible load the collection's filters once, in its main process. Otherwise, every task would reload
# them in its own process, which takes up to a second.
- name: Select the hosts
  hosts: "{{ ['localhost', 'all'] + ([] | kmsops.fortanix_dsm._parse_item_list) }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  run_once: true
  tasks:
    - name: Record the start of the run and the inventory's directory  # noqa: var-naming[read-only]
      ansible.builtin.set_fact:
        __dsm_began: "{{ now().timestamp() }}"
        # Variables such as dsm_api_ca refer to inventory_dir, which is undefined on a controller that is not in the inventory.
        inventory_dir: >-
          {{ hostvars.localhost.inventory_dir | default(hostvars[(groups['all'] + ['localhost'])[0]].inventory_dir) | default(omit, true) }}
      # An inventory may list the controller as 127.0.0.1.
      delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
      delegate_facts: true

    - name: Select the cluster, and check the names of the -e options
      kmsops.fortanix_dsm.host_selection:
        playbook: "{{ __dsm_playbook | default('') }}"
      no_log: false
