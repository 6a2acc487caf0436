# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Set up a store with one good backup
  hosts: dsm_store
  gather_facts: false
  vars: &shipping
    store_python: /opt/kmsops/store-venv/bin/python3
    source:
      host: "{{ hostvars['landing'].dsm_backup_source.address }}"
      user: "{{ hostvars['landing'].dsm_backup_source.user }}"
      path: "{{ hostvars['landing'].dsm_backup_source.path }}"
      key_file: /etc/kmsops/pull_ed25519
      known_hosts: /etc/kmsops/known_hosts
    cluster:
      fingerprint: "{{ production.cluster.fingerprint }}"
      version: "{{ production.cluster.version }}"
      members: "{{ production.cluster.nodes }}"
  module_defaults: &defaults
    kmsops.fortanix_dsm.backup_ship:
      store: "{{ dsm_store_path }}"
      cluster: "{{ cluster }}"
      sources: ["{{ source }}"]
      quiet: 1
      patience: 1
  tasks:
    - name: Set up the store
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars:
        backup_store_sources: "{{ groups['dsm_backup_sources'] | map('extract', hostvars, 'dsm_backup_source') | list }}"

    - name: Read the cluster state of production
      kmsops.fortanix_dsm.cluster_info:
        api_address: "{{ hostvars['dc1-n1'].dsm_address }}"
        api_host: "{{ dsm_service_name }}"
        ca_path: "{{ dsm_node_api_ca }}"
      delegate_to: dc1-n1
      register: production

    - name: Deliver a backup
      ansible.builtin.shell:
        cmd: |
          set -euo pipefail
          head -c 200000 /dev/urandom >/tmp/rows
          tar -C /tmp -czf good.tar.gz rows
          touch -d '-10 minutes' good.tar.gz
        chdir: "{{ hostvars['landing'].dsm_backup_source.path | dirname }}"
        executable: /bin/bash
      delegate_to: landing
      changed_when: true

    - name: Ship the backup
      kmsops.fortanix_dsm.backup_ship:
      vars:
        ansible_python_interpreter: "{{ store_python }}"
      register: shipped

    - name: Check that the backup was shipped
      ansible.builtin.assert:
        that: shipped.backups | map(attribute='published') | list == [true]
        quiet: true

- name: Record the state of the site
  hosts: all
  gather_facts: false
  tasks:
    - name: Copy the script that prints the state of the host
      ansible.builtin.copy:
        src: site
        dest: /var/tmp/wrong_use_site
        mode: '0700'

    - name: Save the state of the host
      ansible.builtin.shell:
        cmd: /var/tmp/wrong_use_site >/var/tmp/wrong_use_before
      changed_when: true

