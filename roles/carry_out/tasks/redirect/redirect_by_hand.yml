# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Asks the operator to redirect clients, and ends the run. On a rerun, or if clients have already arrived, the run continues and checks the redirection.
- name: Describe the change
  kmsops.fortanix_dsm.redirect_request:
    step: "{{ __carry_out_step }}"
    steps_variable: "{{ carry_out_plan.steps_variable }}"
    site_step: "{{ __carry_out_site_step }}"
  register: __carry_out_request

- name: Record the request on the host
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_request.notes }}"
  register: __carry_out_asked

- name: Leave the waiting to the next approval in the AWX workflow
  when:
    - __dsm_approval_follows | default(false)
    - __carry_out_step.asks_operator
  block:
    - name: Show the change that the operator has to make
      kmsops.fortanix_dsm.show:
        result: "{{ __carry_out_step.result_prefix }}Waiting for you to redirect clients."
        next:
          - "{{ __carry_out_request.change }}"
          - Give the next approval in this workflow.
        severity: caution
        is_lasting: true
      no_log: false

    - name: Let the job succeed  # noqa: var-naming[no-role-prefix]
      ansible.builtin.set_fact:
        __dsm_awaits_approval: true

    - name: Skip the steps that need clients
      kmsops.fortanix_dsm.refuse:
        reasons:
          - {code: REDIRECT_BY_HAND, message: "this job ends here as planned, and the workflow continues"}
      no_log: false

- name: End the run until the operator has redirected clients
  ansible.builtin.include_tasks: redirect/wait_for_operator.yml
  vars:
    __carry_out_rerun: When the change is in place, rerun the playbook
  when:
    - __carry_out_asked is changed
    - __carry_out_step.asks_operator
    - __dsm_redirection_is_confirmed is not defined

- name: Show a new request, because an earlier step may have redirected only some clients
  kmsops.fortanix_dsm.show:
    warning: "If you have not already done so, {{ __carry_out_request.request }}"
  no_log: false
  when: __carry_out_asked is changed and __carry_out_step.has_clients and __carry_out_site_step.number > 0
