# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if no phase is requested
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: PHASE_MISSING
        message: none of the probe's three phases was specified
        ways:
          - text: "run the phases in order: prepare while writes work, probe once the cluster is read-only, and clean afterwards. To start"
            command: {playbook: THIS_RUN, variables: {dsm_probe_phase: prepare}}
  no_log: false
  when: "'dsm_probe_phase' | kmsops.fortanix_dsm._setting | length == 0"

- name: Run the requested phase of the probe
  kmsops.fortanix_dsm.read_only_probe:
    phase: "{{ 'dsm_probe_phase' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    endpoint:
      address: "{{ 'dsm_probe_address' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
      port: >-
        {{ 'dsm_probe_port' | kmsops.fortanix_dsm._setting
         | default('dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port, true) }}
      host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    ca_path: >-
      {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
         | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) | default(omit, true) }}
    timeout: "{{ 'dsm_probe_timeout' | kmsops.fortanix_dsm._setting }}"
    state_file: "{{ 'dsm_probe_state_file' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    api_key: "{{ 'dsm_probe_api_key' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    user: "{{ 'dsm_probe_user' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    password: "{{ 'dsm_probe_password' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    account_id: "{{ 'dsm_probe_account_id' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    system_user: "{{ 'dsm_probe_system_user' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    system_password: "{{ 'dsm_probe_system_password' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    invite_email: "{{ 'dsm_probe_invite_email' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    opt_in: "{{ 'dsm_probe_opt_in' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
    go_on: "{{ 'dsm_probe_go_on' | kmsops.fortanix_dsm._setting }}"
  register: __dsm_probed

- name: Show the result
  kmsops.fortanix_dsm.show:
    result: "{{ [] if ansible_check_mode else 'The ' ~ 'dsm_probe_phase' | kmsops.fortanix_dsm._setting ~ ' phase has finished.' }}"
    table: "{{ __dsm_probed.report | join('\n') }}"
  no_log: false

- name: Save the result as JSON
  ansible.builtin.copy:
    content: "{{ {'phase': dsm_probe_phase, 'rows': __dsm_probed.rows, 'counts': __dsm_probed.counts,
      'break_glass': __dsm_probed.break_glass} | to_nice_json }}\n"
    dest: "{{ dsm_probe_report_file }}"
    mode: "0600"
  when: "'dsm_probe_report_file' | kmsops.fortanix_dsm._setting | length > 0"
