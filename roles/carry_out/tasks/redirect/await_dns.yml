# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# In a move, the old nodes also have the canary, so reading it does not prove that clients have moved.
- name: Wait until the service name no longer points to the old nodes
  kmsops.fortanix_dsm.health_info:
    endpoints: []
    service_name: "{{ __carry_out_settings.service_name }}"
    service_port: "{{ __carry_out_step.service_port }}"
    timeout: 3
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  register: __carry_out_led
  until: __carry_out_led.endpoints | default([]) | map(attribute='address') | intersect(__carry_out_step.leaving) | length == 0
  retries: "{{ __carry_out_step.retries }}"
  delay: 5
  # The next task or the next plan reports the fix.
  ignore_errors: true

- name: Stop because the service name still points to the old nodes
  ansible.builtin.include_tasks: redirect/keep_waiting.yml
  when: __carry_out_step.has_manual_step and __carry_out_led is failed
