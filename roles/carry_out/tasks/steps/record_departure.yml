# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CatchUpTasks.
- name: Record the end of the preparation
  ansible.builtin.import_tasks: catch_up.yml
