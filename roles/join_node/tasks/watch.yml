# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Update the elapsed time
  ansible.builtin.set_fact:
    __join_node_waited: "{{ __join_node_waited | int + __join_node_turn | int }}"

- name: Fail if the command on the node has failed
  ansible.builtin.import_tasks: start.yml
  vars: {__join_node_is_running: true}

- name: Fail if the timeout has expired
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: TIMED_OUT
        message: >-
          {{ __join_node_plan.node }} has not appeared in Kubernetes within {{ __join_node_plan.object_timeout | int }} s. Last output of the join command:
          {{ (__join_node_started.vendor_words | default('nothing', true))[-300:] | trim | kmsops.fortanix_dsm._quote_output }}
        ways:
          - if the node is waiting for approval, have it approved
          - {text: "then rerun the playbook, which will attach to the running join", command: {playbook: THIS_RUN}}
    is_refusal: false
  no_log: false
  when: __join_node_waited | int >= __join_node_plan.object_timeout | int

- name: Continue waiting
  ansible.builtin.include_tasks: await_node.yml
  when: __dsm_call.is_preview or inventory_hostname | kmsops.fortanix_dsm._may_change
