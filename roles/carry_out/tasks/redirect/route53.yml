# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The "route53" step: points a name in Amazon Route 53 at the nodes in dsm_step only.
- name: Redirect clients by Route 53
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __carry_out_records: "{{ dsm_step | kmsops.fortanix_dsm._build_dns_records }}"
  block:
    - name: Check the Route 53 settings
      ansible.builtin.fail:
        msg: "{{ __carry_out_records.problem }}"
      no_log: false
      when: __carry_out_records.problem | length > 0

    - name: Read the records
      block:
        - name: List the Route 53 zones
          amazon.aws.route53_info:
            <<: &login
              access_key: "{{ dsm_step.settings.access_key | default('', true) | trim | default(omit, true) }}"
              secret_key: "{{ dsm_step.settings.secret_key | default('', true) | trim | default(omit, true) }}"
              session_token: "{{ dsm_step.settings.session_token | default('', true) | trim | default(omit, true) }}"
              endpoint_url: "{{ dsm_step.settings.endpoint_url | default('', true) | trim | default(omit, true) }}"
            query: hosted_zone
          when: dsm_step.trial
          register: __carry_out_zones

        - name: Query Route 53 for the name's records
          amazon.aws.route53:
            <<: &record
              <<: *login
              hosted_zone_id: "{{ dsm_step.settings.hosted_zone_id | default('', true) | trim | basename | default(omit, true) }}"
              zone: "{{ dsm_step.settings.zone | trim }}"
              private_zone: "{{ dsm_step.settings.private_zone | default(false, true) }}"
              record: "{{ __carry_out_records.name }}"
              type: "{{ __carry_out_type }}"
              # If Route 53 is busy, the module would wait for up to 500 seconds.
              retry_interval: 2
            state: get
          loop: [A, AAAA, CNAME]
          loop_control: &each_type
            loop_var: __carry_out_type
          register: __carry_out_found
      rescue:
        - name: Report the Route 53 failure
          kmsops.fortanix_dsm.refuse:
            reasons: "{{ ansible_failed_result.results | default([ansible_failed_result]) | kmsops.fortanix_dsm._describe_route53_failure(dsm_step) }}"
          no_log: false

    - name: Check that Route 53 can redirect the name
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __carry_out_found.results | kmsops.fortanix_dsm._check_route53_results(dsm_step, __carry_out_zones) }}"
      no_log: false

    - name: Report the Route 53 findings
      ansible.builtin.include_tasks: redirect_findings.yml
      vars:
        __carry_out_found_now: >-
          {{ __carry_out_found.results | kmsops.fortanix_dsm._build_route53_findings(dsm_step, __carry_out_zones, __carry_out_steps_of_service) }}

    - name: Change the records
      when: not dsm_step.trial
      vars:
        __carry_out_changes: "{{ __carry_out_found.results | kmsops.fortanix_dsm._order_record_changes(__carry_out_records) }}"
      block:
        - name: Remove the addresses of the other IP version from Route 53
          amazon.aws.route53: &remove
            <<: *record
            state: absent
          loop: "{{ __carry_out_changes.remove_first }}"
          loop_control: *each_type

        - name: Set the name's addresses in Route 53
          amazon.aws.route53: &set
            <<: *record
            state: present
            overwrite: true
            value: "{{ __carry_out_records.present[__carry_out_type] }}"
            ttl: "{{ __carry_out_records.ttl }}"
          loop: "{{ __carry_out_changes.replace }}"
          loop_control: *each_type

        - name: Add the addresses of the new IP version to Route 53
          amazon.aws.route53: *set
          loop: "{{ __carry_out_changes.add }}"
          loop_control: *each_type

        - name: Remove the addresses of the former IP version from Route 53
          amazon.aws.route53: *remove
          loop: "{{ __carry_out_changes.remove_last }}"
          loop_control: *each_type
      rescue:
        - name: Report the Route 53 failure
          kmsops.fortanix_dsm.refuse:
            reasons: >-
              {{ ansible_failed_result.results | default([ansible_failed_result])
                 | kmsops.fortanix_dsm._describe_route53_failure(dsm_step, __carry_out_changes.if_failed) }}
          no_log: false