- name: Try to reset a member that only one source still lists
  hosts: dc3-n1
  gather_facts: false
  vars: &lab
    lab: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab"
  module_defaults:
    kmsops.fortanix_dsm.cluster_reset:
      because: removed
      host_role: dr
      confirm: dc3-n1
      expected_addresses: "{{ [dsm_address] }}"
      expected_serial: "{{ dsm_serial }}"
      accept: [LEDGER_MISSING]
  tasks:
    - name: Hide dc3-n1 from the node lists of the other members
      ansible.builtin.command:
        argv: ["{{ lab }}", fault, set, member-lies, --node, "{{ item }}", "hide=dc3-n1,{{ dsm_address }}"]
      loop: [dc1-n1, dc2-n1]
      delegate_to: localhost
      become: false
      changed_when: true

    - name: Gather the cluster state from the other members
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: "{{ item }}"
      loop: [dc1-n1, dc2-n1]

    - name: Reset the member while its own control plane lists it
      kmsops.fortanix_dsm.cluster_reset:
      failed_when: false
      register: own_control_plane

    - name: Reset the member while its own service responds
      kmsops.fortanix_dsm.cluster_reset:
        kubeconfig: /nonexistent
        api_address: "{{ dsm_address }}"
        api_host: "{{ dsm_service_name }}"
        ca_path: "{{ dsm_node_api_ca }}"
      failed_when: false
      register: own_service

    - name: Show dc3-n1 again in the node list of the first member
      ansible.builtin.command:
        argv: ["{{ lab }}", fault, clear, member-lies, --node, dc1-n1]
      delegate_to: localhost
      become: false
      changed_when: true

    - name: Gather the cluster state from the first member
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: dc1-n1

    - name: Reset the member while the first member lists it
      kmsops.fortanix_dsm.cluster_reset:
        kubeconfig: /nonexistent
        api_port: 1  # nothing listens there
      failed_when: false
      register: first_member

    - name: Show dc3-n1 only in the node list of the second member
      ansible.builtin.command:
        argv: "{{ [lab, 'fault'] + item }}"
      loop:
        - [clear, member-lies, --node, dc2-n1]
        - [set, member-lies, --node, dc1-n1, "hide=dc3-n1,{{ dsm_address }}"]
      delegate_to: localhost
      become: false
      changed_when: true

    - name: Gather the cluster state from both members
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: "{{ item }}"
      loop: [dc1-n1, dc2-n1]

    - name: Reset the member while the second member lists it
      kmsops.fortanix_dsm.cluster_reset:
        kubeconfig: /nonexistent
        api_port: 1  # nothing listens there
      failed_when: false
      register: second_member

    - name: Show dc3-n1 again in all node lists
      ansible.builtin.command:
        argv: ["{{ lab }}", fault, clear, member-lies]
      delegate_to: localhost
      become: false
      changed_when: true

    - name: Check the errors of the resets
      ansible.builtin.include_tasks:
        file: tasks/expect.yml
      vars:
        refusals:
          - {name: reset while its own control plane lists it, answer: "{{ own_control_plane }}", codes: [STILL_MEMBER]}
          - {name: reset while its own service answers, answer: "{{ own_service }}", codes: [STILL_MEMBER]}
          - {name: reset while one member lists it, answer: "{{ first_member }}", codes: [MEMBERSHIP_UNKNOWN, STILL_LISTED]}
          - {name: reset while the other member lists it, answer: "{{ second_member }}", codes: [MEMBERSHIP_UNKNOWN, STILL_LISTED]}

