# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove the backup request and the isolation marker
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.notes }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_reads_back: true}
