# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Supplies the site's state and next step to the summary. Nothing here can fail a run.
- name: Query the site again
  ansible.builtin.import_tasks: ask_all.yml
  vars:
    __carry_out_ask: {reuse: "{{ 0 if __carry_out_has_changed | default(false) else 60 }}"}

- name: Determine the state of the site and the next step
  kmsops.fortanix_dsm.site_outlook:
    store: "{{ __carry_out_settings.store }}"
    failed_goal: "{{ carry_out_goal.goal | default('') }}"
    has_changed: "{{ __carry_out_has_changed | default(false) }}"
    wrote_inventory: "{{ __carry_out_wrote_inventory | default(false) }}"
    needs_step: "{{ __carry_out_needs_step | default(false) }}"
  no_log: false
  register: __dsm_outlook  # noqa: var-naming[no-role-prefix]
