# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Configure backups
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.configure_backup

- name: Let the join of the DR node fail half-way
  hosts: localhost
  gather_facts: false
  become: false
  module_defaults: &in_the_checkout
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Make the next join fail before the database starts
      ansible.builtin.command: lab/lab fault set dies-half-way --node dr1 command=join step=database times=1
      changed_when: true

    - name: Run prepare_dr_node, which must fail and offer the back-out
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.prepare_dr_node --extra-vars=dsm_run_id=CHG-7
      changed_when: true
      register: half_joined
      failed_when: half_joined.rc == 0 or 'JOIN_HALF_DONE' not in half_joined.stdout or 'dsm_back_out=true' not in half_joined.stdout

- name: Leave a join token behind, as a killed controller would
  hosts: dsm_nodes[0]
  gather_facts: false
  become: true
  tasks:
    - name: Create a token
      kmsops.fortanix_dsm.join_token:
      no_log: true

- name: Abandon the preparation
  hosts: localhost
  gather_facts: false
  become: false
  module_defaults: *in_the_checkout
  tasks:
    - name: Back out twice
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.prepare_dr_node --extra-vars=dsm_run_id=CHG-7 --extra-vars=dsm_back_out=true
      loop: [BACKED OUT, Nothing to back out]
      changed_when: true
      register: backed_out
      failed_when: backed_out.rc != 0 or item not in backed_out.stdout

# Checked here, because the replacement that follows would reuse this token and delete it.
- name: Check that no join token is left in production
  hosts: dsm_nodes[0]
  gather_facts: false
  become: true
  tasks:
    - name: List the join tokens
      ansible.builtin.command:
        argv: [kubeadm, --kubeconfig=/etc/kubernetes/admin.conf, token, list]
      changed_when: false
      register: tokens
      failed_when: tokens.rc != 0 or 'kmsops' in tokens.stdout
      no_log: true
