# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The isolation of the lab lets the store through, so no run sees it. A wipe of the recovery on dr1 then needs the token that its refusal prints.
- name: Make the token of the cluster on the DR node
  hosts: dr1
  gather_facts: false
  become: true
  tasks:
    - name: Read its fingerprint
      kmsops.fortanix_dsm.cluster_info:
      register: on_dr_node

    - name: Keep the token for later plays
      ansible.builtin.set_fact:
        token: "WAS_OPENED:{{ on_dr_node.fingerprint[:32] }}:{{ now(utc=true, fmt='%Y-%m-%d') }}"
      delegate_to: localhost
      delegate_facts: true
