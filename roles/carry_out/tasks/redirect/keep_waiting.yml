# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The operator has been asked to redirect clients, but they have not arrived.
- name: Describe the change that is still needed
  kmsops.fortanix_dsm.redirect_request:
    step: "{{ __carry_out_step }}"
    steps_variable: "{{ carry_out_plan.steps_variable }}"
    endpoints: "{{ __carry_out_led.endpoints | default(omit) if __carry_out_step.leaving | length > 0 else omit }}"
  register: __carry_out_request

- name: End the run until the operator has redirected clients
  ansible.builtin.import_tasks: wait_for_operator.yml
  vars:
    __carry_out_rerun: When that is done and cached DNS answers have expired, rerun the playbook
