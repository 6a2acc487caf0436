# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: compare

- name: Fail because the restored backup is too old
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __carry_out_step.too_old }}"
    is_refusal: false
  no_log: false
