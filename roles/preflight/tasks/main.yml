# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Uses raw, because modules need a suitable Python. The version gets a line of its own, whatever a login prints before it.
- name: Check the Python version
  ansible.builtin.raw: "{{ preflight_python | quote }} -c 'import sys; print(); print(\"%d.%d\" % sys.version_info[:2])'"
  changed_when: false
  failed_when: false
  check_mode: false
  # If there are refusals, they give better advice about an unreachable host than the connection error does.
  # A back-out can remove an unreachable host from production.
  ignore_unreachable: "{{ preflight_reasons | length > 0 or carry_out_goal.goal | default('') == 'back_out' }}"
  any_errors_fatal: false
  register: __preflight_python

- name: Check the requirements and show any warnings
  kmsops.fortanix_dsm.preflight_check:
    python: "{{ __preflight_python }}"
    confirm: "{{ __preflight_confirm }}"
    host_name: "{{ __preflight_host_name }}"
    collect_for: "{{ __dsm_checked_playbook | default('') }}"
  no_log: false
  register: __preflight_checked

# With __dsm_checked_playbook, check_setup collects the reasons instead.
- name: Fail if a preflight check failed
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __preflight_checked.reasons }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
    notes: "{{ preflight_notes }}"
  no_log: false
  when: __preflight_checked.reasons | length > 0
