# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Lose production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Fail over, fail back, and get protected again
  hosts: localhost
  gather_facts: false
  module_defaults:
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  vars:
    with_client: lab/lab load --interval 5 --during
    to_the_end: -e dsm_open_service=true -e dsm_accepted_by=Ada
    fail_back: kmsops.fortanix_dsm.fail_back -e dsm_confirm=dr1,spare1,spare2 -e dsm_attested_by=Ada
  tasks:
    # Otherwise all nodes would join one data centre of the database.
    - name: Let the recovered cluster have data centre labels
      ansible.builtin.command: lab/lab fault set birth-label --node dr1 datacenter=oor
      changed_when: true

    - name: Serve clients from the DR node, with one command
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.fail_over {{ to_the_end }}
      changed_when: true

    # With these commands the spare nodes could be isolated, too.
    - name: Grow to three nodes while a client writes
      ansible.builtin.command: "{{ with_client }} molecule/play kmsops.fortanix_dsm.expand_cluster -e @molecule/day_after/vars/isolate_each.yml"
      changed_when: true

    - name: Decrypt every acknowledged value through the service name and on each node
      ansible.builtin.command: lab/lab load --prove service dr1 spare1 spare2
      changed_when: false

    # An isolated host reaches no other site, and is reached from none.
    - name: Switch a host of the old site on
      ansible.builtin.command: lab/lab power on landing
      changed_when: true

    - name: Check that this host reaches the API of each node
      ansible.builtin.command: lab/lab ssh landing curl --insecure --silent --fail --max-time 10 https://{{ hostvars[item].dsm_address }}/sys/v1/health
      loop: [dr1, spare1, spare2]
      changed_when: false

    - name: Check that no node has a note that it is isolated
      ansible.builtin.command: lab/lab ssh {{ item }} sudo test ! -e /var/lib/kmsops/isolated
      loop: [dr1, spare1, spare2]
      changed_when: false

    - name: Switch the old production on
      ansible.builtin.command: lab/lab power on {{ item }}
      loop: "{{ groups['dsm_nodes'] }}"
      changed_when: true

    # It lacks what the client has written since the failover.
    - name: Wait until the old production is healthy
      ansible.builtin.command: >-
        lab/lab ssh landing curl --insecure --silent --fail --max-time 10 https://{{ hostvars[item].dsm_address }}/sys/v1/health?consistency=all
      loop: "{{ groups['dsm_nodes'] }}"
      changed_when: false
      register: old
      until: old.rc == 0
      retries: 60

    - name: Let the old production deliver a backup
      ansible.builtin.command: lab/lab ssh dc1-n1 sudo /opt/fortanix/standin/bin/backup-now
      changed_when: true

    # Shipping follows the event log, and files that delivery under the old production.
    # The playbooks that delete or restore refuse an outdated inventory.
    - name: Run the schedules with the old inventory
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.{{ item.playbook }}
      loop:
        - {playbook: ship_backups, says: FORMER_PRODUCTION_DELIVERS, rc: 0}
        - {playbook: prune_backups, says: INVENTORY_OUTDATED}
        - {playbook: rehearse, says: INVENTORY_OUTDATED}
      changed_when: true
      register: scheduled
      failed_when: scheduled.rc != item.rc | default(2) or item.says not in scheduled.stdout

    - name: Keep the last keys of the old production
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.save_former_production
      changed_when: true

    - name: Let the stand-in leave the replication as it is
      ansible.builtin.command: lab/lab fault set replication join=leaves remove=leaves
      changed_when: true

    - name: Fail back, and kill the controller when the DR node has been removed
      ansible.builtin.command: >-
        {{ with_client }} molecule/interrupted --host=dr1 --timeout=5400 --until={{ removed | quote }} {{ fail_back }} {{ to_the_end }}
      vars:
        removed: lab/lab ssh dr1 "sudo timeout 20 sh -c 'until grep -q removed /var/lib/standin/state.json; do sleep 1; done'"
      changed_when: true

    - name: Check that the DR node has not been wiped yet
      ansible.builtin.command: lab/lab ssh dr1 sudo test -e /etc/kubernetes/admin.conf
      changed_when: false

    - name: Fail back again
      ansible.builtin.command: "{{ with_client }} molecule/play {{ fail_back }} {{ to_the_end }}"
      changed_when: true

    # One of them is a rehearsal on a node that has left production.
    - name: Paste the commands that the report prints, until it says READY
      ansible.builtin.command: molecule/until_ready
      changed_when: true

    - name: Decrypt every acknowledged value at home
      ansible.builtin.command: lab/lab load --prove {{ groups['dsm_nodes'] | join(' ') }}
      changed_when: false
