# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# There is no backup on the host yet, so the module only reports problems with the secrets.
- name: Check production's Kubernetes secrets
  kmsops.fortanix_dsm.restore:
    candidates: []
    steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
    confirm: "{{ carry_out_plan.restores.node }}"
    host_role: dr
    isolation: {production_endpoints: []}
    secrets_path: "{{ 'dsm_secrets_path' | kmsops.fortanix_dsm._setting }}"
    secrets_content: "{{ __carry_out_secrets | string }}"
    accept: "{{ carry_out_accept }}"
    expected_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
  check_mode: true
  changed_when: false
  failed_when: false
  vars: {__dsm_node_options: true}
