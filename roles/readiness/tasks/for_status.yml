# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for the cluster_status playbook, which has checked the inventory and observed the site.
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: readiness
  no_log: false
  register: __dsm_call

- name: Query the hosts and assess the store's records
  ansible.builtin.import_tasks: assess.yml

- name: Show the verdict
  kmsops.fortanix_dsm.backup_outlook:
    found: "{{ readiness_found }}"
  no_log: false
