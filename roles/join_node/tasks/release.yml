# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A node without a cluster has no API to report its DSM version.
- name: Read the node's DSM version
  kmsops.fortanix_dsm.lenient_command:
    argv: "{{ __join_node_version_argv }}"
    stdin: ''
  delegate_to: "{{ join_node_host }}"
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  check_mode: false
  no_log: true
  when: __join_node_version_argv | length > 0
  register: __join_node_release
