# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file of __carry_out_site_step.
- name: Redirect clients
  block:
    - name: Run the task file
      ansible.builtin.import_tasks: ../run_site_task_file.yml
      vars:
        dsm_step: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks) }}"  # noqa: var-naming
  rescue:
    - name: Fail because a task did
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: REDIRECT_FAILED
            message: >-
              a step that redirects clients to {{ __carry_out_step.node }} has failed:
              {{ __carry_out_failed_task }}
              The steps before it are done, and clients may reach either site
            remedy: repair that, then run this again. If you redirect all clients by hand instead, add -e dsm_accept=REDIRECT_FAILED
            offers:
              - text: then run this again
              - text: add -e dsm_accept=REDIRECT_FAILED
                variables: {dsm_accept: REDIRECT_FAILED}
      no_log: false
