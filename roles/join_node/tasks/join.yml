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

- name: Determine the arguments and the node's DSM version
  ansible.builtin.import_tasks: plan.yml

- name: Clear the state of any earlier join in this play
  ansible.builtin.set_fact:
    __join_node_started: {}
    __join_node_joined: {}
    __join_node_waited: 0

- name: Join the node and delete the token
  block:
    - name: Get a join token on {{ __join_node_plan.member }}
      kmsops.fortanix_dsm.join_token:
        min_ttl: "{{ join_node_token_ttl }}"
        state: present
      delegate_to: "{{ __join_node_plan.member }}"
      register: __join_node_token
      no_log: true

    - name: Start the join
      ansible.builtin.import_tasks: start.yml
      vars: {__join_node_is_running: false}

    - name: Wait for the node while monitoring the join
      ansible.builtin.import_tasks: await_node.yml

    - name: Set the node's data centre label
      kmsops.fortanix_dsm.datacenter_label:
        labels: "{{ __join_node_plan.labels }}"
        accept: "{{ __join_node_plan.accept }}"
      delegate_to: "{{ __join_node_plan.member }}"
      when: __join_node_plan.datacenter | length > 0

    - name: Wait until the node reports that it has joined (at most {{ join_node_timeout | kmsops.fortanix_dsm._format_duration_setting }})
      kmsops.fortanix_dsm.cluster_join:
        peer: "{{ __join_node_plan.peer }}"
        members: "{{ join_node_members }}"
        node_name: "{{ __join_node_plan.node }}"
        expected_serial: "{{ __join_node_plan.serial }}"
        own_version: "{{ __join_node_release.stdout | default(omit, true) }}"
        cluster_version: "{{ __join_node_plan.version | default(omit, true) }}"
        guest: "{{ join_node_guest }}"
        accept: "{{ __join_node_plan.accept }}"
        extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
        token: "{{ __join_node_token.token }}"
        token_expires: "{{ __join_node_token.expires | default(omit, true) }}"
        datacenter: "{{ __join_node_plan.datacenter | default(omit, true) }}"
        trial: "{{ join_node_trial | default(omit, true) }}"
        serving: "{{ join_node_serving }}"
        timeout: "{{ join_node_timeout }}"
        wait: true
      delegate_to: "{{ join_node_host }}"
      register: __join_node_joined
      until: __join_node_joined.state | default('') != 'awaiting_approval'
      retries: "{{ __join_node_plan.approval_retries }}"
      delay: "{{ __join_node_plan.approval_interval }}"

    - name: Wait until the cluster reports the node as healthy (at most {{ join_node_timeout | kmsops.fortanix_dsm._format_duration_setting }})
      kmsops.fortanix_dsm.cluster_wait_for:
        condition: "{{ __join_node_wait.condition }}"
        node: "{{ __join_node_wait.node | default(omit, true) }}"
        api_address: "{{ __join_node_plan.peer }}"
        timeout: "{{ join_node_timeout }}"
      delegate_to: "{{ __join_node_plan.member }}"
      loop: "{{ __join_node_plan.waits }}"
      loop_control:
        loop_var: __join_node_wait
        label: "{{ __join_node_wait.condition }}"
  always:
    # While the join is running, the token is still needed. The next run attaches to the join and deletes the token.
    - name: Delete the join token
      kmsops.fortanix_dsm.join_token:
        token: "{{ __join_node_token.token }}"
        state: absent
      delegate_to: "{{ __join_node_plan.member }}"
      when:
        - __join_node_token.token is defined
        - __join_node_token.created_by_us | default(false)
        - (__join_node_joined | default(__join_node_started, true)).state | default('absent') not in ['joining', 'awaiting_approval']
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
