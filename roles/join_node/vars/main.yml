# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# If the caller has not specified a member or its address, find_member.yml queries the cluster.
__join_node_member: "{{ join_node_member or peer_query_member }}"
__join_node_peer: "{{ join_node_peer or peer_query_address }}"
__join_node_version: "{{ join_node_version or ('' if join_node_member else peer_query_cluster.version | default('', true)) }}"
__join_node_cluster_has_labels: "{{ not join_node_member and peer_query_cluster.nodes | selectattr('datacenter') | list | length > 0 }}"
__join_node_datacenter: >-
  {{ join_node_datacenter or ('dsm_datacenter' | kmsops.fortanix_dsm._setting(join_node_host) | string if __join_node_cluster_has_labels | bool else '') }}
__join_node_name: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting(join_node_host) | default(join_node_host, true) | string }}"
__join_node_address: >-
  {{ 'dsm_address' | kmsops.fortanix_dsm._setting(join_node_host)
     | default(hostvars[join_node_host].ansible_host | default(join_node_host)
               | kmsops.fortanix_dsm._resolve_host_address(false), true) }}
__join_node_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting(join_node_host) | string }}"

# While the join is running, the token is still needed. The next run attaches to the join and deletes the token.
__join_node_pending:
  - joining
  - awaiting_approval
__join_node_version_argv: "{{ ['dsm_version_argv' | kmsops.fortanix_dsm._setting(join_node_host)] | select | flatten(levels=1) }}"
__join_node_down: "{{ [join_node_down] | select | flatten(levels=1) }}"
# Seconds until the next check of the join. The interval grows, because every check adds a level of included files.
__join_node_turn: "{{ [5, __join_node_waited | int // 4] | max }}"
