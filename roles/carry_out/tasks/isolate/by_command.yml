# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs dsm_isolate_argv or dsm_unisolate_argv. Any of its arguments may be a secret.
# Saved first, because a delegated task sees the connection variables of its delegate.
- name: Read the command
  ansible.builtin.set_fact:
    __carry_out_isolating_argv: "{{ __carry_out_step.command_variable | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
  no_log: true

- name: Change the firewall
  block:
    - name: "{{ __carry_out_step.command_title }}"
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __carry_out_isolating_argv }}"
        stdin: ''
        is_change: true
      delegate_to: "{{ __carry_out_step.command_host }}"
      become: "{{ __carry_out_step.command_host | kmsops.fortanix_dsm._become(hostvars, asked=__carry_out_settings.isolate_become) }}"
      vars: {ansible_become: null}
      changed_when: false
      no_log: true
  rescue:
    - name: Report the failed command
      kmsops.fortanix_dsm.step_failure:
        purpose: isolation command
        step: "{{ __carry_out_step }}"
      no_log: false
