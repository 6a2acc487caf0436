# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml

# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Check the inventory
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  tasks:
    - name: Fail if the inventory is incomplete or has production nodes among the DR nodes
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_inventory_problems }}"
        accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
      when: __dsm_inventory_problems | length > 0
      run_once: true
      register: __dsm_inventory_checked
      vars:
        __dsm_inventory_problems: >-
          {{ groups | kmsops.fortanix_dsm.dsm_inventory_problems(
               'dsm_needed_groups' | kmsops.fortanix_dsm._setting,
               host=__dsm_named_dr_host,
               in_play=ansible_play_hosts_all,
               limit=ansible_limit | default(''),
               runs_on='dsm_runs_on' | kmsops.fortanix_dsm._setting,
               matched=query('ansible.builtin.inventory_hostnames',
                             'dsm_runs_on' | kmsops.fortanix_dsm._setting | default(['localhost', 'all'], true) | join(',')),
               production=__dsm_nodes_group,
               hostvars=hostvars,
               variables='dsm_needed_variables' | kmsops.fortanix_dsm._setting,
               set_aside=[__dsm_dr_nodes_group, __dsm_spare_nodes_group]) }}

    - name: Fail if the selected tags leave nothing to do
      ansible.builtin.fail:
        msg: >-
          TAGS_LEAVE_NOTHING: no task has the tag {{ ansible_run_tags | join(', ') }}, so nothing would be done. What to do: omit
          --tags and --skip-tags (in AWX the job tags).
      when: __dsm_inventory_checked is not defined
      run_once: true
      tags: always

    # The name contains the time, because a new AWX installation numbers its jobs from 1 again.
    - name: Name the run by the AWX job and the person who started it
      ansible.builtin.set_fact:
        dsm_run_id: >-
          {{ ['awx', awx_job_id | default(tower_job_id | default('')),
              awx_user_name | default(tower_user_name | default(awx_schedule_name | default('schedule'))),
              now(utc=true, fmt='%Y%m%dT%H%M%SZ')] | join('-') | regex_replace('[^A-Za-z0-9@._-]+', '_') }}
      when:
        - awx_job_id is defined or tower_job_id is defined
        - "'dsm_run_id' | kmsops.fortanix_dsm._setting | string | length == 0"
      run_once: true
      tags: always

    - name: Prepare the check of SSH host keys in AWX
      ansible.builtin.include_tasks: private/host_keys_of_job.yml
      when: awx_job_id is defined or tower_job_id is defined
      run_once: true

# The event log of the store shows which cluster was accepted last, and the inventory may still list the previous one.
# In that case, dsm_if_outdated decides: refuse, follow the event log, or report it. If unset, the store is not queried.
- name: Determine which hosts are production
  hosts: "{{ (dsm_if_outdated is defined) | ternary('localhost:all', 'all:!all') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tags: always
  vars:
    __dsm_compared: >-
      {{ __dsm_event_log | kmsops.fortanix_dsm.dsm_production(
           groups, hostvars, __dsm_node_groups, dsm_if_outdated, __dsm_health | default({}), __dsm_identities | default({})) }}
  tasks:
    - name: Read the event log of the store
      kmsops.fortanix_dsm.ledger:
        store: "{{ hostvars[__dsm_store] | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
        cluster_id: "{{ hostvars[__dsm_store].dsm_cluster_id | default(omit, true) }}"
        events: false
        brief: true
        catalogue: "{{ __dsm_needs_backups | default(false) }}"
      delegate_to: "{{ __dsm_store | default('localhost', true) }}"
      when: __dsm_store | length > 0
      run_once: true
      failed_when: false
      ignore_unreachable: true
      # Required with run_once. Otherwise an unreachable host ends the play.
      ignore_errors: true
      vars:
        __dsm_skip_if_silent: true
        ansible_ssh_timeout: 10
      register: __dsm_event_log

    # A replaced production that has power again is a second cluster, and clients may still know its addresses.
    - name: Check whether another cluster runs beside production
      kmsops.fortanix_dsm.health_info:
        endpoints: "{{ __dsm_compared.clusters | map('combine', {'host': 'dsm_service_name' | kmsops.fortanix_dsm._setting}) | list }}"
        ca_path: >-
          {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm.dsm_controller_path(ansible_inventory_sources | default([], true))
             | default(omit, true) }}
        timeout: 3
        appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__dsm_api_host) }}"
      delegate_to: "{{ __dsm_api_host }}"
      become: "{{ __dsm_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
      when:
        - dsm_if_outdated == 'report'
        - __dsm_compared.clusters | length > 0
      run_once: true
      failed_when: false
      ignore_unreachable: true
      vars:
        ansible_become: null
        __dsm_skip_if_silent: true
      ignore_errors: true
      register: __dsm_health

    - name: Read which cluster the hosts outside of production hold
      kmsops.fortanix_dsm.cluster_info:
        timeout: 10
        kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__dsm_outsider) }}"
        api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__dsm_outsider) | default(omit, true) }}"
        api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__dsm_outsider) | default(omit, true) }}"
        ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__dsm_outsider) | default(omit, true) }}"
        appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__dsm_outsider) }}"
      delegate_to: "{{ __dsm_outsider }}"
      loop: "{{ __dsm_compared.unidentified if __dsm_health.endpoints is defined else [] }}"
      loop_control:
        loop_var: __dsm_endpoint
        label: "{{ __dsm_endpoint.name }}"
      run_once: true
      failed_when: false
      ignore_unreachable: true
      ignore_errors: true
      vars:
        __dsm_skip_if_silent: true
        ansible_ssh_timeout: 5
        __dsm_outsider: "{{ (__dsm_endpoint.name in groups.all) | ternary(__dsm_endpoint.name, __dsm_endpoint.address) }}"
      register: __dsm_identities

    - name: Compare the event log with the inventory
      ansible.builtin.set_fact:
        __dsm_production: "{{ __dsm_compared }}"
      run_once: true
      # An inventory may have the controller as 127.0.0.1.
      delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
      delegate_facts: true

    - name: Fail if the inventory has a production that was replaced
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ hostvars.localhost.__dsm_production.reasons | kmsops.fortanix_dsm._from_host }}"
        accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
      when: hostvars.localhost.__dsm_production.reasons | length > 0
      run_once: true

    - name: Show which hosts are production
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_is_urgent | ternary(__dsm_told, []) }}"
        msg: "{{ __dsm_is_urgent | ternary([], __dsm_told) }}"
      vars:
        __dsm_told: "{{ hostvars.localhost.__dsm_production.told | kmsops.fortanix_dsm._from_host }}"
        __dsm_is_urgent: "{{ hostvars.localhost.__dsm_production.urgent | kmsops.fortanix_dsm._from_host | length > 0 }}"
      when:
        - hostvars.localhost.__dsm_production.told | length > 0
        - not (__dsm_tells_production | default(false))
      run_once: true
