# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove the watcher of the quorum
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.quorum_watch
  vars:
    dsm_watch_state: absent

- name: Remove the timers and the delivery account
  hosts: dsm_store
  gather_facts: false
  tasks:
    - name: Set the variables of the site
      ansible.builtin.include_tasks:
        file: tasks/settings.yml
      vars:
        ship_calendar: '*-*-* *:*:00'

    - name: Remove the timers and the delivery account from the store
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars: &dismissed
        backup_store_sources: ["{{ dsm_backup_source }}"]
        dsm_store_timers: []
        dsm_drop_state: absent

    - name: Run the role a second time
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars: *dismissed

    - name: Check that the second run has nothing to do
      ansible.builtin.assert:
        that: backup_store_plan | length == 0
        fail_msg: "{{ backup_store_plan }}"
        quiet: true

    - name: Check that only the deliveries are left
      ansible.builtin.shell:
        cmd: |
          set -u
          systemctl list-timers --all --plain --no-legend 'kmsops-*'
          ls /etc/systemd/system/kmsops-* /etc/ssh/kmsops-drop-box.keys /etc/ssh/sshd_config.d/*kmsops* 2>/dev/null
          getent passwd kmsops-drop
          test -n "$(ls /srv/dsm-drop/incoming)" || echo 'the deliveries are gone'
        executable: /bin/bash
      changed_when: false
      failed_when: left.stdout | length > 0
      register: left

    - name: Check that DSM can no longer deliver
      ansible.builtin.command:
        argv: [scp, -q, -B, -i, /etc/dsm/delivery_ed25519, /etc/hostname, "kmsops-drop@{{ lab_address }}:/incoming/"]
      delegate_to: "{{ groups['dsm_nodes'] | first }}"
      changed_when: false
      failed_when: refused.rc == 0
      register: refused
