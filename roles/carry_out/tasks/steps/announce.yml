# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Add the node with the task files that redirect clients
  vars: {__dsm_step_may_fail: true}
  block:
    - name: Run each task file
      ansible.builtin.include_tasks: run_site_task_file.yml
      loop: "{{ range(__carry_out_automatic_steps | length) | list }}"
      loop_control:
        loop_var: __carry_out_number
      vars:
        __carry_out_site_step: "{{ __carry_out_automatic_steps[__carry_out_number] }}"
        dsm_step: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks) }}"  # noqa: var-naming
  rescue:
    # The other nodes are serving clients, and the next node should still join.
    - name: Warn that clients may not be using the node
      kmsops.fortanix_dsm.show:
        warning:
          code: REDIRECT_FAILED
          message: "{{ __carry_out_step.node }} has joined, but clients may not be using it: {{ __carry_out_failed_task }}"
          remedy: manually add {{ __carry_out_step.address }} to the DNS record or load balancer for {{ __carry_out_service_name }}
      no_log: false
