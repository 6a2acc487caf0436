# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that clients read the new canary value
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_service }}"
    ca_path: "{{ __carry_out_api_ca }}"
    api_key: "{{ __carry_out_api_key }}"
    name: "{{ __carry_out_canary_name }}"
    state: proved
    expected: "{{ carry_out_written.writing }}"
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  when: (carry_out_written | default({})).writing is defined
  vars:
    ansible_become: null
    __dsm_waits_for_site: true
  register: carry_out_proof
  until: carry_out_proof is not failed
  retries: "{{ 'carry_out_timeout' | kmsops.fortanix_dsm._seconds(whole=true) // 5 }}"
  delay: 5
