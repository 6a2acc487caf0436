# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Creates the objects listed in vars/awx_kit.yml. Contacts only AWX, not the inventory hosts.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_on_controller: true}

- name: Set up AWX
  hosts: localhost
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    # Set here, because the inventory may set these variables for all hosts.
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __dsm_awx_wish:
      organization: "{{ 'dsm_awx_organization' | kmsops.fortanix_dsm._setting }}"
      prefix: "{{ 'dsm_awx_prefix' | kmsops.fortanix_dsm._setting }}"
      project_url: "{{ 'dsm_awx_project_url' | kmsops.fortanix_dsm._setting }}"
      project_path: "{{ 'dsm_awx_project_path' | kmsops.fortanix_dsm._setting }}"
      inventory_path: "{{ 'dsm_awx_inventory_path' | kmsops.fortanix_dsm._setting }}"
      image: "{{ 'dsm_awx_image' | kmsops.fortanix_dsm._setting }}"
      credentials: "{{ 'dsm_awx_credentials' | kmsops.fortanix_dsm._setting }}"
      variables: "{{ 'dsm_awx_variables' | kmsops.fortanix_dsm._setting }}"
      schedules: "{{ 'dsm_awx_schedules' | kmsops.fortanix_dsm._setting }}"
      time_zone: "{{ 'dsm_awx_time_zone' | kmsops.fortanix_dsm._setting }}"
      notification: "{{ 'dsm_awx_notification' | kmsops.fortanix_dsm._setting }}"
      approval_timeout: "{{ 'dsm_awx_approval_timeout' | kmsops.fortanix_dsm._setting }}"
    __dsm_awx_site: >-
      {{ __dsm_awx_in_inventory | combine(
           hostvars | kmsops.fortanix_dsm._read_inventory_host_keys(groups['all'], __dsm_awx_in_inventory.inventory),
           hostvars | kmsops.fortanix_dsm._read_timer_settings(groups['all'], groups[__dsm_second_store_group] | default([]))) }}
    __dsm_awx_in_inventory:
      dr_nodes: "{{ [__dsm_named_dr_host] if __dsm_named_dr_host else __dsm_dr_nodes }}"
      rehearsal_hosts: "{{ __dsm_rehearsal_hosts }}"
      store: "{{ __dsm_store }}"
      store_groups: "{{ [__dsm_store_group, __dsm_second_store_group] }}"
      redirect_kinds: "{{ __dsm_awx_redirect_kinds | default([]) }}"
      home_redirect_kinds: "{{ __dsm_awx_home_redirect_kinds | default({}) }}"
      # Read from the variables of a host, because localhost may have no inventory_dir.
      inventory: "{{ hostvars[__dsm_store].inventory_dir | default('', true) if __dsm_store | length > 0 else '' }}"
      api_ca: "{{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting(__dsm_store) if __dsm_store | length > 0 else '' }}"
  tasks:
    - name: Load the AWX object definitions
      ansible.builtin.include_vars:
        file: "{{ playbook_dir }}/vars/awx_kit.yml"
        name: __dsm_awx_kit

    - name: Fail if something is missing
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_awx_problems }}"
      no_log: false
      when: __dsm_awx_problems | length > 0
      vars:
        __dsm_awx_problems: "{{ __dsm_awx_kit | kmsops.fortanix_dsm._check_awx_setup(__dsm_awx_wish, __dsm_awx_site) }}"

    - name: Find out whether the workflows have to wait for a manual client redirection
      block:
        - name: Read how clients are redirected to the DR node
          ansible.builtin.set_fact:
            __dsm_awx_redirect_kinds: >-
              {{ 'dsm_open_service_steps' | kmsops.fortanix_dsm._setting(__dsm_awx_in_inventory.dr_nodes[0]) | default([], true)
                 | map('kmsops.fortanix_dsm._classify_redirect_step') | list }}
          no_log: true

        - name: Read how clients are redirected to the home site
          ansible.builtin.set_fact:
            __dsm_awx_home_redirect_kinds:
              dsm_home_service_steps: >-
                {{ hostvars[__dsm_home[0]].dsm_home_service_steps | default([], true) | map('kmsops.fortanix_dsm._classify_redirect_step') | list }}
              dsm_open_service_steps: >-
                {{ 'dsm_open_service_steps' | kmsops.fortanix_dsm._setting(__dsm_home[0]) | default([], true)
                   | map('kmsops.fortanix_dsm._classify_redirect_step') | list }}
          no_log: true
          when: __dsm_home | length > 0
      rescue:
        - name: Warn that the redirection method is unknown
          kmsops.fortanix_dsm.show:
            warning:
              code: ""
              message: Cannot read dsm_open_service_steps or dsm_home_service_steps, so a workflow may not wait for a manual client redirection.
              remedy: if a step is by_hand, rerun this playbook with the vault password and the variables that the steps use
          no_log: false

    # Included at runtime, because Ansible cannot parse these tasks if the collection awx.awx is missing.
    - name: Create or update the AWX objects
      ansible.builtin.include_tasks: "{{ playbook_dir }}/private/awx/apply.yml"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: AWX is set up with the job templates, workflows and schedules for this site.
      no_log: false
      when: not ansible_check_mode
