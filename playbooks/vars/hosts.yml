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
__dsm_home_nodes_group: "{{ 'dsm_home_nodes_group' | kmsops.fortanix_dsm._setting }}"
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
__dsm_confirmed: "{{ 'dsm_confirm' | kmsops.fortanix_dsm._setting(anywhere=true) }}"
# The DR node that this run targets. A play can prefer a node with __dsm_preferred, or default to all nodes with __dsm_first:
# false.
__dsm_dr_host: >-
  {{ hostvars | default({}) | kmsops.fortanix_dsm._choose_target_hosts(
       groups, __dsm_dr_nodes_group, __dsm_named_dr_host, __dsm_preferred | default(__dsm_confirmed, true), __dsm_first | default(true)) }}
# Once the inventory lists the new production cluster, it may contain no DR node. A failover then finishes on the specified
# member.
__dsm_named_member: >-
  {{ hostvars | default({}) | kmsops.fortanix_dsm._choose_target_hosts(groups, __dsm_nodes_group, __dsm_named_dr_host, __dsm_confirmed, false) }}
__dsm_runs_on_member: "{{ not __dsm_dr_nodes and __dsm_named_member in __dsm_nodes }}"
__dsm_failover_host: "{{ __dsm_named_member if __dsm_runs_on_member else __dsm_dr_host }}"
# The host that replaces a broken node. If only the hardware was exchanged, it has the same name.
__dsm_new_node: "{{ 'dsm_new_node' | kmsops.fortanix_dsm._setting(anywhere=true) | default(__dsm_broken_node, true) | default('localhost', true) }}"
__dsm_broken_node: "{{ 'dsm_broken_node' | kmsops.fortanix_dsm._setting(anywhere=true) }}"
# The destination of a move
__dsm_move_to: "{{ 'dsm_move_to' | kmsops.fortanix_dsm._setting(anywhere=true) }}"
__dsm_home: "{{ groups[__dsm_home_nodes_group] | default(__dsm_nodes, true) }}"
__dsm_dead: "{{ 'dsm_also_dead' | kmsops.fortanix_dsm._setting(anywhere=true) | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
__dsm_destination: >-
  {{ groups | kmsops.fortanix_dsm._resolve_move_destination(
       __dsm_homeward | default(false) | ternary(__dsm_home, __dsm_move_to), __dsm_dead) }}
