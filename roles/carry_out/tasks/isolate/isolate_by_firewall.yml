# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Isolates the host in __carry_out_firewall with its own firewall, or updates the hosts that the firewall allows.
- name: Find the source address of each host that checks the API
  kmsops.fortanix_dsm.node_firewall:
    state: source
    address: "{{ __carry_out_firewall.address }}"
  delegate_to: "{{ __carry_out_place }}"
  loop: "{{ ['localhost', __carry_out_api_host] | unique }}"
  loop_control:
    loop_var: __carry_out_place
  become: "{{ __carry_out_place | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  register: __carry_out_checkers

- name: Load the isolation rules into the host's firewall
  kmsops.fortanix_dsm.node_firewall: &rules
    state: present
    address: "{{ __carry_out_firewall.address }}"
    peers: "{{ __carry_out_firewall.peers }}"
    checkers: "{{ __carry_out_sources_of_checks + __carry_out_gateways | default([]) }}"
    allowed: "{{ 'dsm_isolation_allow' | kmsops.fortanix_dsm._setting(__carry_out_firewall.host) | kmsops.fortanix_dsm._parse_item_list }}"
    kept_from: "{{ __carry_out_kept_from | default([]) }}"
    provisional: "{{ __carry_out_firewall.is_empty }}"
  delegate_to: "{{ __carry_out_firewall.host }}"
  register: __carry_out_loaded
  vars: {__dsm_node_options: true}

# SSH is not arriving from the controller's address. A jump host only needs SSH access, but a NAT gateway also needs the API.
- name: Check whether a gateway translates the controller's address
  kmsops.fortanix_dsm.node_firewall:
    state: source
    address: "{{ __carry_out_firewall.address }}"
    ports: "{{ __carry_out_loaded.ports }}"
  delegate_to: localhost
  become: false
  vars: {ansible_become: null}
  when: __carry_out_loaded.other_client | length > 0 and __carry_out_api_host == 'localhost'
  register: __carry_out_controller_route

- name: Allow the gateway to reach the API
  kmsops.fortanix_dsm.node_firewall: *rules
  vars:
    __dsm_node_options: true
    __carry_out_gateways: ["{{ __carry_out_loaded.other_client }}"]
  delegate_to: "{{ __carry_out_firewall.host }}"
  when: __carry_out_controller_route.is_translated | default(false)

- name: Warn about problems with dsm_isolation_allow
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_loaded.note }}"
  no_log: false
  when: __carry_out_loaded.note | length > 0

# A login may need more than the SSH port, for example a directory service. Without this confirmation, the host removes the rules.
- name: Log in again and confirm the rules
  kmsops.fortanix_dsm.node_firewall:
    state: confirmed
    notes: "{{ __carry_out_notes_of_firewall | default({}) }}"
  delegate_to: "{{ __carry_out_firewall.host }}"
  vars:
    __dsm_new_login: true
    __dsm_reads_back: "{{ __carry_out_notes_of_firewall is defined }}"
  when: __carry_out_firewall.is_empty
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
        ways: ["add the servers that a login needs, such as LDAP or Kerberos, to dsm_isolation_allow", "{{ __carry_out_then_rerun }}"]
    is_refusal: false
  no_log: false
  when: __carry_out_confirmed is unreachable
