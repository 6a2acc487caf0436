# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Check mode fails with the same errors as a real run, and they say what to do first.
- name: Run playbooks in check mode on an unprepared site
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: configure_backup, rc: 0, says: dc3-n1, would_change: true}
      - {playbook: prepare_dr_node, rc: 2, says: BACKUP_NOT_CONFIGURED}
      - {playbook: ship_backups, rc: 0, says: "create its SSH key, give it read access", would_change: true}
      - {playbook: fail_over, rc: 2, says: [NO_BACKUP, prepare_dr_node -e dsm_confirm=dr1]}
