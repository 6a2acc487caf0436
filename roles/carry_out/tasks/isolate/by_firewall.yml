# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Isolates a host with its own firewall, or updates the hosts that the firewall allows. __carry_out_firewall is a FirewallTasks.
- name: Find the source address of each host that checks the API
  kmsops.fortanix_dsm.node_firewall:
    state: source
    address: "{{ __carry_out_firewall.address }}"
  delegate_to: "{{ __dsm_prober }}"
  loop: "{{ __carry_out_firewall.checkers }}"
  loop_control:
    loop_var: __dsm_prober
  become: "{{ __dsm_prober | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  register: __carry_out_checkers

- name: Load the isolation rules into the host's firewall
  kmsops.fortanix_dsm.node_firewall:
    state: present
    address: "{{ __carry_out_firewall.address }}"
    peers: "{{ __carry_out_firewall.peers }}"
    checkers: "{{ __carry_out_checkers.results | map(attribute='source', default='') | select | list }}"
    allowed: "{{ __carry_out_firewall.allowed }}"
    kept_from: "{{ __carry_out_firewall.kept_from }}"
    provisional: "{{ __carry_out_firewall.is_provisional }}"
  delegate_to: "{{ __carry_out_firewall.host }}"
  register: __carry_out_loaded

- name: Allow a gateway that translates the controller's address
  ansible.builtin.include_tasks: isolate/allow_gateway.yml
  when: __carry_out_loaded.other_client | length > 0 and __carry_out_settings.api_host == 'localhost'

- name: Warn about problems with dsm_isolation_allow
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_loaded.note }}"
  no_log: false
  when: __carry_out_loaded.note | length > 0

# A login may need more than the SSH port, for example a directory service. Without this confirmation, the host removes the rules.
- name: Log in again and confirm the rules
  kmsops.fortanix_dsm.node_firewall:
    state: confirmed
    notes: "{{ __carry_out_firewall.notes }}"
  delegate_to: "{{ __carry_out_firewall.host }}"
  vars:
    __dsm_new_login: true
    __dsm_reads_back: "{{ __carry_out_firewall.reads_back }}"
  when: __carry_out_firewall.is_provisional
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_confirmed

- name: Fail if the rules prevent a login
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: HOST_UNREACHABLE
        subject: "{{ __carry_out_firewall.host }}"
        message: >-
          cannot log in to {{ __carry_out_firewall.host }} while its firewall isolates it. The host will remove the rules within
          {{ __carry_out_loaded.seconds_to_confirm | kmsops.fortanix_dsm._format_duration_setting }}
        ways:
          - add the servers that a login needs, such as LDAP or Kerberos, to dsm_isolation_allow
          - {text: then rerun the playbook, command: {playbook: THIS_RUN}}
    is_refusal: false
  no_log: false
  when: __carry_out_confirmed is unreachable
