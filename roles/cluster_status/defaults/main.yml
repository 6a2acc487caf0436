# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
cluster_status_nodes: "{{ 'production' | kmsops.fortanix_dsm._site }}"
cluster_status_store: "{{ 'store' | kmsops.fortanix_dsm._site }}"
cluster_status_urgent: ''
cluster_status_timeout: 3
