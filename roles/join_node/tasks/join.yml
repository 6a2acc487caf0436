# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: join_node
  when: "'join_node' | kmsops.fortanix_dsm._is_called_directly"

- name: Find a member to join through
  ansible.builtin.include_tasks: find_member.yml
  when: not (join_node_member and join_node_peer)

- name: Read the node's DSM version
  ansible.builtin.import_tasks: release.yml

- name: Clear the state of any earlier join in this play
  ansible.builtin.set_fact:
    # Read here, so that an ambiguous duration is refused before the join begins.
    __join_node_timeout: "{{ 'join_node_timeout' | kmsops.fortanix_dsm._seconds }}"
    __join_node_object_timeout: "{{ 'join_node_object_timeout' | kmsops.fortanix_dsm._seconds }}"
    __join_node_approval_interval: "{{ 'join_node_approval_interval' | kmsops.fortanix_dsm._seconds }}"
    __join_node_started: {}
    __join_node_joined: {}
    __join_node_waited: 0

- name: Join the node and delete the token
  block:
    - name: Get a join token on {{ __join_node_member }}
      kmsops.fortanix_dsm.join_token:
        kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
        min_ttl: "{{ join_node_token_ttl }}"
        state: present
      delegate_to: "{{ __join_node_member }}"
      register: __join_node_token
      no_log: true

    - name: Start the join
      ansible.builtin.import_tasks: start.yml

    - name: Wait for the node while monitoring the join
      ansible.builtin.import_tasks: await_node.yml

    - name: Set the node's data centre label
      kmsops.fortanix_dsm.datacenter_label:
        labels: "{{ join_node_labels | combine({__join_node_name: __join_node_datacenter}) }}"
        accept: "{{ 'join_node_accept' | kmsops.fortanix_dsm._option }}"
      delegate_to: "{{ __join_node_member }}"
      when: __join_node_datacenter | length > 0
      vars:
        __dsm_node_options: true

    - name: Wait until the node reports that it has joined (at most {{ join_node_timeout | kmsops.fortanix_dsm._format_duration_setting }})
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ __join_node_peer }}"
        token: "{{ __join_node_token.token }}"
        token_expires: "{{ __join_node_token.expires | default(omit, true) }}"
        members: "{{ join_node_members }}"
        node_name: "{{ __join_node_name }}"
        datacenter: "{{ (__join_node_datacenter | length > 0) | ternary(__join_node_datacenter, omit) }}"
        own_version: "{{ __join_node_release.stdout | default(omit, true) }}"
        cluster_version: "{{ (__join_node_version | length > 0) | ternary(__join_node_version, omit) }}"
        trial: "{{ (join_node_trial | length > 0) | ternary(join_node_trial, omit) }}"
        serving: "{{ join_node_serving }}"
        guest: "{{ join_node_guest }}"
        accept: "{{ 'join_node_accept' | kmsops.fortanix_dsm._option }}"
        extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
        timeout: "{{ join_node_timeout }}"
        wait: true
        expected_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting(join_node_host) | default(omit, true) }}"
      delegate_to: "{{ join_node_host }}"
      register: __join_node_joined
      until: __join_node_joined.state | default('') != 'awaiting_approval'
      retries: "{{ (__join_node_timeout | int) // __join_node_approval_interval | int }}"
      delay: "{{ __join_node_approval_interval }}"
      vars: {__dsm_node_options: true}

    - name: Wait until the cluster reports the node as healthy (at most {{ join_node_timeout | kmsops.fortanix_dsm._format_duration_setting }})
      kmsops.fortanix_dsm.cluster_wait_for:
        condition: "{{ __join_node_condition }}"
        node: "{{ (__join_node_condition == 'member_ready') | ternary(__join_node_name, omit) }}"
        timeout: "{{ join_node_timeout }}"
      delegate_to: "{{ __join_node_member }}"
      loop:
        - "{{ 'join_node_serving' | kmsops.fortanix_dsm._option | ternary('member_ready', 'ring_normal') }}"
        - "{{ (__join_node_down | length > 0) | ternary('health_quorum', 'health_all') }}"
      loop_control:
        loop_var: __join_node_condition
      vars:
        __dsm_node_options: {api_address: "{{ __join_node_peer }}"}
  always:
    - name: Delete the join token
      kmsops.fortanix_dsm.join_token:
        kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
        token: "{{ __join_node_token.token }}"
        state: absent
      delegate_to: "{{ __join_node_member }}"
      when:
        - __join_node_token.token is defined
        - __join_node_token.created_by_us | default(false)
        - (__join_node_joined | default(__join_node_started, true)).state | default('absent') not in __join_node_pending
      no_log: true

- name: Return the details of the join
  ansible.builtin.set_fact:
    join_node_result:
      joined_at: "{{ __join_node_joined.joined_at }}"
      version: "{{ __join_node_joined.version }}"
      host: "{{ __join_node_joined.host }}"
      # Unlike the host's addresses, these identify the node. A bridge such as docker0 has the same address on every host.
      addresses: "{{ (__join_node_joined.node | default({}, true)).addresses | default([]) }}"
      host_id: "{{ (__join_node_joined.node | default({}, true)).host_id | default('', true) }}"
