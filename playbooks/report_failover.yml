# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The last step of the workflow that awx_setup creates in AWX, which passes the step that the workflow ended with.
# This play comes first, because an invalid variable can end the plays that check the inventory.
- name: Report how the failover ended
  hosts: localhost
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  vars:
    # Set here, because the inventory may set these variables for all hosts.
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Ask AWX what became of each step
      kmsops.fortanix_dsm.awx_steps:
        workflow_job: "{{ awx_workflow_job_id | default(tower_workflow_job_id | default('')) | string }}"
      no_log: true
      register: __dsm_awx_steps

    - name: Show how the failover ended
      kmsops.fortanix_dsm.show:
        # The step that has redirected the clients passes the time on.
        result: "{{ ['dsm_failover_ended' | kmsops.fortanix_dsm._setting, __dsm_time_to_serve | default('')] | select | list }}"
        note: "{{ __dsm_awx_steps.notes }}"
        is_lasting: true
      no_log: false

- name: Show the state of all clusters
  ansible.builtin.import_playbook: cluster_status.yml
  vars: {__dsm_playbook: report_failover}

# AWX reports a workflow as successful if its last step succeeds, even if an earlier one failed.
- name: Let the workflow fail unless clients were redirected
  hosts: localhost
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  tasks:
    - name: Give the report the next step of the status
      ansible.builtin.set_fact:
        __dsm_outlook:
          fields:
            next: "{{ ('status' | kmsops.fortanix_dsm._site).next }}"
      no_log: false

    - name: Fail if AWX passed no outcome
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: STEP_MISSING
            message: This playbook reports the outcome of an AWX workflow, but it did not receive an outcome from AWX.
            ways: [{text: to see the current state of the clusters, command: {playbook: cluster_status}}]
        is_refusal: false
      no_log: false
      when:
        - not ('dsm_failover_complete' | kmsops.fortanix_dsm._setting)
        - not ('dsm_failover_ended' | kmsops.fortanix_dsm._setting)

    - name: Fail unless clients were redirected
      ansible.builtin.fail:
        msg: "{{ 'dsm_failover_ended' | kmsops.fortanix_dsm._setting }}"
      no_log: false
      when: not ('dsm_failover_complete' | kmsops.fortanix_dsm._setting)

    - name: Fail if the recovered cluster was not accepted
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NOT_ACCEPTED
            message: Clients are using the restored cluster, but it is not making backups, because no operator has approved it.
            remedy: Launch the workflow again, and enter the approver's name.
        is_refusal: false
      no_log: false
      when: "'dsm_accepted_by' | kmsops.fortanix_dsm._setting | default('dsm_attested_by' | kmsops.fortanix_dsm._setting, true) | string | trim | length == 0"