- name: Try to join and to create a cluster with invalid options
  hosts: dr1
  gather_facts: false
  module_defaults:
    kmsops.fortanix_dsm.cluster_join: &join
      peer: "{{ hostvars['dc1-n1'].dsm_address }}"
      token: fc853c.6fd193ba34870ddf
      members: "{{ groups['dsm_nodes'] + (groups['dsm_nodes'] | map('extract', hostvars, 'dsm_address') | list) }}"
    kmsops.fortanix_dsm.cluster_create:
      self_address: "{{ dsm_address }}/24"
      config: "{{ dsm_config_path }}"
      confirm: dr1
      host_role: dr
      expected_addresses: ["{{ dsm_address }}"]
      expected_serial: "{{ dsm_serial }}"
      run_id: wrong-use
      isolation:
        production_endpoints: [{address: "{{ hostvars['dc1-n1'].dsm_address }}"}]
  tasks:
    - name: Join with a malformed token and a typographic dash
      kmsops.fortanix_dsm.cluster_join:
        token: fc853c.6fd193ba34870ddfGO
        extra_args: ["\u2013\u2013force"]
      failed_when: false
      register: words

    - name: Join through an unused address
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ dsm_address | ansible.builtin.regex_replace('[0-9]+$', '99') }}"
        members: []
      failed_when: false
      register: no_host

    - name: Join through a host that is not a member
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ hostvars['store'].lab_address }}"
      failed_when: false
      register: no_member

    - name: Join through the address of the host itself
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ dsm_address }}"
      failed_when: false
      register: itself

    - name: Join a host that is a member of another cluster
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ hostvars['spare1'].dsm_address }}"
        members: []
      delegate_to: dc1-n1
      failed_when: false
      register: elsewhere

    - name: Gather the cluster state from a member
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: dc1-n1

    - name: Create a cluster through an alias that points to a member
      kmsops.fortanix_dsm.cluster_create:
      vars:
        ansible_host: "{{ hostvars['dc2-n1'].dsm_address }}"
      failed_when: false
      register: alias

    - name: Create a cluster with an unused address, without netmask, config.yaml and isolation
      kmsops.fortanix_dsm.cluster_create:
        self_address: "{{ dsm_address | ansible.builtin.regex_replace('[0-9]+$', '98') }}"
        config: /etc/dsm/absent.yaml
      failed_when: false
      register: no_mask

    - name: Check the errors of the joins and creates
      ansible.builtin.include_tasks:
        file: tasks/expect.yml
      vars:
        refusals:
          - {name: malformed token and a typographic dash, answer: "{{ words }}", codes: [ARGV_NOT_ASCII, TOKEN_MALFORMED]}
          - {name: peer unreachable, answer: "{{ no_host }}", codes: [PEER_UNREACHABLE]}
          - {name: peer not a member, answer: "{{ no_member }}", codes: [PEER_NOT_MEMBER, PEER_UNREACHABLE]}
          - {name: peer equal to self, answer: "{{ itself }}", codes: [PEER_IS_SELF]}
          - {name: host joined to another cluster, answer: "{{ elsewhere }}", codes: [FOREIGN_MEMBER]}
          - name: wrong host behind an alias
            answer: "{{ alias }}"
            codes:
              - ADDRESS_MISMATCH
              - ALREADY_MEMBER
              - CONFIRM_MISMATCH
              - NOT_ISOLATED
              - SELF_NOT_HERE
              - SERIAL_MISMATCH
              - STILL_LISTED
          - name: self without mask, no config.yaml, not isolated
            answer: "{{ no_mask }}"
            codes: [CONFIG_MISSING, NOT_ISOLATED, SELF_WITHOUT_MASK]

