# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__discover_files_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
__discover_output: "{{ 'dsm_discover_output' | kmsops.fortanix_dsm._setting }}"

# A string is accepted in place of a list.
__discover_production_hosts: "{{ [discover_production_hosts] | select | flatten(levels=1) }}"
__discover_here: "{{ (inventory_hostname in __discover_production_hosts) | ternary('production', 'dr') }}"
__discover_given:
  dsm_restore_steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
  dsm_apply_config_argv: "{{ 'dsm_apply_config_argv' | kmsops.fortanix_dsm._setting }}"
  dsm_backup_now_argv: "{{ 'dsm_backup_now_argv' | kmsops.fortanix_dsm._setting }}"
  dsm_isolation: "{{ 'dsm_isolation' | kmsops.fortanix_dsm._setting }}"
  dsm_isolate_argv: "{{ 'dsm_isolate_argv' | kmsops.fortanix_dsm._setting }}"
  dsm_unisolate_argv: "{{ 'dsm_unisolate_argv' | kmsops.fortanix_dsm._setting }}"
  dsm_open_service_steps: "{{ 'dsm_open_service_steps' | kmsops.fortanix_dsm._setting }}"
# The programs that the configured commands start on this host and on the controller, and the problems with them.
__discover_commands: >-
  {{ __discover_given | kmsops.fortanix_dsm._inspect_site_commands(
       __discover_here, host=inventory_hostname, articles=discover_articles,
       looked=__discover_local.results | default([]) + __discover_controller.results | default([])) }}
__discover_config_path: "{{ __discover_appliance.config_path | default('dsm_config_path' | kmsops.fortanix_dsm._setting, true) }}"
__discover_port: "{{ __discover_appliance.settings | kmsops.fortanix_dsm._read_api_port | string }}"
# Servers often do not send their CA. If the system does not trust it, look for its certificate on the node.
__discover_tls_script: |
  for seconds in 10 30; do
    said=$(timeout $seconds openssl s_client -showcerts -port "$2" -host "$1" </dev/null 2>/dev/null)
    [ $? = 124 ] && [ -z "$(printf '%s\n' "$said" | grep 'Verify return code')" ] || break
    [ $seconds = 10 ] || exit 124
  done
  printf '%s\n' "$said"
  case $said in *'Verify return code: 0 '*) exit ;; *'BEGIN CERTIFICATE'*) ;; *) exit ;; esac
  find /etc /usr/local/share/ca-certificates -xdev -type f -size -64k \
    '(' -name '*.crt' -o -name '*.pem' -o -name '*.cer' ')' 2>/dev/null |
  while IFS= read -r file; do
    if printf '%s\n' "$said" | openssl verify -CAfile "$file" >/dev/null 2>&1; then openssl x509 -in "$file"; break; fi
  done
# On the controller, relative paths start in the working directory of the command, while modules would look beside the
# playbook. On another host, they start in the home directory.
__discover_directory: "{{ 'dsm_discover_directory' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._resolve_output_path(__discover_files_host) }}"
__discover_output_path: "{{ __discover_output | kmsops.fortanix_dsm._resolve_output_path(__discover_files_host) }}"
__discover_working_directory: "{{ '.' | kmsops.fortanix_dsm._resolve_output_path('localhost') }}"
__discover_keys_path: "{{ __discover_written.directory }}/group_vars/known_hosts"
# The results of all hosts, and the inventory that is generated from them.
__discover_found: >-
  {{ hostvars | kmsops.fortanix_dsm._plan_inventory_files(
       __discover_hosts, discover_groups, __discover_config_path, others=__discover_others.results | default([]),
       appliance=__discover_appliance.block, gaps=__discover_appliance.gaps,
       directory=__discover_directory, output=__discover_output_path, present=__discover_texts.results | default([]),
       production=__discover_production_hosts, outdated=discover_inventory_outdated, host=__discover_files_host, wanted=discover_new_groups) }}
__discover_hosts: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_calling_hosts }}"
