# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the site's command, described by __carry_out_isolating. Any of its arguments may be a secret.
# Saved first, because a delegated task sees the connection variables of its delegate.
- name: Read the command
  ansible.builtin.set_fact:
    __carry_out_isolating_argv: "{{ __carry_out_isolating.variable | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
  no_log: true

- name: Change the firewall
  block:
    - name: "{{ __carry_out_isolating.task }}"
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __carry_out_isolating_argv }}"
        stdin: ''
        is_change: true
      delegate_to: "{{ __carry_out_isolate_host }}"
      become: "{{ __carry_out_isolate_host | kmsops.fortanix_dsm._become(hostvars, asked='carry_out_isolate_become' | kmsops.fortanix_dsm._option) }}"
      vars: {ansible_become: null}
      changed_when: false
      no_log: true
      register: __carry_out_commands
  rescue:
    - name: Report the failed command
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: COMMAND_FAILED
            message: on {{ __carry_out_isolate_host }}, {{ ansible_failed_result | kmsops.fortanix_dsm._describe_failed_commands([__carry_out_as_step]) }}
            ways: [correct the problem, "{{ __carry_out_then_rerun }}"]
        is_refusal: false
      no_log: false
      vars:
        __carry_out_as_step: {name: "{{ __carry_out_isolating.variable }}", argv: "{{ __carry_out_isolating_argv }}"}
  always:
    - name: Add up the time spent in site commands
      ansible.builtin.set_fact:
        __carry_out_command_seconds: "{{ __carry_out_command_seconds | float + __carry_out_commands | kmsops.fortanix_dsm._sum_command_seconds }}"
