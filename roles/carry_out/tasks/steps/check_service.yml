# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CheckServiceTasks.
- name: Write a new canary value on the host
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_step.endpoint }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: written
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  changed_when: false
  when: "'dsm_api_key' | kmsops.fortanix_dsm._setting | length > 0"
  register: carry_out_written
  until: carry_out_written is not failed
  retries: "{{ __carry_out_step.retries }}"
  delay: 5

- name: Read the value as clients do
  ansible.builtin.import_tasks: ../redirect/read_canary_as_client.yml
