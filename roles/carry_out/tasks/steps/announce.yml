# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an AnnounceTasks.
- name: Add the node with the task files that redirect clients
  vars: {__dsm_step_may_fail: true}
  block:
    - name: Run each task file
      ansible.builtin.include_tasks: run_site_task_file.yml
      loop: "{{ __carry_out_step.site_steps }}"
      loop_control:
        loop_var: __carry_out_site_step
        label: "{{ __carry_out_site_step.number }}"
      vars:
        dsm_step: >-  # noqa: var-naming
          {{ __carry_out_step.for_tasks | combine({'settings': __carry_out_steps_of_service[__carry_out_site_step.number].settings | default({}, true)}) }}
  rescue:
    - name: Warn that clients may not be using the node
      kmsops.fortanix_dsm.step_failure:
        purpose: announcement
        step: "{{ __carry_out_step }}"
        steps_variable: "{{ carry_out_plan.steps_variable }}"
      no_log: false
