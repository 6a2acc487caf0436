# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Survey the host
  kmsops.fortanix_dsm.setup_survey:
  register: __setup_check_host

- name: Check the programs that isolate nodes and redirect clients
  kmsops.fortanix_dsm.program_survey:
  delegate_to: "{{ __setup_check_host.isolate_host }}"
  become: "{{ __setup_check_host.isolate_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true

- name: Resolve the service name, and check that the canary can be written
  kmsops.fortanix_dsm.api_survey:
  delegate_to: "{{ __setup_check_host.api_host }}"
  become: "{{ __setup_check_host.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true

# Every skipped task costs time on every host.
- name: End the play on the hosts that need no other test
  ansible.builtin.meta: end_host
  when: __setup_check_host.tests | length == 0

- name: Test how Ansible connects
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Find the address and port at which the DR node accepted Ansible's connection
      ansible.builtin.command:
        argv: [sh, -c, echo "$SSH_CONNECTION"]
        stdin: ''
      vars: {ansible_become: false}
      changed_when: false
      failed_when: false
      when: "'route' in __setup_check_host.tests"
      register: __setup_check_session

    - name: Test pipelining, which sudo's requiretty option prevents
      ansible.builtin.command:
        argv: [id, -u]
        stdin: ''
      vars: {ansible_pipelining: true}
      changed_when: false
      failed_when: false
      # failed_when does not apply if the module never returns a result.
      ignore_errors: true  # noqa: ignore-errors
      when: "'pipelining' in __setup_check_host.tests"
      register: __setup_check_pipelining

- name: End the play on all hosts except the store
  ansible.builtin.meta: end_host
  when: "'store' not in __setup_check_host.tests"

- name: Find the destination of a restored cluster's backups
  kmsops.fortanix_dsm.delivery_plan:
  register: __setup_check_trial

- name: Deliver a test file as a restored cluster would, then remove it
  kmsops.fortanix_dsm.delivery_trial:
    store: "{{ __setup_check_trial.store }}"
    cluster_id: "{{ __setup_check_trial.cluster_id | default(omit) }}"
    scp: "{{ ('dsm_recovery_backup' | kmsops.fortanix_dsm._setting(__setup_check_trial.sender)).scp | default({}, true) }}"
    sources: "{{ __setup_check_trial.sources }}"
    clients: "{{ __setup_check_trial.clients }}"
    ssh_versions: "{{ __setup_check_trial.ssh_versions }}"
    key_file: "{{ __setup_check_trial.key_file }}"
    known_hosts: "{{ __setup_check_trial.known_hosts }}"
  vars:
    ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting }}"
  failed_when: false
  when: __setup_check_trial.is_possible
  register: __setup_check_delivery

- name: Survey the store's routes, recovery account, buckets and backups
  kmsops.fortanix_dsm.store_survey:
    delivery: "{{ __setup_check_delivery }}"
