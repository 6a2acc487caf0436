# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs __carry_out_site_step, an entry of dsm_rehearsal_checks. Its arguments and its output may be secrets.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: check
    __carry_out_phase_subject: "{{ __carry_out_site_step.name }}"

- name: Run one of the team's checks
  block:
    - name: Run the check's command (at most 30 min)
      kmsops.fortanix_dsm.lenient_command:
        argv: >-
          {{ ('dsm_rehearsal_checks' | kmsops.fortanix_dsm._setting)[__carry_out_site_step.number]
             | kmsops.fortanix_dsm._build_check_command(__carry_out_step.for_tasks.nodes[0].address) }}
        stdin: ''
      # The isolation lets this host reach the API.
      delegate_to: "{{ __carry_out_settings.api_host }}"
      become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars, asked=__carry_out_site_step.become) }}"
      vars: {ansible_become: null}
      timeout: 1800
      changed_when: false
      no_log: true
      # Ansible does not run a rescue section for an unreachable host, so the nodes would not be wiped.
      ignore_unreachable: true
      any_errors_fatal: false
      when: __carry_out_site_step.method == 'command'
      register: __carry_out_checked

    - name: Fail if the command's host is unreachable
      ansible.builtin.fail:
        msg: "{{ __carry_out_settings.api_host }} is not responding."
      no_log: false
      when: __carry_out_checked is unreachable

    # See run_site_task_file.yml for the reason for the loop.
    - name: Include the check's task file
      ansible.builtin.include_tasks:
        file: "{{ __carry_out_task_file }}"
        apply:
          delegate_to: localhost
          become: "{{ lookup('kmsops.fortanix_dsm.delegate') | kmsops.fortanix_dsm._become(hostvars) }}"
          vars: {ansible_become: null}
          any_errors_fatal: false
          no_log: true
      loop: "{{ [__carry_out_site_step.file] | select | list }}"
      loop_control:
        loop_var: __carry_out_task_file
      vars:
        dsm_step: >-  # noqa: var-naming
          {{ __carry_out_step.for_tasks
             | combine({'settings': ('dsm_rehearsal_checks' | kmsops.fortanix_dsm._setting)[__carry_out_site_step.number].settings | default({}, true)}) }}

    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
  rescue:
    - name: Report the failed check
      kmsops.fortanix_dsm.step_failure:
        purpose: rehearsal check
        step: "{{ __carry_out_step }}"
        site_step: "{{ __carry_out_site_step }}"
      no_log: false
