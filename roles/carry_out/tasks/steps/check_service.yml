# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write a new canary value on the host
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_endpoint }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: written
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  changed_when: false
  when: __carry_out_api_key | length > 0
  register: carry_out_written
  until: carry_out_written is not failed
  retries: "{{ 'carry_out_timeout' | kmsops.fortanix_dsm._seconds(whole=true) // 5 }}"
  delay: 5

- name: Read the value as clients do
  ansible.builtin.import_tasks: ../redirect/read_canary_as_client.yml
