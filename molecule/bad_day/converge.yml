# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the state of production
  hosts: dsm_nodes:dsm_backup_sources
  gather_facts: false
  tasks:
    - name: Read the state of the host
      ansible.builtin.include_tasks:
        file: ../look.yml

    - name: Save the state of the host
      ansible.builtin.set_fact:
        before_the_day: "{{ seen.stdout_lines }}"

- name: Lose the controller during a drill
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Start a drill and kill the controller during the restore
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/interrupted"
          - --host=dr1
          - --command=restore-all
          - --until=lab/lab ssh dr1 pgrep -f standin.restore.restore-all >/dev/null
          - kmsops.fortanix_dsm.rehearse
      changed_when: true

- name: Wait until the restore has finished without the controller
  hosts: dsm_dr_nodes
  gather_facts: false
  tasks:
    - name: Wait until the restored cluster is healthy
      ansible.builtin.command:
        argv: [curl, --insecure, --silent, --fail, --max-time, '5', 'https://127.0.0.1/sys/v1/health']
      changed_when: false
      register: health
      until: health.rc == 0
      retries: 90
      delay: 2

- name: Lose production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Restore the backup from a new controller without an API key
  hosts: localhost
  gather_facts: false
  vars:
    project: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Create an empty home directory
      ansible.builtin.tempfile:
        state: directory
      register: home

    - name: Run fail_over, and accept that the keys cannot be checked
      ansible.builtin.command:
        argv:
          - env
          - --ignore-environment
          - "PATH={{ lookup('env', 'PATH') }}"
          - "HOME={{ home.path }}"
          - LC_ALL=C.UTF-8
          - "ANSIBLE_COLLECTIONS_PATH={{ project }}/build/collections"
          - ansible-playbook
          - --inventory={{ project }}/molecule/bad_day/inventory/emergency.yml
          - --extra-vars=dsm_confirm=dr1
          - --extra-vars=dsm_accept=CANARY_NOT_PROVED
          - kmsops.fortanix_dsm.fail_over
      changed_when: true

    - name: Delete the home directory
      ansible.builtin.file:
        path: "{{ home.path }}"
        state: absent

- name: Check that the scheduled rehearsal is refused and changes no node
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: rehearse, rc: 2, says: NODE_HOLDS_RECOVERY}
    asked_for_real: true
    # A refused rehearsal is recorded as a failed drill.
    asked_writes: /srv/dsm-store/*/drills/*.json
    asked_site: dsm_dr_nodes:dsm_spare_nodes:dsm_store
    asked_clusters: [dr1]

- name: Switch production on again
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Switch the power of each host on
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab"
          - power
          - 'on'
          - "{{ item }}"
      loop: "{{ groups['dsm_backup_sources'] + groups['dsm_nodes'] }}"
      changed_when: true

- name: Wait until production is healthy
  hosts: dsm_nodes
  gather_facts: false
  tasks:
    - name: Wait until every replica of production responds
      ansible.builtin.command:
        argv: [curl, --insecure, --silent, --fail, --max-time, '20', 'https://127.0.0.1/sys/v1/health?consistency=all']
      changed_when: false
      register: health
      until: health.rc == 0
      retries: 90
      delay: 2

- name: Check that no playbook changes production or the restored cluster
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: rehearse, rc: 2, says: NODE_HOLDS_RECOVERY}
      - {playbook: prepare_dr_node, rc: 2, says: NODE_HOLDS_RECOVERY}
    asked_for_real: true
    # A refused rehearsal is recorded as a failed drill.
    asked_writes: /srv/dsm-store/*/drills/*.json
    asked_clusters: [dc1-n1, dr1]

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
          - before_the_day | length >= 1
          - seen.stdout_lines == before_the_day
        fail_msg: "before {{ before_the_day }}, after {{ seen.stdout_lines }}"
        quiet: true
