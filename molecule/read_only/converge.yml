# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Clients reach DSM at the address of their own site.
- name: Write a canary before the outage
  hosts: dc2-n1
  gather_facts: false
  module_defaults: &canary
    kmsops.fortanix_dsm.canary:
      endpoint:
        address: "{{ lab_site_address }}"
        host: "dsm-{{ dsm_datacenter }}.lab.test"
      ca_path: "{{ dsm_api_ca }}"
      api_key: "{{ dsm_api_key }}"
  tasks:
    - name: Write the canary
      kmsops.fortanix_dsm.canary:
        state: written
      delegate_to: localhost
      become: false

- name: Cut the power of the larger data centre
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Cut the power of each node
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", power, cut, "{{ item }}"]
      loop: [dc1-n1, dc1-n2]
      changed_when: true

- name: Read through the remaining site
  hosts: dc2-n1
  gather_facts: false
  module_defaults: *canary
  tasks:
    # The database detects the loss after some seconds.
    - name: Decrypt and verify the canary
      kmsops.fortanix_dsm.canary:
        state: proved
      delegate_to: localhost
      become: false
      register: read
      until: read is not failed
      retries: 20
      delay: 2

- name: Show the state of the cluster
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.cluster_status

- name: Check that the remaining site is read-only
  hosts: dc2-n1
  gather_facts: false
  module_defaults: *canary
  tasks:
    - name: Check the state of the cluster
      ansible.builtin.assert:
        that: cluster_status_found.state == 'read_only'
        fail_msg: "{{ cluster_status_found.report }}"

    - name: Check that a write is refused
      kmsops.fortanix_dsm.canary:
        state: written
      delegate_to: localhost
      become: false
      register: written
      failed_when: written is not failed

- name: Restore the power of the larger data centre
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Restore the power of each node
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", power, 'on', "{{ item }}"]
      loop: [dc1-n1, dc1-n2]
      changed_when: true

- name: Wait until the nodes have rejoined
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.recover_nodes

- name: Write a canary after the outage
  hosts: dc2-n1
  gather_facts: false
  module_defaults: *canary
  tasks:
    - name: Write the canary
      kmsops.fortanix_dsm.canary:
        state: written
      delegate_to: localhost
      become: false
