# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recover_nodes_nodes: []
recover_nodes_store: ''
recover_nodes_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
recover_nodes_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
recover_nodes_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
recover_nodes_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
recover_nodes_timeout: "{{ 'dsm_rejoin_timeout' | kmsops.fortanix_dsm._setting }}"
recover_nodes_pod_timeout: 300
recover_nodes_interval: 10
