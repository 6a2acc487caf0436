# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The groups of the inventory, which may have other names, and the hosts that playbooks need from them.
# `hosts` of a play sees no variables of the inventory. It finds them here, where private/select_hosts.yml has put them.
__dsm_selected: "{{ (hostvars | default({})).localhost.__dsm_selection | default({}) }}"
__dsm_nodes_group: "{{ dsm_nodes_group | default(__dsm_selected.dsm_nodes_group, true) | default('dsm_nodes', true) }}"
__dsm_dr_nodes_group: "{{ dsm_dr_nodes_group | default(__dsm_selected.dsm_dr_nodes_group, true) | default('dsm_dr_nodes', true) }}"
__dsm_spare_nodes_group: "{{ dsm_spare_nodes_group | default(__dsm_selected.dsm_spare_nodes_group, true) | default('dsm_spare_nodes', true) }}"
__dsm_home_nodes_group: "{{ dsm_home_nodes_group | default(__dsm_selected.dsm_home_nodes_group, true) | default('dsm_home_nodes', true) }}"
__dsm_backup_sources_group: "{{ dsm_backup_sources_group | default(__dsm_selected.dsm_backup_sources_group, true) | default('dsm_backup_sources', true) }}"
__dsm_store_group: "{{ dsm_store_group | default(__dsm_selected.dsm_store_group, true) | default('dsm_store', true) }}"
__dsm_second_store_group: "{{ dsm_second_store_group | default(__dsm_selected.dsm_second_store_group, true) | default('dsm_second_store', true) }}"
__dsm_watch_group: "{{ dsm_watch_group | default(__dsm_selected.dsm_watch_group, true) | default(__dsm_store_group, true) }}"
__dsm_node_groups: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group, __dsm_spare_nodes_group, __dsm_home_nodes_group] }}"

__dsm_nodes: "{{ groups[__dsm_nodes_group] | default([]) }}"
__dsm_dr_nodes: "{{ groups[__dsm_dr_nodes_group] | default([]) }}"
__dsm_spare_nodes: "{{ groups[__dsm_spare_nodes_group] | default([]) }}"
__dsm_standby: "{{ (__dsm_dr_nodes + __dsm_spare_nodes) | unique }}"
__dsm_store: "{{ groups[__dsm_store_group] | default([]) | first | default('') }}"
__dsm_deliveries: "{{ groups[__dsm_backup_sources_group] | default([]) | kmsops.fortanix_dsm.dsm_sources(hostvars) }}"
__dsm_named_dr_host: "{{ dsm_dr_host | default(__dsm_selected.dsm_dr_host, true) | default('', true) }}"
__dsm_rehearsal_host: "{{ dsm_rehearsal_host | default(__dsm_selected.dsm_rehearsal_host, true) | default('', true) }}"
__dsm_confirmed: "{{ dsm_confirm | default(__dsm_selected.dsm_confirm, true) | default('', true) }}"
# The DR node that the run is for. A play may prefer one with __dsm_preferred, and default to all with __dsm_first: false.
__dsm_dr_host: >-
  {{ hostvars | default({}) | kmsops.fortanix_dsm.dsm_target(
       groups, __dsm_dr_nodes_group, __dsm_named_dr_host, __dsm_preferred | default(__dsm_confirmed, true), __dsm_first | default(true)) }}
# The host that replaces a broken node. If only the hardware was exchanged, it has the same name.
__dsm_new_node: >-
  {{ dsm_new_node | default(__dsm_selected.dsm_new_node, true) | default(__dsm_broken_node, true) | default('localhost', true) }}
__dsm_broken_node: "{{ dsm_broken_node | default(__dsm_selected.dsm_broken_node, true) | default('', true) }}"
__dsm_api_host: >-
  {{ dsm_api_host | default(__dsm_selected.dsm_api_host, true)
     | default(dsm_control_host, true) | default(__dsm_selected.dsm_control_host, true) | default('localhost', true) }}
# Where production moves to
__dsm_move_to: "{{ dsm_move_to | default(__dsm_selected.dsm_move_to, true) | default('', true) }}"
__dsm_home: "{{ groups[__dsm_home_nodes_group] | default(__dsm_nodes, true) }}"
__dsm_dead: "{{ dsm_also_dead | default(__dsm_selected.dsm_also_dead, true) | default([], true) | kmsops.fortanix_dsm.dsm_items(' ,\n') }}"
__dsm_destination: >-
  {{ groups | kmsops.fortanix_dsm.dsm_destination(
       __dsm_homeward | default(false) | ternary(__dsm_home, __dsm_move_to), __dsm_dead) }}
