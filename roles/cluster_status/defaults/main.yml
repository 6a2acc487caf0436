# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
cluster_status_nodes: []
cluster_status_store: ''
cluster_status_urgent: ''
cluster_status_timeout: 3
