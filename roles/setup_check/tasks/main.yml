# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check which user runs commands on the host
  ansible.builtin.command:
    argv: [id, -u]
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __setup_check_user

- name: Check the host
  when: __setup_check_user.rc | default(1) == 0
  block:
    # Most conditions need only this. Reading all of the host's variables for each of them is slow.
    - name: Read the host's groups
      ansible.builtin.set_fact:
        __setup_check_kinds: "{{ __setup_check_known.kinds }}"

    - name: Check that the required programs are installed
      ansible.builtin.command:
        argv: [sh, -c, command -v -- "$1", sh, "{{ __setup_check_program }}"]
        stdin: ''
      changed_when: false
      failed_when: false
      check_mode: false
      loop: "{{ __setup_check_known.programs }}"
      loop_control:
        loop_var: __setup_check_program
      register: __setup_check_programs

    - name: Look for config.yaml
      ansible.builtin.stat:
        path: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_config_path') }}"
        get_checksum: false
        get_mime: false
        get_attributes: false
      failed_when: false
      when: __setup_check_is_node | bool
      register: __setup_check_config

    - name: Look for the CA file for the DSM API
      ansible.builtin.stat:
        path: "{{ __setup_check_known.dsm_node_api_ca }}"
        get_checksum: false
        get_mime: false
        get_attributes: false
      failed_when: false
      when:
        - __setup_check_is_node | bool
        - __setup_check_known.dsm_node_api_ca | default('', true) | length > 0
      register: __setup_check_authority

    - name: Read the cluster state
      kmsops.fortanix_dsm.cluster_info:
        config_path: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_config_path') }}"
        kubeconfig: "{{ __setup_check_known.dsm_kubeconfig | default(omit, true) }}"
        api_address: "{{ __setup_check_known.dsm_address | default(omit, true) }}"
        api_host: "{{ __setup_check_known.dsm_service_name | default(omit, true) }}"
        ca_path: "{{ __setup_check_known.dsm_node_api_ca | default(omit, true) }}"
        appliance: "{{ __setup_check_known.dsm_appliance | default(omit, true) }}"
      failed_when: false
      # On the store, only the addresses are needed.
      when: __setup_check_is_node | bool or 'dsm_store' in __setup_check_kinds
      register: __setup_check_cluster

    # A node without a cluster has no API to report its DSM version.
    - name: Read the node's DSM version
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ [__setup_check_known.dsm_version_argv] | flatten(levels=1) }}"
        stdin: ''
      changed_when: false
      failed_when: false
      check_mode: false
      no_log: true
      when:
        - __setup_check_is_node | bool
        - __setup_check_cluster.membership | default('') == 'none'
        - __setup_check_known.dsm_version_argv | default([], true) | length > 0
      register: __setup_check_version

    - name: Check the store's free disk space
      kmsops.fortanix_dsm.lenient_command:
        argv:
          - sh
          - -c
          - while ! test -e "$1"; do set -- "$(dirname -- "$1")"; done; df --output=avail --block-size=1 -- "$1"
          - sh
          - "{{ __setup_check_store_path }}"
        stdin: ''
      changed_when: false
      failed_when: false
      check_mode: false
      when: "'dsm_store' in __setup_check_kinds"
      register: __setup_check_free

    - name: Look for the directories that a restored cluster would deliver to
      ansible.builtin.stat:
        path: "{{ __setup_check_directory }}"
        get_checksum: false
        get_mime: false
        get_attributes: false
      loop: "{{ __setup_check_known.recovery_directories if 'dsm_store' in __setup_check_kinds else [] }}"
      loop_control:
        loop_var: __setup_check_directory
      failed_when: false
      register: __setup_check_directories

    - name: Check the node's scp version
      ansible.builtin.import_tasks: read_ssh_release.yml
      when: __setup_check_is_node | bool

    - name: Test the route from the store to the DR node
      ansible.builtin.include_tasks: try_store_route.yml
      when:
        - "'dsm_dr_nodes' in __setup_check_kinds"
        - __setup_check_store | length > 0
        - hostvars[__setup_check_store].__setup_check_user.rc | default(1) | kmsops.fortanix_dsm._from_host == 0

    # Do not use this variable's default, because a failed login could lock production's account.
    - name: Deliver a test file as a restored cluster would, then remove it
      kmsops.fortanix_dsm.delivery_trial:
        store: "{{ __setup_check_store_path }}"
        cluster_id: "{{ __setup_check_known.dsm_cluster_id | default(omit, true) }}"
        scp: "{{ __setup_check_dr_node.dsm_recovery_backup.scp | default({}, true) }}"
        sources: "{{ __setup_check_dr_node.dsm_recovery_sources | default([], true) }}"
        clients: "{{ __setup_check_senders.clients }}"
        ssh_versions: "{{ __setup_check_senders.ssh_versions }}"
        key_file: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_store_key_file') }}"
        known_hosts: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_store_known_hosts') }}"
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting }}"
      failed_when: false
      when:
        - inventory_hostname == __setup_check_store
        - __setup_check_dr_node.dsm_recovery_backup | default({}, true) is truthy
        - not ansible_check_mode
      register: __setup_check_delivery

    - name: Read the sshd rule for the recovery account
      kmsops.fortanix_dsm.recovery_account:
        state: restricted
        scp: "{{ __setup_check_account_options.scp }}"
        store_path: "{{ __setup_check_store_path }}"
        host_names: "{{ __setup_check_account_options.host_names }}"
        clients: "{{ __setup_check_senders.clients }}"
        cluster: "{{ __setup_check_account_options.cluster | combine({'fingerprint': __setup_check_fingerprint}) }}"
      check_mode: true
      changed_when: false
      failed_when: false
      diff: false
      when: "'dsm_store' in __setup_check_kinds"
      register: __setup_check_account

    - name: Read the backup sections of config.yaml
      kmsops.fortanix_dsm.backup_config:
        path: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_config_path') }}"
        apply: false
        accept: [AUDIT_LOG_LOST, PASSWORD_EXPOSED]
        appliance: "{{ __setup_check_known.dsm_appliance | default(omit, true) }}"
      check_mode: true
      changed_when: false
      failed_when: false
      diff: false
      when: "'dsm_nodes' in __setup_check_kinds"
      register: __setup_check_sections

    - name: Check that the store can read the buckets
      kmsops.fortanix_dsm.backup_ship:
        state: listed
        store: "{{ __setup_check_store_path }}"
        sources: ["{{ __setup_check_bucket }}"]
        bucket_credentials: "{{ __setup_check_known.dsm_bucket_credentials | default(omit, true) }}"
        connect_timeout: 10
        extend_exclude: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_backup_exclude') | kmsops.fortanix_dsm._parse_item_list }}"
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting }}"
      loop: "{{ __setup_check_buckets if 'dsm_store' in __setup_check_kinds else [] }}"
      loop_control:
        loop_var: __setup_check_bucket
        label: "{{ __setup_check_bucket.path }}"
      failed_when: false
      register: __setup_check_listings

    - name: List the stored backups
      kmsops.fortanix_dsm.backup_info:
        store: "{{ __setup_check_store_path }}"
        brief: true
        require: [secrets]
      failed_when: false
      when: "'dsm_store' in __setup_check_kinds"
      register: __setup_check_backups

    - name: Read the store's event log
      kmsops.fortanix_dsm.ledger:
        store: "{{ __setup_check_store_path }}"
        cluster_id: "{{ __setup_check_known.dsm_cluster_id | default(omit, true) }}"
        events: false
        brief: true
      failed_when: false
      when: "'dsm_store' in __setup_check_kinds"
      register: __setup_check_events

