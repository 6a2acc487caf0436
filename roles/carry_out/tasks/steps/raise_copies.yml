# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a ReplicationTasks.
- name: Raise the replica count
  ansible.builtin.import_tasks: lower_copies.yml
