# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The plan module requires this playbook to have run earlier in the same run.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml
