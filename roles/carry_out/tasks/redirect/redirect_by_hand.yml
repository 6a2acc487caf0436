# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Asks the operator to redirect clients, and ends the run. On a rerun, or if clients have already arrived, the run continues and checks the redirection.
- name: Record the request on the host
  kmsops.fortanix_dsm.node_notes:
    notes:
      asked-to-redirect: "{{ __carry_out_step.cluster }} {{ __carry_out_request }}\n"
  register: __carry_out_asked

- name: Leave the waiting to the next approval in the AWX workflow
  when:
    - __dsm_approval_follows | default(false)
    - not __carry_out_step.has_clients
    - not __carry_out_step.is_repeated
  block:
    - name: Show the change that the operator has to make
      kmsops.fortanix_dsm.show:
        result: "{{ __carry_out_restored_prefix }}Waiting for you to redirect clients."
        next:
          - "{{ __carry_out_dns_step }}"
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
  ansible.builtin.include_tasks: wait_for_operator.yml
  vars:
    __carry_out_manual_step: "{{ __carry_out_dns_step }}"
    __carry_out_rerun: When the change is in place, rerun the playbook
  when:
    - __carry_out_asked is changed
    - not __carry_out_step.has_clients
    - __dsm_redirection_is_confirmed is not defined
    # Each stage of a move repeats the redirection behind a load balancer.
    - not __carry_out_step.is_repeated

- name: Show a new request, because an earlier step may have redirected only some clients
  kmsops.fortanix_dsm.show:
    warning: "If you have not already done so, {{ __carry_out_request }}"
  no_log: false
  when: __carry_out_asked is changed and __carry_out_step.has_clients and __carry_out_number > 0

- name: Save the request, in case clients have not arrived yet
  ansible.builtin.set_fact:
    __carry_out_awaited: "{{ __carry_out_for_tasks | combine(__carry_out_step.for_tasks) }}"
