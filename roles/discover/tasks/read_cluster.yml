# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: discover
  when: "'discover' | kmsops.fortanix_dsm._is_called_directly"

# Saved here, because hostvars does not contain command line options such as --user.
- name: Save the host's connection variables
  ansible.builtin.set_fact:
    __discover_connection:
      ansible_user: "{{ ansible_user | default('') }}"
      ansible_port: "{{ ansible_port | default('', true) }}"
      ansible_ssh_private_key_file: "{{ ansible_ssh_private_key_file | default('', true) }}"
      ansible_ssh_common_args: "{{ lookup('ansible.builtin.config', 'ssh_common_args', plugin_type='connection', plugin_name='ssh') }}"

- name: Inspect the host and search for config.yaml
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
    timeout: 20
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  register: __dsm_appliance_read  # noqa: var-naming[no-role-prefix]

- name: Find out where DSM delivers its backups
  kmsops.fortanix_dsm.appliance_report:
    hosts: "{{ __discover_hosts }}"
  run_once: true
  register: __discover_appliance

- name: List the deliveries
  kmsops.fortanix_dsm.appliance_info:
    deliveries: "{{ __discover_appliance.delivery_paths }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
    timeout: 20
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  when:
    - __discover_appliance.delivery_paths | length > 0
    - not __dsm_appliance_read.answers.installed | default(true)
  register: __dsm_deliveries_read  # noqa: var-naming[no-role-prefix]

- name: Compare the findings with the assumptions
  kmsops.fortanix_dsm.appliance_report:
    hosts: "{{ __discover_hosts }}"
  run_once: true
  register: __discover_appliance

- name: Read the cluster state, the API certificate and the backup configuration
  kmsops.fortanix_dsm.host_discovery:
    appliance: "{{ __discover_appliance.settings }}"
    config_path: "{{ __discover_appliance.config_path }}"
  register: __discover_host

- name: Check that the controller can reach the API, which may be behind a jump host
  kmsops.fortanix_dsm.route_probe:
    appliance: "{{ __discover_appliance.settings }}"
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}

- name: Read the cluster state on members that are not in the inventory
  kmsops.fortanix_dsm.cluster_info:
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
    appliance: "{{ __discover_appliance.settings }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__discover_other) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__discover_other) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__discover_other) | default(omit, true) }}"
  delegate_to: "{{ __discover_other }}"
  # A host outside the inventory does not inherit login settings from any group.
  remote_user: "{{ hostvars[inventory_hostname].ansible_user | default(omit) }}"
  become: "{{ hostvars[inventory_hostname].ansible_become | default(omit) }}"
  run_once: true
  loop: "{{ __discover_found.others }}"
  loop_control:
    loop_var: __discover_other
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_skip_if_silent: true
  failed_when: false
  register: __discover_others

- name: Find the fastest connection to each host
  ansible.builtin.include_tasks: try_connections.yml
  vars:
    __discover_responding: >-
      {{ __discover_hosts | map('extract', hostvars) | selectattr('__discover_host.runs_programs', 'defined') | selectattr('__discover_host.runs_programs')
         | map(attribute='inventory_hostname') | list | kmsops.fortanix_dsm._from_host
         + __discover_others.results | default([]) | selectattr('membership', 'defined') | map(attribute='__discover_other') | list }}

- name: Look for existing inventory files
  ansible.builtin.stat:
    path: "{{ __discover_path }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  loop: "{{ __discover_found.files | map(attribute='path') | list }}"
  loop_control:
    loop_var: __discover_path
  when: not 'dsm_discover_replace' | kmsops.fortanix_dsm._setting
  register: __discover_present

# The output is hidden, because users may have added passwords.
- name: Read existing inventory files
  ansible.builtin.slurp:
    src: "{{ __discover_there.stat.path }}"
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  no_log: true
  loop: "{{ __discover_present.results | default([]) }}"
  loop_control:
    loop_var: __discover_there
  when: __discover_there.stat.exists | default(false)
  register: __discover_texts

- name: Fail if the inventory cannot be written
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __discover_found.reasons }}"
  no_log: false
  run_once: true
  when: __discover_found.reasons | length > 0

# Saved so that the values are not recomputed for every host.
- name: Record the inventory's location, the required forks and the hosts outside the play
  ansible.builtin.set_fact:
    __discover_written:
      directory: "{{ __discover_found.directory | default('') }}"
      forks: "{{ __discover_found.forks | default(0) }}"
      others: >-
        {{ (__discover_others.results | default([]) | map(attribute='__discover_other') | list + __discover_more_hosts | default([]))
           | difference(__discover_hosts + ['localhost']) | sort }}
  run_once: true

- name: Create the inventory directories
  ansible.builtin.file:
    path: "{{ __discover_found.directory }}/group_vars/all"
    state: directory
    mode: '0755'
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  when:
    - __discover_output | length == 0
    - __discover_found.files | length > 0
  register: __discover_directories

- name: Write the inventory
  ansible.builtin.copy:
    content: "{{ (__discover_found.files | selectattr('path', 'equalto', __discover_path) | first).text }}"
    dest: "{{ __discover_path }}"
    mode: "{{ (__discover_found.files | selectattr('path', 'equalto', __discover_path) | first).mode }}"
    backup: "{{ __discover_output | length == 0 }}"
  delegate_to: "{{ __discover_files_host }}"
  become: "{{ __discover_files_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  # Only hosts.yml is shown in diffs, because users may have added passwords to the other files.
  diff: "{{ ansible_diff_mode and __discover_path.endswith('/hosts.yml') }}"
  loop: "{{ __discover_found.files | map(attribute='path') | list }}"
  loop_control:
    loop_var: __discover_path
  # In check mode, the directory may not exist yet.
  when: not __dsm_call.is_preview or __discover_directories is not changed

- name: Save the SSH host keys with the inventory
  ansible.builtin.include_tasks: host_keys.yml
  when: __discover_output | length == 0 and __discover_written.directory | length > 0

# Only for a new inventory. With an existing inventory, the user has already chosen an output format.
- name: Configure playbooks to show steps instead of tasks
  ansible.builtin.include_tasks: short_output.yml
  when:
    - __discover_output | length == 0
    - __discover_present.results | default([]) | selectattr('stat.exists', 'defined') | selectattr('stat.exists') | list | length == 0
    - lookup('ansible.builtin.config', 'DEFAULT_STDOUT_CALLBACK') in ['default', 'ansible.builtin.default']

- name: Show the result
  kmsops.fortanix_dsm.show:
    fields: "{{ __discover_found.fields }}"
  no_log: false
  run_once: true
