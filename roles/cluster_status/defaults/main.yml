# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
cluster_status_nodes: []
cluster_status_store: ''
cluster_status_urgent: ''
cluster_status_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
cluster_status_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
cluster_status_api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
cluster_status_node_api_ca: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting }}"
cluster_status_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
cluster_status_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
cluster_status_nodetool_argv: "{{ 'dsm_nodetool_argv' | kmsops.fortanix_dsm._setting }}"
cluster_status_timeout: 3
