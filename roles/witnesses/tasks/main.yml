# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the cluster state on every member
  kmsops.fortanix_dsm.member_query:
    one_of: "{{ witnesses_one_is_enough | ternary(witnesses_members, []) }}"
  delegate_to: "{{ __dsm_member }}"
  loop: "{{ witnesses_members }}"
  loop_control:
    loop_var: __dsm_member
  vars:
    ansible_ssh_timeout: "{{ 'witnesses_connect_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"

- name: Select the first healthy member
  kmsops.fortanix_dsm.member_choice:
    members: "{{ witnesses_members }}"
  register: __witnesses_chosen

- name: Return the member and its cluster
  ansible.builtin.set_fact:
    witnesses_member: "{{ __witnesses_chosen.member }}"
    witnesses_address: "{{ __witnesses_chosen.address }}"
    witnesses_cluster: "{{ __witnesses_chosen.cluster }}"
    witnesses_problems: "{{ __witnesses_chosen.problems }}"