- name: Find the fastest connection to each host
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.discover
    tasks_from: try_connections.yml
  vars:
    __discover_responding: >-
      {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__setup_check_user.stdout', 'defined')
         | map(attribute='inventory_hostname') | list | kmsops.fortanix_dsm._from_host }}

- name: Save how Ansible is configured to connect
  ansible.builtin.set_fact:
    __setup_check_configured:
      pipelining: "{{ lookup('ansible.builtin.config', 'pipelining', plugin_type='connection', plugin_name='ssh') }}"
      python: "{{ lookup('ansible.builtin.config', 'INTERPRETER_PYTHON') }}"

- name: Check the programs that isolate nodes and redirect clients
  ansible.builtin.command:
    argv: [sh, -c, command -v -- "$1", sh, "{{ __setup_check_program }}"]
    stdin: ''
  delegate_to: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_isolate_host') }}"
  become: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_isolate_host') | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  loop: "{{ __setup_check_known.controller_programs }}"
  loop_control:
    loop_var: __setup_check_program
  register: __setup_check_controller_programs

- name: Resolve the service name on dsm_api_host, because a controller behind a jump host may be unable to resolve it
  kmsops.fortanix_dsm.health_info:
    service_name: "{{ __setup_check_known.dsm_service_name }}"
    service_port: "{{ __setup_check_known.dsm_appliance | default({}, true) | kmsops.fortanix_dsm._read_api_port(of_service=true) }}"
    timeout: 3
  delegate_to: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_api_host') }}"
  become: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_api_host') | kmsops.fortanix_dsm._become(hostvars) }}"
  vars:
    ansible_become: null
    __dsm_skip_if_silent: true
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when:
    - __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_api_host') != 'localhost'
    - __setup_check_known.dsm_service_name | default('', true) is truthy
  register: __setup_check_service

- name: Check that the canary can be written
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ (__setup_check_members | first).__setup_check_cluster.host.addresses | first }}"
      host: "{{ __setup_check_known.dsm_service_name | default(omit, true) }}"
      port: "{{ __setup_check_known.dsm_appliance | default({}, true) | kmsops.fortanix_dsm._read_api_port }}"
    ca_path: >-
      {{ __setup_check_known.dsm_api_ca | default('', true)
         | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) | default(omit, true) }}
    api_key: "{{ __setup_check_known.dsm_api_key }}"
    name: "{{ __setup_check_known.dsm_canary_name | default(omit, true) }}"
    state: written
  delegate_to: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_api_host') }}"
  become: "{{ __setup_check_known | kmsops.fortanix_dsm._setting_in('dsm_api_host') | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  check_mode: true
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  diff: false
  when:
    - __setup_check_members | length > 0
    - __setup_check_known.dsm_api_key | default('', true) | length > 0
  register: __setup_check_canary
