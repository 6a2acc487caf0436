# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run playbooks in check mode on a prepared site
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: discover, rc: 0, says: Write the inventory, would_change: true}
      - {playbook: check_templates, rc: 0, says: ok=}
      - {playbook: configure_backup, rc: 0, says: ok=}
      - {playbook: prepare_dr_node, rc: 0, says: Nothing to do}
      - {playbook: ship_backups, rc: 0, says: 'the store is already set up, nothing to do'}
      - {playbook: verify_backups, rc: 0, says: ok=}
      - {playbook: fail_over, rc: 0, would_change: true, says: [2. isolate dr1, 3. create a cluster on dr1 for a recovery, 4. restore backup]}
      - {playbook: expand_cluster, rc: 2, says: NO_HEALTHY_MEMBER}
      - {playbook: rehearse, rc: 0, would_change: true, says: [2. isolate dr1, 3. create a cluster on dr1 for a rehearsal, 6. wipe dr1]}
