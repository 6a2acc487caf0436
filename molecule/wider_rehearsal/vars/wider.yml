# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
dsm_isolation: firewall
dsm_isolate_argv: []
dsm_unisolate_argv: []
dsm_rehearsal_host: [dr1, spare1, spare2]
dsm_rehearsal_expand: true
dsm_rehearsal_checks:
  - name: known ciphertexts
    argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", load, --prove, dr1]
  - name: address of the command
    argv: [test, '{address}', '=', 10.66.9.11]
  - name: API port
    tasks: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/wider_rehearsal/tasks/connect.yml"
