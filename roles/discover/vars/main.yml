# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__discover_files_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
__discover_output: "{{ 'dsm_discover_output' | kmsops.fortanix_dsm._setting }}"
__discover_hosts: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_calling_hosts }}"
# The inventory that is generated from the hosts' answers. It is not a task's result, because users may have added passwords.
# On the controller, relative paths start in the working directory of the command, while modules would look beside the
# playbook. On another host, they start in the home directory.
__discover_found: >-
  {{ hostvars | kmsops.fortanix_dsm._plan_inventory_files(
       __discover_hosts, discover_groups, __discover_appliance.config_path | default('dsm_config_path' | kmsops.fortanix_dsm._setting, true),
       others=__discover_others.results | default([]), appliance=__discover_appliance.block, gaps=__discover_appliance.gaps,
       checked=__discover_appliance.for_discovery,
       directory='dsm_discover_directory' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._resolve_output_path(__discover_files_host),
       output=__discover_output | kmsops.fortanix_dsm._resolve_output_path(__discover_files_host),
       present=__discover_texts.results | default([]), production=[discover_production_hosts] | select | flatten(levels=1),
       outdated=discover_inventory_outdated, host=__discover_files_host, wanted=discover_new_groups) }}
