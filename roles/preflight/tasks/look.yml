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

- name: Check the configuration file
  ansible.builtin.stat:
    path: "{{ preflight_config_path }}"
    get_checksum: false
    get_attributes: false
    get_mime: false
  when:
    - preflight_config_path | length > 0
    - __preflight_python.rc | default(1) == 0
  register: __preflight_config
