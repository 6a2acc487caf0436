# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the command of __carry_out_site_step. Any of its arguments may be a secret.
- name: Redirect clients
  block:
    - name: Run a command that redirects clients
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __carry_out_steps_of_service[__carry_out_site_step.number].argv }}"
        stdin: ''
        is_change: true
      delegate_to: "{{ __carry_out_step.command_host }}"
      become: "{{ __carry_out_step.command_host | kmsops.fortanix_dsm._become(hostvars, asked=__carry_out_site_step.become) }}"
      vars: {ansible_become: null}
      changed_when: true
      no_log: true
  rescue:
    - name: Report the failed command
      kmsops.fortanix_dsm.step_failure:
        purpose: redirect command
        step: "{{ __carry_out_step }}"
        site_step: "{{ __carry_out_site_step }}"
        steps_variable: "{{ carry_out_plan.steps_variable }}"
      no_log: false
