# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file specified in __carry_out_site_step.
- name: Redirect clients
  block:
    - name: Run the task file
      ansible.builtin.import_tasks: ../run_site_task_file.yml
      vars:
        dsm_step: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks) }}"  # noqa: var-naming
  rescue:
    - name: Report the failed task
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: REDIRECT_FAILED
            message: >-
              a step that redirects clients to {{ __carry_out_step.node }} failed:
              {{ __carry_out_failed_task }}
              The earlier steps completed, so clients may reach either site
            ways: "{{ __carry_out_task_fixes + [__carry_out_then_rerun, __carry_out_skip_redirection] }}"
        is_refusal: false
      no_log: false
      vars:
        __carry_out_skip_redirection:
          text: if you redirect all clients manually instead, skip this step
          command: {playbook: THIS_RUN, variables: {dsm_accept: REDIRECT_FAILED}}
          is_override: true
