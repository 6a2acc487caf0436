# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The result is a JoinArguments (plugins/plugin_utils/_jobs/steps/join_plan.py).
- name: Determine the arguments of the join
  kmsops.fortanix_dsm.join_plan:
    host: "{{ join_node_host }}"
    node: "{{ __join_node_name | default('') }}"
    member: "{{ join_node_member }}"
    peer: "{{ join_node_peer }}"
    found_member: "{{ peer_query_member | default('') }}"
    found_peer: "{{ peer_query_address | default('') }}"
    found_cluster: "{{ peer_query_cluster | default({}, true) }}"
  no_log: false
  register: __join_node_plan

# A node without a cluster has no API to report its DSM version.
- name: Read the node's DSM version
  kmsops.fortanix_dsm.lenient_command:
    argv: "{{ ['dsm_version_argv' | kmsops.fortanix_dsm._setting(join_node_host)] | flatten(levels=1) }}"
    stdin: ''
  delegate_to: "{{ join_node_host }}"
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  check_mode: false
  no_log: true
  when: "'dsm_version_argv' | kmsops.fortanix_dsm._setting(join_node_host) | length > 0"
  register: __join_node_release
