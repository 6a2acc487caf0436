# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __dsm_options is only set while role carry_out calls this role. It has the options of the role that people use.
witnesses_members: []
witnesses_clusters: []
witnesses_one_is_enough: false
witnesses_kubeconfig: "{{ dsm_kubeconfig | default('/etc/kubernetes/admin.conf', true) }}"
witnesses_timeout: 60
witnesses_connect_timeout: 5
witnesses_node_api_ca: "{{ __dsm_options.dsm_node_api_ca | default(dsm_node_api_ca) | default('', true) }}"
witnesses_service_name: "{{ __dsm_options.dsm_service_name | default(dsm_service_name) | default('', true) }}"
witnesses_store: ''
witnesses_store_path: "{{ hostvars[witnesses_store].dsm_store_path | default(dsm_store_path, true) | default('/srv/dsm-store', true) }}"
witnesses_cluster_id: "{{ hostvars[witnesses_store].dsm_cluster_id | default(dsm_cluster_id, true) | default('', true) | string }}"
