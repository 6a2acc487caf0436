# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The inventory groups, whose names are configurable, and the hosts that playbooks select from them.
# A play's `hosts` keyword cannot see inventory variables. `anywhere` finds the values that private/select_hosts.yml has read.
# The playbooks check the inventory once, before their first role.
__dsm_inventory_is_checked: true

__dsm_nodes_group: "{{ 'dsm_nodes_group' | kmsops.fortanix_dsm._setting }}"
__dsm_dr_nodes_group: "{{ 'dsm_dr_nodes_group' | kmsops.fortanix_dsm._setting }}"
__dsm_spare_nodes_group: "{{ 'dsm_spare_nodes_group' | kmsops.fortanix_dsm._setting }}"
__dsm_backup_sources_group: "{{ 'dsm_backup_sources_group' | kmsops.fortanix_dsm._setting }}"
__dsm_store_group: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
__dsm_second_store_group: "{{ 'dsm_second_store_group' | kmsops.fortanix_dsm._setting }}"
__dsm_watch_group: "{{ 'dsm_watch_group' | kmsops.fortanix_dsm._setting }}"

__dsm_nodes: "{{ 'nodes' | kmsops.fortanix_dsm._site }}"
__dsm_dr_nodes: "{{ 'dr_nodes' | kmsops.fortanix_dsm._site }}"
__dsm_spare_nodes: "{{ 'spare_nodes' | kmsops.fortanix_dsm._site }}"
__dsm_standby: "{{ 'standby' | kmsops.fortanix_dsm._site }}"
__dsm_store: "{{ 'store' | kmsops.fortanix_dsm._site }}"
__dsm_deliveries: "{{ 'deliveries' | kmsops.fortanix_dsm._site }}"
__dsm_named_dr_host: "{{ 'dsm_dr_host' | kmsops.fortanix_dsm._setting(anywhere=true) }}"
__dsm_rehearsal_hosts: "{{ 'dsm_rehearsal_host' | kmsops.fortanix_dsm._setting(anywhere=true) | kmsops.fortanix_dsm._parse_rehearsal_hosts }}"
__dsm_rehearsal_host: "{{ __dsm_rehearsal_hosts | first | default('') }}"
# The DR node that this run targets. A play can prefer a node with __dsm_preferred, or default to all nodes with __dsm_first:
# false.
__dsm_dr_host: "{{ 'dr_node' | kmsops.fortanix_dsm._choose_target(__dsm_preferred | default(''), __dsm_first | default(true)) }}"
# Once the inventory lists the new production cluster, it may contain no DR node. A failover then finishes on a member.
__dsm_failover_host: "{{ 'failover_member' | kmsops.fortanix_dsm._choose_target or __dsm_dr_host }}"
__dsm_new_node: "{{ 'new_node' | kmsops.fortanix_dsm._choose_target }}"
__dsm_home: "{{ 'home_nodes' | kmsops.fortanix_dsm._choose_target }}"
__dsm_dead: "{{ 'dead_nodes' | kmsops.fortanix_dsm._choose_target }}"
__dsm_destination: "{{ 'destination' | kmsops.fortanix_dsm._choose_target(__dsm_homeward | default(false)) }}"
