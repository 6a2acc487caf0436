# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
readiness_members: []
readiness_dr_nodes: []
readiness_spare_nodes: []
readiness_former_nodes: []
readiness_store: "{{ inventory_hostname }}"
readiness_second_store: ''
