# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: schedule_jobs}

# Runs on the store, because the store has the jobs' variables and a limit that selects a cluster excludes localhost.
- name: Schedule the jobs on the controller
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  run_once: true
  tasks:
    - name: Fail if the controller is temporary
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: CRONTAB_UNUSABLE
            message: this playbook is running in AWX or a recovery kit, so the files that the jobs need would be deleted when it ends
            remedy: use the schedules that awx_setup creates, or run this playbook on a controller
      no_log: false
      when: awx_job_id is defined or tower_job_id is defined or lookup('ansible.builtin.env', 'DSM_KIT') | length > 0

    - name: Test a job and email delivery, write the crontab and test the heartbeat
      kmsops.fortanix_dsm.job_schedule:
      no_log: false
      delegate_to: localhost
      become: false
      vars: {ansible_become: null}
      register: __dsm_schedule

    - name: Show the schedule
      kmsops.fortanix_dsm.show:
        result: "{{ __dsm_schedule.answer }}"
        warning: "{{ __dsm_schedule.cautions }}"
      no_log: false

    - name: Fail if the test heartbeat was not accepted
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_schedule.problems }}"
        is_refusal: false
      no_log: false
      when: __dsm_schedule.problems | length > 0
