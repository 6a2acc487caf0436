# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Configure backups
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.configure_backup

- name: Interrupt the preparation of the DR node
  hosts: localhost
  gather_facts: false
  become: false
  tasks:
    - name: Prepare the DR node with a backup command that fails
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/play"
          - '--extra-vars={"dsm_backup_now_argv": ["/bin/false"]}'
          - kmsops.fortanix_dsm.prepare_dr_node
      register: half
      changed_when: true
      failed_when: half.rc != 2 or 'BACKUP_NOT_STARTED' not in half.stdout ~ half.stderr

- name: Run playbooks in check mode on a half-prepared site
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: prepare_dr_node, rc: 0, would_change: true, says: [1. start a backup of production, remove dr1 from the cluster, wipe dr1]}
      - {playbook: expand_cluster, rc: 2, says: NO_HEALTHY_MEMBER}
