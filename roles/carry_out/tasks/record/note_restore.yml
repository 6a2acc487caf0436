# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The node keeps this, so that a recovery goes on without the store.
- name: Note on the node whether a person chose its backup, and whether it was proved
  kmsops.fortanix_dsm.node_notes:
    notes:
      restore-note.json: "{{ __carry_out_step.note }}"
