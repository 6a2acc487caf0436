# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The "nsupdate" step: points a name at the nodes in dsm_step only, using dynamic DNS with a TSIG key.
- name: Redirect clients by dynamic DNS
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __carry_out_records: "{{ dsm_step | kmsops.fortanix_dsm._build_dns_records }}"
    # Older versions of the module do not accept a host name.
    __carry_out_dns_server: "{{ dsm_step.settings.server | trim | kmsops.fortanix_dsm._resolve_host_address }}"
    __carry_out_dns_login: &login
      server: "{{ __carry_out_dns_server }}"
      port: "{{ dsm_step.settings.port | default(53, true) }}"
      key_name: "{{ dsm_step.settings.key_name | trim }}"
      key_secret: "{{ dsm_step.settings.key_secret | string | split | join }}"
      key_algorithm: "{{ dsm_step.settings.key_algorithm | default('hmac-sha256', true) | trim | lower }}"
  block:
    - name: Check the dynamic DNS settings
      ansible.builtin.fail:
        msg: "{{ __carry_out_records.problem }}"
      no_log: false
      when: __carry_out_records.problem | length > 0

    - name: Check that the DNS server has an address
      ansible.builtin.fail:
        msg: The controller cannot resolve {{ dsm_step.settings.server }}. Set server to its IP address.
      no_log: false
      when: __carry_out_dns_server | length == 0

    - name: Read the records
      block:
        # This does not remove anything. It is the only way to make the module distinguish a missing record from a rejected key.
        - name: Query the DNS server for the name's records
          community.general.nsupdate:
            <<: &record
              <<: *login
              zone: "{{ dsm_step.settings.zone | default('', true) | trim | default(omit, true) }}"
              record: "{{ __carry_out_records.name }}"
              type: "{{ __carry_out_type }}"
            state: absent
          check_mode: true
          loop: [A, AAAA, CNAME]
          loop_control: &each_type
            loop_var: __carry_out_type
          changed_when: false
          register: __carry_out_found
      rescue:
        - name: Report the dynamic DNS failure
          kmsops.fortanix_dsm.refuse:
            reasons: "{{ ansible_failed_result.results | default([ansible_failed_result]) | kmsops.fortanix_dsm._describe_nsupdate_failure(dsm_step) }}"
          no_log: false

    - name: Check that dynamic DNS can redirect the name
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __carry_out_found.results | kmsops.fortanix_dsm._check_nsupdate_results(dsm_step) }}"
      no_log: false

    - name: Test that the DNS server stores a change
      when: dsm_step.trial
      block:
        - name: Change the name's TTL by one second and restore it
          ansible.builtin.command:
            argv: ["{{ ansible_playbook_python }}", "{{ __carry_out_task_file | dirname }}/../../files/try_dns_update.py"]
            stdin: "{{ __carry_out_dns_login | combine(__carry_out_dns_name) | to_json }}"
          vars:
            __carry_out_dns_name:
              # The module returns the zone when the name has no record of the requested type.
              zone: "{{ __carry_out_found.results[-1].record.zone }}"
              record: "{{ __carry_out_records.name }}"
              types: "{{ __carry_out_records.present | list }}"
          check_mode: false
          changed_when: false
          failed_when: false
          no_log: true
          register: __carry_out_dns_trial

        - name: Check that the DNS server accepted the change
          kmsops.fortanix_dsm.refuse:
            reasons: "{{ [__carry_out_dns_trial | combine({'failed': true})] | kmsops.fortanix_dsm._describe_nsupdate_failure(dsm_step) }}"
          no_log: false
          when: __carry_out_dns_trial.rc | default(1) != 0

        - name: Report the findings of the dynamic DNS test
          ansible.builtin.include_tasks: redirect_findings.yml
          vars:
            __carry_out_found_now: "{{ __carry_out_dns_trial.stdout | from_json | kmsops.fortanix_dsm._build_nsupdate_findings(dsm_step) }}"

    - name: Change the records
      when: not dsm_step.trial
      vars:
        __carry_out_changes: "{{ __carry_out_found.results | kmsops.fortanix_dsm._order_record_changes(__carry_out_records) }}"
      block:
        - name: Remove the addresses of the other IP version
          community.general.nsupdate: &remove
            <<: *record
            state: absent
          loop: "{{ __carry_out_changes.remove_first }}"
          loop_control: *each_type

        - name: Set the name's addresses
          community.general.nsupdate: &set
            <<: *record
            value: "{{ __carry_out_records.present[__carry_out_type] }}"
            ttl: "{{ __carry_out_records.ttl }}"
          loop: "{{ __carry_out_changes.replace }}"
          loop_control: *each_type

        - name: Add the addresses of the new IP version
          community.general.nsupdate: *set
          loop: "{{ __carry_out_changes.add }}"
          loop_control: *each_type

        - name: Remove the addresses of the former IP version
          community.general.nsupdate: *remove
          loop: "{{ __carry_out_changes.remove_last }}"
          loop_control: *each_type
      rescue:
        - name: Report the dynamic DNS failure
          kmsops.fortanix_dsm.refuse:
            reasons: >-
              {{ ansible_failed_result.results | default([ansible_failed_result])
                 | kmsops.fortanix_dsm._describe_nsupdate_failure(dsm_step, __carry_out_changes.if_failed) }}
          no_log: false
