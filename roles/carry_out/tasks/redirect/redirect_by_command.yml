# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the command __carry_out_site_step. Any of its arguments may be a secret.
- name: Redirect clients
  block:
    - name: Run a command that redirects clients
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __carry_out_site_step.argv }}"
        stdin: ''
        is_change: true
      delegate_to: "{{ __carry_out_runner }}"
      become: "{{ __carry_out_runner | kmsops.fortanix_dsm._become(hostvars, asked=__carry_out_site_step.become | default(false)) }}"
      vars:
        ansible_become: null
        __carry_out_runner: "{{ 'dsm_open_service_host' | kmsops.fortanix_dsm._setting }}"
      changed_when: true
      no_log: true
      register: __carry_out_commands
  rescue:
    - name: Report the failed command
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: REDIRECT_FAILED
            message: >-
              a command that redirects clients to {{ __carry_out_step.node }} failed:
              {{ ansible_failed_result | kmsops.fortanix_dsm._describe_failed_commands([__carry_out_site_step]) }}
              The earlier steps completed, so clients may reach either site
            ways: [correct the problem, "{{ __carry_out_then_rerun }}"]
        is_refusal: false
      no_log: false
  always:
    - name: Add up the time spent in site commands
      ansible.builtin.set_fact:
        __carry_out_command_seconds: "{{ __carry_out_command_seconds | float + __carry_out_commands | kmsops.fortanix_dsm._sum_command_seconds }}"
