# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_config_first.
- name: Fail if the files cannot be changed
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_config_problems }}"
  no_log: false
  when: __dsm_config_problems | length > 0
  run_once: true
  vars:
    __dsm_config_problems: >-
      {{ ansible_play_hosts_all | map('extract', hostvars, 'backup_config_look')
         | kmsops.fortanix_dsm._check_config_files(ansible_play_hosts_all, 'dsm_config_path' | kmsops.fortanix_dsm._setting) }}

- name: Select the node whose file is applied
  ansible.builtin.set_fact:
    __dsm_config_first: >-
      {{ ansible_play_hosts_all | map('extract', hostvars, 'backup_config_look')
         | kmsops.fortanix_dsm._choose_config_host(ansible_play_hosts_all) }}
