# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Begin the job, if this is one in AWX
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  run_once: true
  tasks:
    - name: End the play outside AWX
      ansible.builtin.meta: end_play
      when: awx_job_id is not defined and tower_job_id is not defined

    # The name contains the time, because a new AWX installation numbers its jobs from 1 again.
    - name: Build the run ID from the AWX job and the user who launched it
      ansible.builtin.set_fact:
        dsm_run_id: >-
          {{ ['awx', awx_job_id | default(tower_job_id | default('')),
              awx_user_name | default(tower_user_name | default(awx_schedule_name | default(tower_schedule_name | default('schedule')))),
              now(utc=true, fmt='%Y%m%dT%H%M%SZ')] | join('-') | regex_replace('[^A-Za-z0-9@._-]+', '_') }}
      when: "'dsm_run_id' | kmsops.fortanix_dsm._setting | string | length == 0"

    - name: Prepare SSH host key checking
      kmsops.fortanix_dsm.job_host_keys:
      no_log: false
