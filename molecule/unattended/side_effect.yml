# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Set the variables of the site
  hosts: dsm_store
  gather_facts: false
  tasks:
    - name: Set the variables, without shipping on a timer
      ansible.builtin.include_tasks:
        file: tasks/settings.yml
      vars:
        ship_calendar: '*-02-29 00:00:00'

- name: Ship the first backup from the controller, which can query the members
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.ship_backups
  vars:
    dsm_backup_sources_group: dsm_store
    dsm_backup_now: true

- name: Let the store ship on a timer
  hosts: dsm_store
  gather_facts: false
  tasks:
    - name: Set the variables, with a timer that ships every minute
      ansible.builtin.include_tasks:
        file: tasks/settings.yml
      vars:
        ship_calendar: '*-*-* *:*:00'

    - name: Change the timer
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars:
        backup_store_sources: ["{{ dsm_backup_source }}"]

    - name: Check that only the timers were changed
      ansible.builtin.assert:
        that: backup_store_plan == ['timers']
        fail_msg: "{{ backup_store_plan }}"
        quiet: true

    - name: Start another backup
      ansible.builtin.command:
        argv: "{{ dsm_backup_now_argv }}"
      delegate_to: "{{ groups['dsm_nodes'] | first }}"
      changed_when: true

    - name: Wait until the timer has shipped the backup
      kmsops.fortanix_dsm.backup_info:
        store: "{{ dsm_store_path }}"
      register: catalogue
      until: catalogue.backups | selectattr('verdict', 'equalto', 'ok') | list | length == 2
      retries: 150
      delay: 2

    - name: Run the jobs verify and prune
      ansible.builtin.command:
        argv: [systemctl, start, "kmsops-store-{{ item }}.service"]
      loop: [verify, prune]
      changed_when: true

    - name: Check that no job failed
      ansible.builtin.command:
        argv: [systemctl, --failed, --plain, --no-legend, 'kmsops-store-*']
      changed_when: false
      failed_when: failed.stdout | length > 0
      register: failed

    - name: Delete reports of failures during the delivery
      ansible.builtin.file:
        path: /run/failure-was-reported
        state: absent

    - name: Start a third backup
      ansible.builtin.command:
        argv: "{{ dsm_backup_now_argv }}"
      delegate_to: "{{ groups['dsm_nodes'] | first }}"
      changed_when: true

    - name: Deliver an empty backup
      ansible.builtin.shell:
        cmd: |
          set -euo pipefail
          cd "$(mktemp -d)"
          mkdir -p 19700101T000000Z/dc1-n1
          : >19700101T000000Z/dc1-n1/keyspace.cql
          scp -q -r -B -i /etc/dsm/delivery_ed25519 19700101T000000Z kmsops-drop@{{ lab_address }}:/incoming/
        executable: /bin/bash
      delegate_to: "{{ groups['dsm_nodes'] | first }}"
      changed_when: true

    - name: Wait until the failure is reported
      ansible.builtin.wait_for:
        path: /run/failure-was-reported
        timeout: 300

    - name: Check the reason in the journal
      ansible.builtin.command:
        argv: [journalctl, --unit=kmsops-store-ship.service, --output=cat, --lines=100]
      changed_when: false
      register: journal
      failed_when: "'ZERO_LENGTH' not in journal.stdout or journal.stdout is not search('Fix: |Next: ') or 'Traceback' in journal.stdout"

    - name: Wait until the good backup is shipped and verified
      kmsops.fortanix_dsm.backup_info:
        store: "{{ dsm_store_path }}"
      register: catalogue
      until: catalogue.backups | selectattr('verdict', 'equalto', 'ok') | list | length == 3
      retries: 150
      delay: 2

    - name: Delete the empty backup
      ansible.builtin.file:
        path: /srv/dsm-drop/incoming/19700101T000000Z
        state: absent

    - name: Check that the next job succeeds
      ansible.builtin.command:
        argv: [systemctl, show, --property=Result, --property=ActiveState, kmsops-store-ship.service]
      changed_when: false
      register: result
      until: result.stdout_lines | sort == ['ActiveState=inactive', 'Result=success']
      retries: 150
      delay: 2
