# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file of __carry_out_site_step.
- name: Redirect clients
  block:
    - name: Run the task file
      ansible.builtin.import_tasks: ../run_site_task_file.yml
      vars:
        dsm_step: >-  # noqa: var-naming
          {{ __carry_out_step.for_tasks | combine({'settings': __carry_out_steps_of_service[__carry_out_site_step.number].settings | default({}, true)}) }}
  rescue:
    - name: Report the failed task
      kmsops.fortanix_dsm.step_failure:
        purpose: redirect file
        step: "{{ __carry_out_step }}"
        steps_variable: "{{ carry_out_plan.steps_variable }}"
      no_log: false
