# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group] }}"
    dsm_needed_variables:
      dsm_address: ["{{ __dsm_dr_host }}"]
    dsm_runs_on: ["{{ __dsm_dr_host }}"]

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Run the vendor's commands on the empty DR node
  hosts: "{{ __dsm_dr_host }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml, vars/setup.yml]
  vars:
    __dsm_answers_name: appliance-test.json
  tasks:
    - name: Test the node, and clean up
      vars:
        carry_out_goal: {goal: test_node, ended: "{{ __dsm_test_problem is defined }}"}
        carry_out_hosts: "{{ __dsm_nodes }}"
        carry_out_preflight: {confirm: true, hosts: "{{ __dsm_dr_nodes }}"}
        __carry_out_run: "test-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
      block:
        - name: Isolate the node, create a cluster, look at it and wipe the node
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.carry_out
            rolespec_validate: false
      rescue:
        - name: Save why the test failed
          ansible.builtin.set_fact:
            __dsm_test_problem: "{{ ansible_failed_result.msg | default(ansible_failed_task.name) }}"

        - name: Clean up after the failure
          when: carry_out_plan.done | default([]) | length > 0 or carry_out_created is defined
          block:
            - name: Wipe the node and lift its isolation
              ansible.builtin.include_role:
                name: kmsops.fortanix_dsm.carry_out
                rolespec_validate: false
          rescue:
            - name: Save that the node stays isolated
              ansible.builtin.set_fact:
                __dsm_test_problem: >-
                  {{ __dsm_test_problem }}
                  ISOLATION_STAYS: {{ inventory_hostname }} stays isolated, because it could not be wiped:
                  {{ ansible_failed_result.msg | default(ansible_failed_task.name) }} When that is repaired, run test_dr_node again, which
                  cleans up first.

    - name: Fail if the test failed
      ansible.builtin.fail:
        msg: "{{ ([__dsm_test_problem] + carry_out_blocked | default([])) | join('\n') }}"
      when: __dsm_test_problem is defined

    - name: Report
      when: not ansible_check_mode
      vars:
        __dsm_findings: "{{ carry_out_blocked | default([]) + __dsm_appliance_report.summary }}"
      block:
        - name: Compare the answers with the guesses
          ansible.builtin.set_fact:
            __dsm_appliance_report: >-
              {{ carry_out_inspected | kmsops.fortanix_dsm._appliance_tested(
                   inventory_hostname, hostvars[inventory_hostname], carry_out_created.seconds) }}

        - name: Write the answers to a file
          ansible.builtin.import_tasks: private/write_answers.yml

        - name: Fail if a guess does not hold
          ansible.builtin.fail:
            msg: "{{ ([__dsm_verdict] + __dsm_findings + __dsm_appliance_report.to_paste + __dsm_answers_told) | join('\n') }}"
          when: not __dsm_appliance_report.holds
          vars:
            __dsm_verdict: >-
              APPLIANCE_DIFFERS: {{ inventory_hostname }} was reset, and production was not touched. What to do: correct what differs, then
              run this again.

        - name: Show the result
          kmsops.fortanix_dsm.show:
            answer: >-
              {{ ['Passed on ' ~ inventory_hostname ~ ': create and reset work, and the node is empty again.']
                 + __dsm_findings + __dsm_answers_told }}
