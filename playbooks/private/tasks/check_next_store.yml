# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the checks of prepare_dr_node on the store
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_store
    tasks_from: check.yml
  vars:
    __dsm_checked_playbook: prepare_dr_node

- name: Record that the checks have finished
  kmsops.fortanix_dsm.next_checks:
    finished: store
