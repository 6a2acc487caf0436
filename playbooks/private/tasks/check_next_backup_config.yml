# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The roles are imported for speed, because including a role takes time for each node.
- name: Read config.yaml and determine the required changes
  ansible.builtin.import_role:
    name: kmsops.fortanix_dsm.backup_config
    tasks_from: look.yml
    rolespec_validate: false

- name: Run the checks of configure_backup on the nodes that have the file
  ansible.builtin.import_role:
    name: kmsops.fortanix_dsm.backup_config
    tasks_from: check.yml
    rolespec_validate: false
  vars:
    __dsm_checked_playbook: configure_backup
  when: backup_config_look.config is defined

- name: Record that the checks have finished
  kmsops.fortanix_dsm.next_checks:
    finished: backup_config
