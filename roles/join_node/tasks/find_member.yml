# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Query the members
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.peer_query
    rolespec_validate: false
  vars:
    peer_query_members: "{{ [join_node_member] if join_node_member else 'production' | kmsops.fortanix_dsm._site | reject('eq', join_node_host) | list }}"

# A call that names no member changes production without saying so, and therefore needs a confirmation.
- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_confirm_required: "{{ not join_node_member }}"
    __preflight_host_name: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting(join_node_host) | default(join_node_host, true) | string }}"
    preflight_checks:
      - refuse: "{{ peer_query_member | length == 0 }}"
        code: PRODUCTION_SILENT
        message: no healthy member was found to join through
        remedy: run cluster_status, or set join_node_member and join_node_peer
