# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# For check_setup: keeps the reasons for which main.yml would stop the playbook __dsm_checked_playbook.
- name: Look at the host
  ansible.builtin.import_tasks: look.yml

- name: Save what the playbook would refuse
  ansible.builtin.set_fact:
    __preflight_collected: "{{ __preflight_collected | default([]) + [{'playbook': __dsm_checked_playbook, 'reasons': __preflight_reasons}] }}"
