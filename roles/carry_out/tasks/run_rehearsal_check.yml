# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs __carry_out_site_step, an entry of dsm_rehearsal_checks. Its arguments and its output may be secrets.
- name: Run one of the team's checks
  block:
    - name: Run the check's command (at most 30 min)
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __carry_out_site_step | kmsops.fortanix_dsm._build_check_command(__carry_out_step.for_tasks.nodes[0].address) }}"
        stdin: ''
      # The isolation lets this host reach the API.
      delegate_to: "{{ __carry_out_api_host }}"
      become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars, asked=__carry_out_site_step.become | default(false)) }}"
      vars: {ansible_become: null}
      timeout: 1800
      changed_when: false
      no_log: true
      # Ansible does not run a rescue section for an unreachable host, so the nodes would not be wiped.
      ignore_unreachable: true
      any_errors_fatal: false
      when: not __carry_out_site_step.tasks | default('', true)
      register: __carry_out_checked

    - name: Fail if the command's host is unreachable
      ansible.builtin.fail:
        msg: "{{ __carry_out_api_host }} is not responding."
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
      loop: "{{ [__carry_out_site_step.tasks | default('')] | select | map('kmsops.fortanix_dsm._find_task_file', __carry_out_inventories) | list }}"
      loop_control:
        loop_var: __carry_out_task_file
      vars:
        dsm_step: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks) }}"  # noqa: var-naming

    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
  rescue:
    - name: Report the failed check
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: COMMAND_FAILED
            message: >-
              the check '{{ __carry_out_check_name }}' in dsm_rehearsal_checks failed on the restored cluster:
              {{ ansible_failed_result | default({}) | kmsops.fortanix_dsm._describe_check_failure(__carry_out_check_task, __carry_out_site_step) }}.
              Its output is hidden, because it may contain secrets
            remedy: try the check against production. If it passes there, find out what the backup lacks. Then rehearse again
        is_refusal: false
      no_log: false
      vars:
        __carry_out_check_task: "{{ ansible_failed_task | default({}) }}"
