# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recovery_kit_production: []
recovery_kit_dr_nodes: []
recovery_kit_spare_nodes: []
recovery_kit_sources: []
recovery_kit_stores: ["{{ recovery_kit_store }}"]
recovery_kit_store: "{{ inventory_hostname }}"
recovery_kit_keep: 3
