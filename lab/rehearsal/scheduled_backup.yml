# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Writes a canary, and waits for a scheduled backup that contains it. The schedule is daily and due in a minute or two,
# so that it does not fire again during the run. All later plays of the same run use this schedule.
- name: Write a new value and choose the time of the next backup
  hosts: all
  gather_facts: false
  tasks:
    - name: Write a canary
      kmsops.fortanix_dsm.canary:
        endpoint:
          address: "{{ hostvars[groups.dsm_nodes[0]].dsm_address }}"
          host: "{{ dsm_service_name }}"
        ca_path: "{{ dsm_api_ca }}"
        api_key: "{{ dsm_api_key }}"
        state: written
      delegate_to: localhost
      become: false
      run_once: true

    # `lab_backup_lead` is the time in seconds that configure_backup may take.
    - name: Choose the first full minute after the schedule is set
      ansible.builtin.set_fact:
        lab_backup_due: "{{ ((now().timestamp() + lab_backup_lead | default(45) | int) // 60 + 1) * 60 }}"
      run_once: true

    - name: Write this minute as a daily schedule
      ansible.builtin.set_fact:
        lab_backup_schedule: "{{ '%-M %-H * * *' | strftime(lab_backup_due | float, utc=true) }}"

- name: Set the schedule
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.configure_backup

- name: Wait for the backup
  ansible.builtin.import_playbook: await_backup.yml
