# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A site's task file can end a play without an error, for example with meta: end_host in a file that it includes.
# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Check that the run has reached its goal
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  tasks:
    - name: Fail if steps remain
      kmsops.fortanix_dsm.goal_check:
        hosts: "{{ ansible_play_hosts }}"
      no_log: false
      run_once: true
