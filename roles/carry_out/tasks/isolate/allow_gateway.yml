# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# SSH is not arriving from the controller's address. A jump host only needs SSH access, but a NAT gateway also needs the API.
- name: Check whether a gateway translates the controller's address
  kmsops.fortanix_dsm.node_firewall:
    state: source
    address: "{{ __carry_out_firewall.address }}"
    ports: "{{ __carry_out_loaded.ports }}"
  delegate_to: localhost
  become: false
  vars: {ansible_become: null}
  register: __carry_out_controller_route

- name: Allow the gateway to reach the API
  kmsops.fortanix_dsm.node_firewall:
    state: present
    address: "{{ __carry_out_firewall.address }}"
    peers: "{{ __carry_out_firewall.peers }}"
    checkers: "{{ __carry_out_checkers.results | map(attribute='source', default='') | select | list + [__carry_out_loaded.other_client] }}"
    allowed: "{{ __carry_out_firewall.allowed }}"
    kept_from: "{{ __carry_out_firewall.kept_from }}"
    provisional: "{{ __carry_out_firewall.is_provisional }}"
  delegate_to: "{{ __carry_out_firewall.host }}"
  when: __carry_out_controller_route.is_translated
