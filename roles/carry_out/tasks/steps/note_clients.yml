# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a NoteClientsTasks.
- name: Record on the host that clients have been redirected
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.notes }}"
  delegate_to: "{{ __carry_out_step.host }}"
  vars: {__dsm_reads_back: true}
