# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recover_nodes_nodes: "{{ 'production' | kmsops.fortanix_dsm._site }}"
recover_nodes_store: "{{ 'store' | kmsops.fortanix_dsm._site }}"
recover_nodes_pod_timeout: 300
recover_nodes_interval: 10
