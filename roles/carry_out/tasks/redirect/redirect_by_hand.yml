# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Asks people to redirect clients, and ends the run. If it is repeated, or sees that clients have come, it goes on and checks their work.
- name: Note on the host that people were asked
  kmsops.fortanix_dsm.node_notes:
    notes:
      asked-to-redirect: "{{ __carry_out_step.cluster }} {{ __carry_out_request }}\n"
  register: __carry_out_asked

- name: Leave the wait to the approval that follows this job in AWX
  when:
    - __dsm_approval_follows | default(false)
    - not __carry_out_step.has_clients
    - not __carry_out_step.is_repeated
  block:
    - name: Show what people have to change
      kmsops.fortanix_dsm.show:
        outcome: "Waiting for you to {{ __carry_out_request }} When that is done, give the next approval of this workflow."
      no_log: false

    - name: Let the job succeed  # noqa: var-naming[no-role-prefix]
      ansible.builtin.set_fact:
        __dsm_awaits_approval: true

    - name: Skip the steps that need clients
      ansible.builtin.fail:
        msg: "REDIRECT_BY_HAND: this job ends here as planned, and the workflow goes on."
      no_log: false

- name: End the run until people have redirected clients
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: REDIRECT_BY_HAND
        message: the cluster on {{ __carry_out_step.node }} waits for its clients
        remedy: "{{ __carry_out_request }} When that is done, run this again"
        offers:
          - text: When that is done, run this again
  no_log: false
  when:
    - __carry_out_asked is changed
    - not __carry_out_step.has_clients
    - __dsm_redirection_is_confirmed is not defined
    # Each stage of a move repeats the redirection behind a load balancer.
    - not __carry_out_step.is_repeated

- name: Show a new request, because an earlier step may have moved the service name
  kmsops.fortanix_dsm.show:
    warning: "Unless that is done, {{ __carry_out_request }}"
  no_log: false
  when: __carry_out_asked is changed and __carry_out_step.has_clients and __carry_out_number > 0

- name: Save the request, in case clients have not followed yet
  ansible.builtin.set_fact:
    __carry_out_awaited: "{{ __carry_out_request }}"
