# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__recovery_kit_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
__recovery_kit_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | string }}"
__recovery_kit_directory: "{{ 'dsm_recovery_kit_directory' | kmsops.fortanix_dsm._setting }}"
__recovery_kit_password_file: >-
  {{ 'dsm_recovery_kit_password_file' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
__recovery_kit_wheelhouse: >-
  {{ 'dsm_recovery_kit_wheelhouse' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}

__recovery_kit_used_as:
  production: "{{ recovery_kit_production }}"
  dr_node: "{{ recovery_kit_dr_nodes }}"
  spare_node: "{{ recovery_kit_spare_nodes }}"
  delivery_host: "{{ recovery_kit_sources }}"
  store: "{{ recovery_kit_stores }}"
__recovery_kit_directories: >-
  {{ [__recovery_kit_store_path ~ '/' ~ __recovery_kit_log.cluster_id ~ '/recovery-kits', __recovery_kit_directory] | select | list }}
__recovery_kit_site: >-
  {{ hostvars | kmsops.fortanix_dsm._encode_site_data(
       __recovery_kit_used_as, ansible_inventory_sources | default([], true), 'dsm_service_name' | kmsops.fortanix_dsm._setting) }}
__recovery_kit_programs: "{{ (__recovery_kit_site | b64decode | from_json).programs }}"
__recovery_kit_wish:
  check: "{{ __dsm_call.is_preview }}"
  places: >-
    {{ [recovery_kit_store, 'dsm_control_host' | kmsops.fortanix_dsm._setting] | zip(__recovery_kit_directories) | map('join', ':') | list }}
  directory: "{{ __recovery_kit_workspace.path | default('') }}"
  site: "{{ __recovery_kit_site }}"
  vault_passwords: "{{ hostvars | kmsops.fortanix_dsm._read_vault_passwords }}"
  missing_programs: >-
    {{ __recovery_kit_looked.results | default([]) | selectattr('rc', 'defined') | selectattr('rc', 'in', [1, 126, 127])
       | map(attribute='__recovery_kit_program') | list }}
  sources: "{{ ansible_inventory_sources | default([], true) }}"
  # The file that discover writes. An AWX job receives its location in a variable.
  known_hosts: >-
    {{ [__dsm_known_hosts | realpath] if __dsm_known_hosts is defined
       else ansible_inventory_sources | default([], true) | product(['group_vars/known_hosts']) | map('path_join') | list }}
  collection: "{{ role_path }}/../.."
  playbooks: "{{ playbook_dir }}"
  requirements:
    - "{{ role_path }}/files/pip.txt"
    - "{{ role_path }}/../backup_store/files/timers.txt"
    - "{{ role_path }}/../backup_store/files/requirements.txt"
  bucket_requirements: "{{ role_path }}/../backup_store/files/buckets.txt"
  # A kit includes only the packages from these lists that its built-in task files import.
  package_requirements:
    - "{{ role_path }}/files/dnspython.txt"
    - "{{ role_path }}/../backup_store/files/buckets.txt"
  password_file: "{{ __recovery_kit_password_file }}"
  holders: "{{ ['dsm_recovery_kit_holders' | kmsops.fortanix_dsm._setting] | select | flatten(levels=1) }}"
  pythons: "{{ ['dsm_recovery_kit_pythons' | kmsops.fortanix_dsm._setting] | select | flatten(levels=1) }}"
  machines: "{{ ['dsm_recovery_kit_machines' | kmsops.fortanix_dsm._setting] | select | flatten(levels=1) }}"
  wheelhouse: "{{ __recovery_kit_wheelhouse }}"
# The checksum is deleted before its archive, so that an interrupted run leaves no checksum without an archive.
# The new kit is always kept, even if older kits have later timestamps.
__recovery_kit_obsolete: >-
  {{ (__recovery_kit_there.files | sort(attribute='mtime', reverse=true) | map(attribute='path') | list)['recovery_kit_keep' | kmsops.fortanix_dsm._option:]
     | reject('search', __recovery_kit_built.name | regex_escape) | product(['.sha256', '']) | map('join') | list }}
__recovery_kit_key_command:
  - sh
  - -c
  - cat "${1%/*}"/ssh_host_*_key.pub 2>/dev/null
  - sh
  - /etc/ssh/ssh_host_ed25519_key.pub
