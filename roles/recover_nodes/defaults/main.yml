# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recover_nodes_nodes: []
recover_nodes_store: ''
recover_nodes_pod_timeout: 300
recover_nodes_interval: 10
