# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the cluster state on every member
  kmsops.fortanix_dsm.member_query:
    one_of: "{{ peer_query_one_is_enough | ternary(peer_query_members, []) }}"
  delegate_to: "{{ __dsm_member }}"
  loop: "{{ peer_query_members }}"
  loop_control:
    loop_var: __dsm_member
  vars:
    ansible_ssh_timeout: "{{ 'peer_query_connect_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"

- name: Select the first healthy member
  kmsops.fortanix_dsm.member_choice:
    members: "{{ peer_query_members }}"
  register: __peer_query_chosen

- name: Return the member and its cluster
  ansible.builtin.set_fact:
    peer_query_member: "{{ __peer_query_chosen.member }}"
    peer_query_address: "{{ __peer_query_chosen.address }}"
    peer_query_cluster: "{{ __peer_query_chosen.cluster }}"
    peer_query_problems: "{{ __peer_query_chosen.problems }}"
