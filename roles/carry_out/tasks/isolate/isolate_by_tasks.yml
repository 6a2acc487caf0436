# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file in dsm_isolation. __carry_out_isolation_state is present or absent.
- name: Change the isolation with the site's task file
  block:
    - name: Run the task file
      ansible.builtin.import_tasks: ../run_site_task_file.yml
      vars:
        __carry_out_site_step: {tasks: "{{ __carry_out_isolation_file }}"}
        dsm_step: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks, {'state': __carry_out_isolation_state}) }}"  # noqa: var-naming
  rescue:
    - name: Report the failed task
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: COMMAND_FAILED
            message: in the dsm_isolation task file, {{ __carry_out_failed_task }}
            ways: [correct the problem, "{{ __carry_out_then_rerun }}"]
        is_refusal: false
      no_log: false
