# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ends the run with REDIRECT_BY_HAND. Needs __carry_out_request and __carry_out_rerun.
- name: Show the change that the operator has to make
  kmsops.fortanix_dsm.show:
    result: "{{ __carry_out_step.result_prefix }}Waiting for you to redirect clients (REDIRECT_BY_HAND)."
    next: &steps
      - "{{ __carry_out_request.change }}"
      - {text: "{{ __carry_out_rerun }}", command: {playbook: THIS_RUN}}
    severity: caution
  no_log: false

- name: Stop until the operator has redirected clients
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: REDIRECT_BY_HAND
        message: the cluster on {{ __carry_out_step.node }} is waiting for clients
        ways: *steps
  no_log: false
  vars: {__dsm_is_summarised: true}
