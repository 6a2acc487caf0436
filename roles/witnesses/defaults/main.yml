# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
witnesses_members: []
witnesses_clusters: []
witnesses_one_is_enough: false
witnesses_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
witnesses_timeout: 60
witnesses_connect_timeout: 5
witnesses_node_api_ca: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting }}"
witnesses_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
witnesses_store: ''
witnesses_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(witnesses_store) }}"
witnesses_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(witnesses_store) | string }}"
