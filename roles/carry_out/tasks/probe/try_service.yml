# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The old production cluster and a restored cluster have the same canary keys. Only a new value shows which one clients reach.
- name: Write a new canary value on the host
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ carry_out_plan.probes.service.endpoint }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: written
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: false
  changed_when: false
  failed_when: false
  register: carry_out_written

- name: Read the canary as clients do
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ carry_out_plan.probes.service.service }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: proved
    timeout: "{{ carry_out_plan.probes.service.timeout | default(omit, true) }}"
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: false
  failed_when: false
  when: carry_out_written.writing is defined
