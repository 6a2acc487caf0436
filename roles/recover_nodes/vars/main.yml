# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__recover_nodes_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}

__recover_nodes_endpoints: >-
  {{ [recover_nodes_nodes] | select | flatten(levels=1)
     | kmsops.fortanix_dsm._list_api_endpoints(hostvars, host='dsm_service_name' | kmsops.fortanix_dsm._setting) }}
__recover_nodes_working: >-
  {{ cluster_status_found.nodes | selectattr('works', 'equalto', 'full') | map(attribute='name') | list }}
__recover_nodes_count: "{{ recover_nodes_missing | length }} of {{ cluster_status_found.nodes | length }} nodes have not rejoined"
__recover_nodes_reasons: "{{ recover_nodes_missing | map(attribute='name') | zip(recover_nodes_missing | map(attribute='why')) | map('join', ': ') | list }}"
__recover_nodes_unready: >-
  {{ recover_nodes_missing | map(attribute='name') | zip(recover_nodes_missing | map(attribute='why'))
     | selectattr(0, 'in', __recover_nodes_working) | map('join', ': ') | list }}
__recover_nodes_check_pods:
  text: on a member, find out why these pods are not ready, then rerun
  shell: [kubectl get pods --all-namespaces -o wide]
# These replace the fields of the last status.
__recover_nodes_complete:
  result: "OPERATIONAL. All {{ cluster_status_found.nodes | length }} nodes have rejoined. Their pods and databases are healthy."
__recover_nodes_missing:
  result: "{{ ['FAILED. ' ~ __recover_nodes_count ~ ' (NODES_MISSING).'] + __dsm_status.fields.result }}"
  # The status explains the other missing nodes.
  error: "{{ __recover_nodes_unready + __dsm_status.fields.error | default([]) }}"
  next: "{{ __dsm_status.fields.next if cluster_status_found.state != 'full' else [__recover_nodes_check_pods] }}"
  severity: bad
