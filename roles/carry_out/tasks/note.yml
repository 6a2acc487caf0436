# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The node keeps this, so that a recovery goes on without the store.
- name: Note on the node whether a person chose its backup, and whether it was proved
  ansible.builtin.copy:
    dest: /var/lib/kmsops/restore-note.json
    content: "{{ __carry_out_step.note | to_json }}"
    owner: root
    group: root
    mode: '0600'
