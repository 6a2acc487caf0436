# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Used by check_setup. Collects the reasons for which main.yml would stop the playbook in __dsm_checked_playbook.
- name: Inspect the host
  ansible.builtin.import_tasks: look.yml

- name: Record the playbook's refusals
  ansible.builtin.set_fact:
    __preflight_collected: "{{ __preflight_collected | default([]) + [{'playbook': __dsm_checked_playbook, 'reasons': __preflight_reasons}] }}"
