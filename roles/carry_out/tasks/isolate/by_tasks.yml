# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file in dsm_isolation.
- name: Change the isolation with the site's task file
  block:
    - name: Run the task file
      ansible.builtin.import_tasks: ../run_site_task_file.yml
      vars:
        __carry_out_site_step: {file: "{{ __carry_out_step.task_file }}"}
        dsm_step: "{{ __carry_out_step.for_tasks }}"  # noqa: var-naming
  rescue:
    - name: Report the failed task
      kmsops.fortanix_dsm.step_failure:
        purpose: isolation file
        step: "{{ __carry_out_step }}"
        steps_variable: "{{ carry_out_plan.steps_variable }}"
      no_log: false
