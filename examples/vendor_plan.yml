# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# This playbook implements the nine steps of the vendor's disaster recovery plan, using only modules:
# https://support.fortanix.com/docs/introduction-to-fortanix-dsm-backup-and-restore
#
# It CHANGES PRODUCTION, WIPES oor-dsm1, and leaves a copy of all keys on three isolated nodes. It cannot run with --check.
# It requires an inventory like examples/inventory, and a backup store that ship_backups has set up.
# /opt/site/isolate is a placeholder for your node isolation command. See docs/options/own-playbooks.md.
#
# Each module checks its own host. The roles add:
#   - a site-wide plan that reports all refusals before the first change and supports --check
#   - resumption after an interruption (this playbook would start again from the beginning)
#   - selection of a backup that the node can decrypt, and verification with canary keys
#   - isolation with the node's own firewall, data centre labels and client redirection
#   - reports, and a record of each step in the event log

- name: Follow the vendor's disaster recovery plan
  # 1. Designate an out-of-region DR node.
  hosts: oor-dsm1
  become: true
  gather_facts: false
  module_defaults:
    group/kmsops.fortanix_dsm.dsm_node:
      appliance: "{{ dsm_appliance | default({}) }}"
    group/kmsops.fortanix_dsm.dsm_store:
      store: /srv/dsm-store
  vars:
    member: fra-dsm1
    store: oor-store
    store_key: /etc/kmsops/pull_ed25519
    login: "{{ ansible_user | default('administrator', true) }}"
    config: "{{ dsm_config_path | default('/etc/dsm/config.yaml') }}"
    stored: "{{ shipped.backups | last }}"
    isolation:
      service_name: "{{ dsm_service_name }}"
      production_endpoints:
        - address: "{{ hostvars[member].dsm_address }}"
  tasks:
    - name: Stop in check mode
      ansible.builtin.fail:
        msg: >-
          This playbook cannot run with --check, because each step inspects the result of the one before it: a node that
          has not joined cannot be removed or restored. For a preview, run the playbook kmsops.fortanix_dsm.prepare_dr_node
          or kmsops.fortanix_dsm.fail_over with --check.
      when: ansible_check_mode

    # 2. Join the DR node to production, so that it receives its own copy of the master key.
    - name: Join with a token that is deleted afterwards
      block:
        - name: Get a token (kubeadm token create)
          kmsops.fortanix_dsm.join_token: {run_id: vendor-plan}
          delegate_to: "{{ member }}"
          register: token
          no_log: true

        - name: Join production (sdkms-cluster join)
          kmsops.fortanix_dsm.cluster_join:
            peer: "{{ hostvars[member].dsm_address }}"
            token: "{{ token.token }}"
            guest: true
          register: joined
          until: joined.state | default('') != 'awaiting_approval'
          retries: 60
          delay: 60
      always:
        - name: Delete the token
          kmsops.fortanix_dsm.join_token: {run_id: vendor-plan, state: absent}
          delegate_to: "{{ member }}"

    # 3. Configure backups.
    - name: Set the schedule and the destination
      kmsops.fortanix_dsm.backup_config:
        path: "{{ config }}"
        backup: "{{ dsm_backup }}"
        apply_argv: "{{ dsm_apply_config_argv }}"
      delegate_to: "{{ member }}"

    - name: Take a backup while the DR node is a member
      kmsops.fortanix_dsm.backup_run:
        argv: "{{ dsm_backup_now_argv }}"
      delegate_to: "{{ member }}"
      register: backup

    - name: Read config.yaml, for the new cluster
      ansible.builtin.slurp:
        src: "{{ config }}"
      delegate_to: "{{ member }}"
      register: production_config
      no_log: true

    # 4. Store the backups in another region.
    - name: Pull the backup into the store
      kmsops.fortanix_dsm.backup_ship:
        cluster:
          fingerprint: "{{ backup.fingerprint }}"
          members: "{{ backup.members }}"
        sources:
          - host: "{{ dsm_backup.scp.server_ip }}"
            user: "{{ dsm_backup.scp.username }}"
            path: "{{ dsm_backup.scp.path }}/*"
            key_file: "{{ store_key }}"
            known_hosts: /etc/kmsops/known_hosts
        snapshot_started: "{{ backup.snapshot_started }}"
        sealed_for:
          - node: "{{ inventory_hostname }}"
            joined_at: "{{ joined.joined_at }}"
            member: true
        patience: 1h
      delegate_to: "{{ store }}"
      vars:
        ansible_python_interpreter: /opt/kmsops/store-venv/bin/python3
      register: shipped

    - name: Verify it
      kmsops.fortanix_dsm.backup_verify:
        ids: ["{{ stored.id }}"]
      delegate_to: "{{ store }}"

    # 5. Set the DR node aside.
    - name: Remove it from production (sdkms-cluster remove)
      kmsops.fortanix_dsm.cluster_remove:
        node: "{{ inventory_hostname }}"
        confirm: "{{ member }}"
      delegate_to: "{{ member }}"

    # 6. Wipe the DR node. The module refuses unless a majority of the recorded members confirm that the node has left.
    - name: Ask the members
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: "{{ item }}"
      loop: "{{ groups.dsm_nodes }}"

    - name: Read the recorded members from the event log
      kmsops.fortanix_dsm.ledger: {state: read}
      delegate_to: "{{ store }}"

    - name: Wipe the DR node (sdkms-cluster reset --delete-data)
      kmsops.fortanix_dsm.cluster_reset:
        because: removed
        confirm: "{{ inventory_hostname }}"
        host_role: dr

    # 7. Create a cluster on the DR node. This step and the remaining steps are performed after a disaster.
    - name: Isolate the DR node and the spare nodes from production and from clients
      ansible.builtin.command:
        argv: [/opt/site/isolate, "{{ item }}"]
      delegate_to: localhost
      vars: {ansible_become: false}
      loop: "{{ [inventory_hostname] + groups.dsm_spare_nodes }}"
      changed_when: true

    - name: Create the directory of config.yaml
      ansible.builtin.file:
        path: "{{ config | dirname }}"
        state: directory
        mode: go-w

    - name: Write config.yaml
      ansible.builtin.copy:
        dest: "{{ config }}"
        content: "{{ production_config.content | b64decode }}"
        mode: "0600"
      no_log: true

    - name: Create the cluster (sdkms-cluster create)
      kmsops.fortanix_dsm.cluster_create:
        self_address: "{{ dsm_address }}"
        config: "{{ config }}"
        isolation: "{{ isolation }}"
        confirm: "{{ inventory_hostname }}"
        host_role: dr
        run_id: vendor-plan
      register: created

    # 8. Restore the backup.
    - name: Read the public key of the store
      ansible.builtin.command:
        argv: [ssh-keygen, -y, -f, "{{ store_key }}"]
      delegate_to: "{{ store }}"
      register: public_key
      changed_when: false

    - name: Read the host key of the DR node
      ansible.builtin.slurp:
        src: /etc/ssh/ssh_host_ed25519_key.pub
      register: host_key

    - name: Create the directory for the backup
      ansible.builtin.file:
        path: /var/lib/kmsops-staging
        state: directory
        owner: "{{ login }}"
        mode: "0700"

    - name: Let the store in for one copy
      block:
        - name: Authorize the key of the store
          ansible.builtin.lineinfile: &key_of_the_store
            path: /home/{{ login }}/.ssh/authorized_keys
            line: restrict,command="internal-sftp" {{ public_key.stdout }}
            create: true
            owner: "{{ login }}"
            mode: "0600"

        - name: Copy the backup to the DR node
          kmsops.fortanix_dsm.backup_ship:
            state: staged
            cluster_id: "{{ shipped.cluster_id }}"
            id: "{{ stored.id }}"
            push:
              host: "{{ dsm_address }}"
              user: "{{ login }}"
              path: /var/lib/kmsops-staging
              key_file: "{{ store_key }}"
              host_key: "{{ host_key.content | b64decode }}"
          delegate_to: "{{ store }}"
          vars:
            ansible_python_interpreter: /opt/kmsops/store-venv/bin/python3
          register: copied
      always:
        - name: Remove the key of the store
          ansible.builtin.lineinfile:
            <<: *key_of_the_store
            state: absent

    - name: Read the event log, which tells the restore what production is
      kmsops.fortanix_dsm.ledger: {state: read}
      delegate_to: "{{ store }}"

    - name: Run the vendor's restore procedure
      kmsops.fortanix_dsm.restore:
        candidates:
          - id: "{{ stored.id }}"
            path: "{{ copied.staged.path }}"
            sha256: "{{ copied.staged.sha256 }}"
            snapshot_started: "{{ stored.snapshot_started }}"
            sealed_for: "{{ stored.sealed_for }}"
            verified: true
        steps: "{{ dsm_restore_steps }}"
        config: "{{ config }}"
        health_timeout: 30m
        isolation: "{{ isolation }}"
        confirm: "{{ inventory_hostname }}"
        host_role: dr
        api_address: "{{ dsm_address }}"
        api_host: "{{ dsm_service_name }}"

    # 9. Add two nodes, so that the cluster can tolerate the loss of one node.
    - name: Add them with a token that is deleted afterwards
      block:
        - name: Get a token of the new cluster (kubeadm token create)
          kmsops.fortanix_dsm.join_token: {run_id: vendor-plan}
          register: token
          no_log: true

        - name: Join the spare nodes (sdkms-cluster join)
          kmsops.fortanix_dsm.cluster_join:
            peer: "{{ dsm_address }}"
            token: "{{ token.token }}"
            trial: "{{ created.marker }}"
          delegate_to: "{{ item }}"
          loop: "{{ groups.dsm_spare_nodes }}"
      always:
        - name: Delete the token of the new cluster
          kmsops.fortanix_dsm.join_token: {run_id: vendor-plan, state: absent}
