# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Inspect the host
  ansible.builtin.import_tasks: look.yml

- name: Show warnings
  kmsops.fortanix_dsm.show:
    warning: "{{ __preflight_warnings }}"
  no_log: false
  when: __preflight_warnings | length > 0

- name: Fail if a preflight check failed
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __preflight_reasons }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
    notes: "{{ preflight_notes }}"
  no_log: false
  when: __preflight_reasons | length > 0
