# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The entry for playbooks that carry out no plan.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Find the next step of the site
  ansible.builtin.import_tasks: observe/outlook.yml
