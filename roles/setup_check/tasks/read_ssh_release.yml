# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the OpenSSH version, which determines the scp protocol
  kmsops.fortanix_dsm.lenient_command:
    argv: [sh, -c, ssh -V 2>&1]
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __dsm_ssh_release  # noqa: var-naming[no-role-prefix]
