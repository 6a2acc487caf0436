# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Mark the host as isolated
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.notes }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_reads_back: true}
