# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the node's OpenSSH version
  kmsops.fortanix_dsm.lenient_command:
    argv: [sh, -c, ssh -V 2>&1]
    stdin: ''
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_ssh_version

- name: Warn that an older scp may have been refused
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_ssh_version | kmsops.fortanix_dsm._list_first_backup_hints(inventory_hostname) }}"
  no_log: false
