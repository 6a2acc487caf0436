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
