# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Count the time
  ansible.builtin.set_fact:
    __join_node_waited: "{{ __join_node_waited | int + __join_node_turn | int }}"

- name: Fail if the command on the node has failed
  ansible.builtin.import_tasks: start.yml

- name: Fail if the time is over
  ansible.builtin.fail:
    msg: >-
      TIMED_OUT: {{ join_node_name }} has not appeared in Kubernetes within {{ __join_node_object_timeout }} s. Its command said last:
      {{ (__join_node_started.vendor_words | default('nothing', true))[-300:] | trim | kmsops.fortanix_dsm._quote_output }}
      What to do: have the node approved if it waits for
      that, then run this again, which attaches to the join.
  no_log: false
  when: __join_node_waited | int >= __join_node_object_timeout | int

- name: Go on waiting
  ansible.builtin.include_tasks: await_node.yml
