# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Move production back to the home site
  ansible.builtin.import_playbook: move_production.yml
  vars: {__dsm_playbook: fail_back}