- name: Try an expired token, another release and an undeclared host
  hosts: spare2
  gather_facts: false
  module_defaults:
    kmsops.fortanix_dsm.cluster_join: *join
  tasks:
    - name: Create a token that expires immediately
      ansible.builtin.command:
        argv: [kubeadm, token, create, --ttl, 1s]
      environment: &kubeconfig
        KUBECONFIG: /etc/kubernetes/admin.conf
      delegate_to: dc1-n1
      changed_when: true
      register: short

    - name: Wait until the API server rejects the token
      ansible.builtin.uri:
        url: "https://{{ hostvars['dc1-n1'].dsm_address }}:6443/api"
        headers: {Authorization: "Bearer {{ short.stdout }}"}
        validate_certs: false
        status_code: 401
      register: asked
      until: asked.status == 401
      retries: 30
      delay: 1

    - name: Join with the expired token and its expiry time
      kmsops.fortanix_dsm.cluster_join:
        token: "{{ short.stdout }}"
        token_expires: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(now().timestamp() - 2, utc=true) }}"
      failed_when: false
      register: known

    - name: Join with the expired token without its expiry time
      kmsops.fortanix_dsm.cluster_join:
        token: "{{ short.stdout }}"
      failed_when: false
      register: unknown

    - name: Create a valid token
      kmsops.fortanix_dsm.join_token:
        run_id: wrong-use
      delegate_to: dc1-n1
      register: good

    - name: Install another release on this host
      ansible.builtin.replace:
        path: &node_json "/run/kmsops-lab/nodes/spare2/etc-standin/node.json"
        regexp: '"version": "5\.4[^"]*"'
        replace: '"version": "5.6.2919-standin"'
        unsafe_writes: true
      delegate_to: localhost
      become: false

    - name: Join with another release and both versions given
      kmsops.fortanix_dsm.cluster_join:
        token: "{{ good.token }}"
        own_version: 5.6.2919-standin
        cluster_version: "{{ hostvars['store'].production.cluster.version }}"
      failed_when: false
      register: release_known

    - name: Join with another release and no version given
      kmsops.fortanix_dsm.cluster_join:
        token: "{{ good.token }}"
      failed_when: false
      register: release_unknown

    - name: Install the cluster's release again
      ansible.builtin.replace:
        path: *node_json
        regexp: '"version": "5\.6[^"]*"'
        replace: '"version": "{{ hostvars["store"].production.cluster.version }}"'
        unsafe_writes: true
      delegate_to: localhost
      become: false

    - name: Delete the expired token
      ansible.builtin.command:
        argv: [kubeadm, token, delete, "{{ short.stdout[:6] }}"]
      environment: *kubeconfig
      delegate_to: dc1-n1
      changed_when: true
      failed_when: false

    - name: Delete the valid token
      kmsops.fortanix_dsm.join_token:
        run_id: wrong-use
        state: absent
      delegate_to: dc1-n1

    - name: Prepare an undeclared host while another host is confirmed
      block:
        - name: Prepare the host
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.dr_node
          vars:
            dr_node_members: "{{ groups['dsm_nodes'] }}"
            dr_node_hosts: "{{ groups['dsm_dr_nodes'] }}"
            dr_node_store: store
      rescue:
        - name: Check that the error gives both reasons
          ansible.builtin.assert:
            that:
              - "'HOST_NOT_DECLARED: ' in ansible_failed_result.msg"
              - "'CONFIRM_OTHER_HOST: ' in ansible_failed_result.msg"
              - "'Fix: ' in ansible_failed_result.msg"
            success_msg: "{{ ansible_failed_result.msg }}"
            fail_msg: "answered with {{ ansible_failed_result }}"

        - name: Record that the host was refused
          ansible.builtin.set_fact:
            not_declared: true

    - name: Check the errors of the joins
      ansible.builtin.include_tasks:
        file: tasks/expect.yml
      vars:
        refusals:
          - {name: expired token, answer: "{{ known }}", codes: [TOKEN_EXPIRED]}
          - {name: expired token (expiry unknown), answer: "{{ unknown }}", codes: [JOIN_FAILED], tried: true}
          - {name: another release, answer: "{{ release_known }}", codes: [VERSION]}
          - {name: another release (not known), answer: "{{ release_unknown }}", codes: [JOIN_FAILED], tried: true}

    - name: Check that the undeclared host was refused and no result contains a token
      ansible.builtin.assert:
        that:
          - not_declared is defined
          - short.stdout not in (known | string) ~ unknown
          - good.token not in (release_known | string) ~ release_unknown
        quiet: true

