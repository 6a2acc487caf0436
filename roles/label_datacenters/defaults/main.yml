# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
label_datacenters_nodes: []
label_datacenters_labels: {}
label_datacenters_steps: "{{ 'dsm_relabel_steps' | kmsops.fortanix_dsm._setting }}"
label_datacenters_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
label_datacenters_node_api_ca: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting }}"
label_datacenters_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
label_datacenters_timeout: 3600
label_datacenters_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
