# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Upgrade DSM, and prepare a second DR node on the new version
  hosts: localhost
  gather_facts: false
  vars: &commands
    play: molecule/play --inventory=molecule/upgrade/inventory/second_dr_node.yml
    report: "{{ play }} kmsops.fortanix_dsm.report_readiness -e dsm_fail_when=never"
    roll_back: "{{ play }} kmsops.fortanix_dsm.fail_over -e dsm_open_service=true -e dsm_accepted_by=Ada"
  module_defaults: &in_the_checkout
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Install the new version on all nodes except the first DR node
      ansible.builtin.command: lab/lab release {{ item }} 5.5.2207-standin
      loop: "{{ groups.dsm_nodes + groups.dsm_spare_nodes }}"
      changed_when: true

    - name: Report what the upgrade has left to do
      ansible.builtin.command: "{{ report }} -e dsm_readiness_output=/root/upgraded.json"
      changed_when: true

    - name: Prepare the second DR node
      ansible.builtin.command: "{{ play }} kmsops.fortanix_dsm.prepare_dr_node -e dsm_confirm=spare1"
      changed_when: true

    - name: Report that the first DR node is kept for a rollback
      ansible.builtin.command: "{{ report }} -e dsm_readiness_output=/root/prepared.json"
      changed_when: true

- name: Power off production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Roll back
  hosts: localhost
  gather_facts: false
  vars: *commands
  module_defaults: *in_the_checkout
  tasks:
    - name: Fail over to the first DR node, which stops at the question about lost data
      ansible.builtin.command: "{{ roll_back }}"
      changed_when: true
      failed_when: "'dsm_accept=NEWER_BACKUP:' not in asked.stdout"
      register: asked

    - name: Accept the loss of everything written since the upgrade
      ansible.builtin.command: "{{ roll_back }} -e {{ asked.stdout | regex_search('dsm_accept=NEWER_BACKUP:[^ \\n]+') }}"
      changed_when: true
      register: rolled_back

    # The story's log is searched for secrets.
    - name: Show the output of the rollback
      ansible.builtin.debug:
        var: rolled_back.stdout_lines

    - name: Decrypt the known ciphertexts through the service name
      ansible.builtin.command: lab/lab load --prove service
      changed_when: false
      register: proof

    - name: Check the keys, and the steps towards three nodes
      ansible.builtin.assert:
        that:
          - (proof.stdout | from_json).known > 0
          - (proof.stdout | from_json).decrypted == (proof.stdout | from_json).known
          - "'Install DSM 5.4.2031-standin on spare1, spare2' in rolled_back.stdout"
        quiet: true
