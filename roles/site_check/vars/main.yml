# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A playbook passes its needs in variables such as dsm_if_outdated.
__site_check_role: "{{ site_check_role | kmsops.fortanix_dsm._read_role_site if site_check_role else {} }}"
__site_check_if_outdated: "{{ __site_check_role.if_outdated if site_check_role else dsm_if_outdated }}"
__site_check_store: "{{ __site_check_role.store if site_check_role else 'store' | kmsops.fortanix_dsm._site }}"
__site_check_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting(anywhere=true) }}"
__site_check_node_groups:
  - "{{ 'dsm_nodes_group' | kmsops.fortanix_dsm._setting }}"
  - "{{ 'dsm_dr_nodes_group' | kmsops.fortanix_dsm._setting }}"
  - "{{ 'dsm_spare_nodes_group' | kmsops.fortanix_dsm._setting }}"
  - "{{ 'dsm_home_nodes_group' | kmsops.fortanix_dsm._setting }}"
__site_check_compared: >-
  {{ __dsm_event_log | kmsops.fortanix_dsm._find_current_production(
       __site_check_role.groups if site_check_role else groups, hostvars, __site_check_node_groups, __site_check_if_outdated,
       __dsm_health | default({}), __dsm_identities | default({})) }}
