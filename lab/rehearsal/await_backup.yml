# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Waits until DSM has delivered the backup that is scheduled for `lab_backup_due`, in seconds since the epoch.
- name: Wait for the backup
  hosts: dsm_nodes[0]
  gather_facts: false
  tasks:
    - name: Wait until the scheduled job has ended
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, get, cronjob, sdkms-backup, --output=json]
      changed_when: false
      register: job
      until:
        - job.rc == 0
        - (job.stdout | from_json).status.lastScheduleTime | default('') == due
        - (job.stdout | from_json).status.active is not defined
      retries: 150
      delay: 2
      vars:
        due: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(lab_backup_due | float, utc=true) }}"

- name: Check the delivery
  hosts: dsm_backup_sources
  gather_facts: false
  tasks:
    - name: List the deliveries
      ansible.builtin.find:
        paths: "{{ dsm_backup.scp.path }}"
        file_type: any
      register: delivered

    - name: Check that the scheduled backup was delivered
      ansible.builtin.assert:
        that: delivered.files | selectattr('mtime', '>=', lab_backup_due | float) | length == 1
        fail_msg: "no backup, or more than one, was delivered since it was due: {{ delivered.files | map(attribute='path') }}"
