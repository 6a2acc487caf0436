# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Written before the first step, so that a run without dsm_backup_id does not go on with the newest backup.
- name: Create the directory for notes on the host
  ansible.builtin.file:
    path: /var/lib/kmsops
    state: directory
    mode: '0700'

- name: Note on the host which backup was requested
  ansible.builtin.copy:
    dest: /var/lib/kmsops/requested
    content: "{{ carry_out_plan.host.requested }}"
    owner: root
    group: root
    mode: '0600'
