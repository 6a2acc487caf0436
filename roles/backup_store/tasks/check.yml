# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for playbooks that do not carry out the plan.
- name: Compute the plan
  ansible.builtin.import_tasks: plan.yml
  vars:
    __backup_store_only_checks: true

- name: Run the preflight checks
  ansible.builtin.import_tasks: preflight.yml
