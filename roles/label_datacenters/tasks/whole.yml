# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until the database ring and the global quorum are healthy
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: "{{ __label_datacenters_condition }}"
    api_address: "{{ peer_query_address }}"
    timeout: "{{ label_datacenters_timeout }}"
  delegate_to: "{{ peer_query_member }}"
  loop: [ring_normal, health_all]
  loop_control:
    loop_var: __label_datacenters_condition
