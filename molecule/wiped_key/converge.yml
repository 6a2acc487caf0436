# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Lose production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Restore the backup
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.fail_over

- name: Make the token of the recovery
  ansible.builtin.import_playbook: ../token.yml

- name: Wipe a key that only the recovery has
  hosts: localhost
  gather_facts: false
  vars:
    checkout: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Make a key on the recovery, and encrypt with it
      ansible.builtin.command:
        argv: ["{{ checkout }}/lab/lab", load, --more, "1", --through, dr1]
      changed_when: true

    - name: Start over without a last backup
      ansible.builtin.command:
        argv:
          - "{{ checkout }}/molecule/play"
          - kmsops.fortanix_dsm.fail_over
          - --extra-vars=dsm_start_over=true dsm_attested_by=story
          - --extra-vars=dsm_accept={{ token }},{{ token | replace('WAS_OPENED', 'WRITES_MISSING') }}
      changed_when: true
      register: started_over

    - name: Check that the summary names the copy
      ansible.builtin.assert:
        that: "'Kept the database of dr1 ' in started_over.stdout"

    - name: Check that the new recovery lacks that key, and no other
      ansible.builtin.command:
        argv: ["{{ checkout }}/lab/lab", load, --prove, dr1]
      changed_when: false
      register: proved
      failed_when: (proved.stdout | from_json).decrypted != (proved.stdout | from_json).known - 1

- name: Put the copy back
  hosts: dr1
  gather_facts: false
  become: true
  tasks:
    - name: Replace all tables of DSM by those of the copy
      ansible.builtin.script: put-back

- name: Decrypt with the key that was wiped
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Decrypt all that was ever encrypted
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", load, --prove, dr1]
      changed_when: false
      register: proved
      until: proved.rc == 0
      retries: 12
      delay: 5
