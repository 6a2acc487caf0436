# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The playbooks check the inventory once, before their first role.
__dsm_inventory_is_checked: true

# The hosts that several tasks refer to. plugins/plugin_utils/_inventory/target_hosts.py selects them.
__dsm_nodes: "{{ 'nodes' | kmsops.fortanix_dsm._site }}"
__dsm_dr_nodes: "{{ 'dr_nodes' | kmsops.fortanix_dsm._site }}"
__dsm_store: "{{ 'store' | kmsops.fortanix_dsm._site }}"
__dsm_home: "{{ 'failback_nodes' | kmsops.fortanix_dsm._site }}"
__dsm_dead: "{{ 'dead_nodes' | kmsops.fortanix_dsm._site }}"
__dsm_destination: "{{ 'move_destination' | kmsops.fortanix_dsm._site }}"
