# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
recovery_kit_production: "{{ 'production' | kmsops.fortanix_dsm._site }}"
recovery_kit_dr_nodes: "{{ 'dr_nodes' | kmsops.fortanix_dsm._site }}"
recovery_kit_spare_nodes: "{{ 'spare_nodes' | kmsops.fortanix_dsm._site }}"
recovery_kit_sources: "{{ 'delivery_hosts' | kmsops.fortanix_dsm._site }}"
recovery_kit_stores: "{{ ('stores' | kmsops.fortanix_dsm._site + [recovery_kit_store] + 'second_stores' | kmsops.fortanix_dsm._site) | unique }}"
recovery_kit_store: "{{ inventory_hostname }}"
recovery_kit_keep: 3