- name: Try to ship with invalid backups, sources and stores
  hosts: dsm_store
  gather_facts: false
  module_defaults: *defaults
  vars:
    <<: [*shipping, *lab]
    ansible_python_interpreter: "{{ store_python }}"
    landing_directory: "{{ source.path | dirname }}"
  tasks:
    - name: Deliver an empty, a truncated and a growing backup
      ansible.builtin.shell:
        cmd: |
          set -euo pipefail
          : >empty.tar.gz
          head -c 90000 good.tar.gz >cut.tar.gz
          touch -d '-9 minutes' empty.tar.gz cut.tar.gz
          systemd-run --quiet --unit=growing /bin/bash -c 'while sleep 0.2; do date >>"{{ landing_directory }}/growing.bin"; done'
        chdir: "{{ landing_directory }}"
        executable: /bin/bash
      delegate_to: landing
      vars:
        ansible_python_interpreter: /usr/bin/python3
      changed_when: true

    - name: Ship the invalid backups
      kmsops.fortanix_dsm.backup_ship:
      failed_when: false
      register: bad

    - name: Delete the invalid backups and deliver another good one
      ansible.builtin.shell:
        cmd: |
          set -euo pipefail
          systemctl stop growing
          rm -f empty.tar.gz cut.tar.gz growing.bin
          head -c 200000 /dev/urandom >/tmp/rows
          tar -C /tmp -czf more.tar.gz rows
          touch -d '-8 minutes' more.tar.gz
        chdir: "{{ landing_directory }}"
        executable: /bin/bash
      delegate_to: landing
      vars:
        ansible_python_interpreter: /usr/bin/python3
      changed_when: true

    - name: Ship a backup that belongs to another cluster
      kmsops.fortanix_dsm.backup_ship:
        identify_argv: [/bin/echo, "{{ '0' * 64 }}", "{path}"]
      failed_when: false
      register: foreign

    - name: Ship to the store of another cluster
      kmsops.fortanix_dsm.backup_ship:
        cluster: "{{ cluster | combine({'fingerprint': '0' * 64}) }}"
      failed_when: false
      register: another

    - name: Ship from a port without SSH
      kmsops.fortanix_dsm.backup_ship:
        sources: ["{{ source | combine({'port': 2}) }}"]
      failed_when: false
      register: no_ssh

    - name: Ship with a Python without paramiko
      kmsops.fortanix_dsm.backup_ship:
      vars:
        ansible_python_interpreter: /usr/bin/python3
      failed_when: false
      register: no_paramiko

    - name: Fill the disk of the store
      ansible.builtin.command:
        argv: ["{{ lab }}", disk-full, store]
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      changed_when: true

    - name: Ship to a full store
      kmsops.fortanix_dsm.backup_ship:
      failed_when: false
      register: full

    - name: Free the disk and change the SSH host key of the delivery host
      ansible.builtin.shell:
        cmd: |
          set -euo pipefail
          '{{ lab }}' disk-full store --clear
          '{{ lab }}' shell landing <<'END'
          cd /etc/ssh && mkdir kept && mv ssh_host_ed25519_key* kept/
          ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key && systemctl restart ssh
          END
        executable: /bin/bash
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      changed_when: true

    - name: Ship from a host with a changed host key
      kmsops.fortanix_dsm.backup_ship:
      failed_when: false
      register: changed_key

    - name: Restore the SSH host key of the delivery host
      ansible.builtin.shell:
        cmd: |
          '{{ lab }}' shell landing <<'END'
          cd /etc/ssh && mv kept/* . && rmdir kept && systemctl restart ssh
          END
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      changed_when: true

    - name: Delete the other backup
      ansible.builtin.file:
        path: "{{ landing_directory }}/more.tar.gz"
        state: absent
      delegate_to: landing
      vars:
        ansible_python_interpreter: /usr/bin/python3

    - name: Check the errors of the transfers
      ansible.builtin.include_tasks:
        file: tasks/expect.yml
      vars:
        refusals:
          - {name: "empty, truncated and growing backup", answer: "{{ bad }}", codes: [GROWING, TRUNCATED, ZERO_LENGTH], as: SHIP_INCOMPLETE}
          - {name: foreign backup, answer: "{{ foreign }}", codes: [FOREIGN], as: SHIP_INCOMPLETE}
          - {name: store of another cluster, answer: "{{ another }}", codes: [ANOTHER_CLUSTER]}
          - {name: SSH refused, answer: "{{ no_ssh }}", codes: [SSH_REFUSED], as: SHIP_INCOMPLETE}
          - {name: no paramiko, answer: "{{ no_paramiko }}", codes: [NO_PARAMIKO]}
          - {name: store full, answer: "{{ full }}", codes: [STORE_FULL], as: SHIP_INCOMPLETE}
          - {name: host key changed, answer: "{{ changed_key }}", codes: [HOST_KEY_CHANGED], as: SHIP_INCOMPLETE}

- name: Fail if an error was not as expected
  hosts: all
  gather_facts: false
  tasks:
    - name: Check the list of wrong answers
      ansible.builtin.assert:
        that: wrong_answers | default([]) | length == 0
        fail_msg: "{{ wrong_answers | default([]) }}"
        quiet: true
