# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# There is no backup on the host yet, so the module only reports problems with the secrets.
- name: Check production's Kubernetes secrets
  kmsops.fortanix_dsm.restore:
    candidates: []
    steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
    confirm: "{{ carry_out_plan.probes.secrets.node }}"
    host_role: dr
    isolation: {production_endpoints: []}
    secrets_path: "{{ carry_out_plan.probes.secrets.secrets_path }}"
    secrets_content: "{{ 'dsm_secrets_content' | kmsops.fortanix_dsm._setting | string }}"
    accept: "{{ __carry_out_settings.accept }}"
    expected_serial: "{{ carry_out_plan.probes.secrets.serial }}"
  check_mode: true
  changed_when: false
  failed_when: false
