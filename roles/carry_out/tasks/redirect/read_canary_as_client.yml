# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that clients read the new canary value
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_step.service }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: proved
    expected: "{{ carry_out_written.writing }}"
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  when: carry_out_written.writing is defined
  vars:
    ansible_become: null
    __dsm_waits_for_site: true
  register: carry_out_proof
  until: carry_out_proof is not failed
  retries: "{{ __carry_out_step.retries }}"
  delay: 5
