# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The old production cluster and a restored cluster have the same canary keys. Only a new value shows which one clients reach.
- name: Write a new canary value on the host
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ carry_out_plan.around.canary_address }}"
      host: "{{ __carry_out_service_name }}"
      port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: written
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: false
  changed_when: false
  failed_when: false
  register: carry_out_written

- name: Read the canary as clients do
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_service }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: proved
    timeout: "{{ carry_out_plan.around.service_was_silent | ternary(3, omit) }}"
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: false
  failed_when: false
  when: carry_out_written.writing is defined
