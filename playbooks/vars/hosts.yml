# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The groups of the inventory, which may have other names, and the hosts that playbooks need from them.
__dsm_nodes_group: "{{ dsm_nodes_group | default('dsm_nodes', true) }}"
__dsm_dr_nodes_group: "{{ dsm_dr_nodes_group | default('dsm_dr_nodes', true) }}"
__dsm_spare_nodes_group: "{{ dsm_spare_nodes_group | default('dsm_spare_nodes', true) }}"
__dsm_home_nodes_group: "{{ dsm_home_nodes_group | default('dsm_home_nodes', true) }}"
__dsm_backup_sources_group: "{{ dsm_backup_sources_group | default('dsm_backup_sources', true) }}"
__dsm_store_group: "{{ dsm_store_group | default('dsm_store', true) }}"
__dsm_second_store_group: "{{ dsm_second_store_group | default('dsm_second_store', true) }}"
__dsm_node_groups: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group, __dsm_spare_nodes_group, __dsm_home_nodes_group] }}"

__dsm_nodes: "{{ groups[__dsm_nodes_group] | default([]) }}"
__dsm_dr_nodes: "{{ groups[__dsm_dr_nodes_group] | default([]) }}"
__dsm_spare_nodes: "{{ groups[__dsm_spare_nodes_group] | default([]) }}"
__dsm_standby: "{{ (__dsm_dr_nodes + __dsm_spare_nodes) | unique }}"
__dsm_store: "{{ groups[__dsm_store_group] | default([]) | first | default('') }}"
__dsm_deliveries: "{{ groups[__dsm_backup_sources_group] | default([]) | kmsops.fortanix_dsm.dsm_sources(hostvars) }}"
# The DR node that the run is for. A play may confirm it with __dsm_confirmed, and default to all with __dsm_first: false.
__dsm_dr_host: >-
  {{ hostvars | default({}) | kmsops.fortanix_dsm.dsm_target(
       groups, __dsm_dr_nodes_group, dsm_dr_host | default('', true),
       __dsm_confirmed | default(dsm_confirm | default('', true), true), __dsm_first | default(true)) }}
# Where production moves to
__dsm_home: "{{ groups[__dsm_home_nodes_group] | default(__dsm_nodes, true) }}"
__dsm_dead: "{{ dsm_also_dead | default([], true) | kmsops.fortanix_dsm.dsm_items(' ,\n') }}"
__dsm_destination: >-
  {{ groups | kmsops.fortanix_dsm.dsm_destination(
       __dsm_homeward | default(false) | ternary(__dsm_home, dsm_move_to | default('', true)), __dsm_dead) }}
