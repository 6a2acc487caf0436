# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
label_datacenters_nodes: "{{ 'nodes' | kmsops.fortanix_dsm._site }}"
label_datacenters_labels: "{{ label_datacenters_nodes | kmsops.fortanix_dsm._read_datacenter_labels(hostvars) }}"
label_datacenters_timeout: 3600
