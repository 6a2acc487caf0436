# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the canary can be written in production
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ carry_out_plan.probes.canary.endpoint }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: written
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: true
  changed_when: false
  failed_when: false
  diff: false
  register: carry_out_canary
