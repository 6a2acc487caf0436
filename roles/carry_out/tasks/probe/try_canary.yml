# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the canary can be written in production
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ carry_out_plan.production.address }}"
      host: "{{ __carry_out_service_name | default(omit, true) }}"
      port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: written
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: true
  changed_when: false
  failed_when: false
  diff: false
  register: carry_out_canary
