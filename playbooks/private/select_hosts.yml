# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The first play of every playbook. A play's `hosts` keyword cannot see inventory variables such as dsm_store_group, so this play
# reads them and vars/hosts.yml retrieves them from localhost. The play targets all hosts so that --limit cannot skip it, but
# opens no connections.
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
    - name: Read the variables that specify groups and hosts  # noqa: var-naming[read-only]
      ansible.builtin.set_fact:
        __dsm_selection: "{{ hostvars | kmsops.fortanix_dsm._read_host_selection(groups, ansible_play_hosts_all, ansible_limit | default('', true)) }}"
        __dsm_began: "{{ now().timestamp() }}"
        # Variables such as dsm_api_ca refer to inventory_dir, which is undefined on a controller that is not in the inventory.
        inventory_dir: >-
          {{ hostvars.localhost.inventory_dir | default(hostvars[(groups['all'] + ['localhost'])[0]].inventory_dir) | default(omit, true) }}
      no_log: false
      # An inventory may list the controller as 127.0.0.1.
      delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
      delegate_facts: true

    - name: Fail if the target hosts cannot be determined
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_problems }}"
      no_log: false
      when: __dsm_problems | length > 0
      vars:
        __dsm_problems: >-
          {{ hostvars.localhost.__dsm_selection.problems | kmsops.fortanix_dsm._from_host + [__dsm_excluded] | selectattr('refuse') | list
             + __dsm_decides_hosts | default(false) | kmsops.fortanix_dsm._list_internals_mismatches }}
        __dsm_excluded:
          refuse: "{{ __dsm_on_controller | default(false) and hostvars.localhost.inventory_hostname not in ansible_play_hosts_all }}"
          code: HOST_NOT_IN_LIMIT
          message: this playbook runs on localhost, which --limit excludes, so nothing would be done
          remedy: omit --limit, or add localhost to it

    - name: Check the names of the -e options
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.site_check
        tasks_from: check_option_names.yml
        rolespec_validate: false
