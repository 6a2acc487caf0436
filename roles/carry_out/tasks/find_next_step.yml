# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for playbooks that do not execute a plan.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Find the site's next step
  ansible.builtin.import_tasks: observe/outlook.yml
