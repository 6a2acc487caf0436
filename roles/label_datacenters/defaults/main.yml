# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
label_datacenters_nodes: []
label_datacenters_labels: {}
label_datacenters_timeout: 3600
