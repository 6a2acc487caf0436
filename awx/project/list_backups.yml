# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: List backups
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.list_backups
