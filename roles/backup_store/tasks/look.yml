# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the store's directories, Python packages, SSH key and systemd units
  ansible.builtin.command:
    argv: >-
      {{ [backup_store_system_python, '-', __backup_store_python, __backup_store_probe, __backup_store_key_file,
          __backup_store_known_hosts] + __backup_store_directories + ([] if (__dsm_call.is_preview | default(ansible_check_mode)) else ['--try']) }}
    stdin: "{{ lookup('ansible.builtin.file', role_path ~ '/files/look.py') }}"
  changed_when: false
  failed_when: false
  check_mode: false
  register: __backup_store_look
