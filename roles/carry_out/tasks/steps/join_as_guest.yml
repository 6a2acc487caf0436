# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Recorded before the join, because production lists a node that is being prepared like any other member.
- name: Record the start of the preparation
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: {kind: set_aside, data: {preparation: begins}}

- name: Join the node to production
  ansible.builtin.include_tasks: steps/join.yml
