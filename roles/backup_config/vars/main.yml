# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_config_backup: "{{ 'dsm_backup' | kmsops.fortanix_dsm._setting }}"
__backup_config_audit_backup: "{{ 'dsm_audit_backup' | kmsops.fortanix_dsm._setting }}"
__backup_config_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"

# Audit log backups may share the directory if the store can distinguish them from database backups.
__backup_config_codes: >-
  {{ [__backup_config_accept] | select | flatten(levels=1)
     + 'dsm_backup_exclude' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._list_codes_to_accept('deliveries' | kmsops.fortanix_dsm._site) }}
__backup_config_nodes: "{{ 'nodes' | kmsops.fortanix_dsm._site if inventory_hostname in 'nodes' | kmsops.fortanix_dsm._site else __backup_config_hosts }}"
__backup_config_hosts: "{{ ansible_play_batch | kmsops.fortanix_dsm._list_calling_hosts }}"
__backup_config_is_first: "{{ not 'backup_config' | kmsops.fortanix_dsm._is_called_directly or inventory_hostname == __backup_config_hosts | first }}"
__backup_config_applies: "{{ 'backup_config_apply' | kmsops.fortanix_dsm._option(__backup_config_is_first) }}"
# A failover must not wait for the test. It takes a backup with the new settings instead.
__backup_config_tests_login: "{{ 'backup_config' | kmsops.fortanix_dsm._is_called_directly }}"
