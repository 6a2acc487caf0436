# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Gather the state of all hosts
  ansible.builtin.import_playbook: observe.yml
