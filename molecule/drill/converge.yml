# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the state of production before the drill
  hosts: dsm_nodes:dsm_backup_sources
  gather_facts: false
  tasks:
    - name: Read the state of the host
      ansible.builtin.include_tasks:
        file: ../look.yml

    - name: Save the state of the host
      ansible.builtin.set_fact:
        before_the_drill: "{{ seen.stdout_lines }}"

- name: Copy production's config.yaml to the DR node, with a backup every minute
  ansible.builtin.import_playbook: ../escrow.yml
  vars:
    escrowed_schedule: '* * * * *'

- name: Lose the controller during the drill
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Start a drill and kill the controller while the cluster is being created
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/interrupted"
          - --host=dr1
          - --command=create
          - --until=lab/lab ssh dr1 pgrep -f standin.cluster_cli.create >/dev/null
          - kmsops.fortanix_dsm.rehearse
      changed_when: true

- name: Wait until a scheduled backup of the new cluster is due
  hosts: dsm_dr_nodes
  gather_facts: false
  tasks:
    - name: Wait until the backup agent is running
      ansible.builtin.command:
        argv: [systemctl, is-active, standin-agent]
      changed_when: false
      register: agent
      until: agent.rc == 0
      retries: 90
      delay: 1

    - name: Wait for the next minute
      ansible.builtin.command:
        argv: [date, +%M]
      changed_when: false
      register: minute
      until: minute.stdout != first_minute
      retries: 65
      delay: 1
      vars:
        first_minute: "{{ agent.end[14:16] }}"

- name: Repeat the drill
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.rehearse

- name: Check that the store has recorded the successful restore
  hosts: dsm_store
  gather_facts: false
  tasks:
    - name: List the backups in the store
      kmsops.fortanix_dsm.backup_info:
        store: "{{ dsm_store_path }}"
      register: catalogue

    - name: Check that one backup is proved for the DR node
      ansible.builtin.assert:
        that: catalogue.backups | map(attribute='pairs') | flatten | selectattr('node', 'equalto', 'dr1')
          | selectattr('kind', 'equalto', 'proved') | list | length == 1
        fail_msg: "{{ catalogue.backups | to_json }}"
        quiet: true

- name: Report whether production could be recovered now
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.report_readiness
  vars:
    dsm_readiness_output: /root/rehearsed.json

- name: Prepare the DR node again
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.prepare_dr_node

- name: Check that the DR node was still prepared
  hosts: dsm_dr_nodes
  gather_facts: false
  tasks:
    - name: Check that the plan was empty
      ansible.builtin.assert:
        that: dr_node_plan | length == 0
        quiet: true

- name: Check that production has not changed
  hosts: dsm_nodes:dsm_backup_sources
  gather_facts: false
  tasks:
    - name: Read the state of the host
      ansible.builtin.include_tasks:
        file: ../look.yml

    - name: Compare the state of the host with the saved state
      ansible.builtin.assert:
        that:
          - before_the_drill | length >= 2
          - seen.stdout_lines == before_the_drill
        fail_msg: "before {{ before_the_drill }}, after {{ seen.stdout_lines }}"
        quiet: true
