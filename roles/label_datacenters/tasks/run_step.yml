# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Move the database
  vars:
    __label_datacenters_step: "{{ __label_datacenters_move.steps[__label_datacenters_position] }}"
  block:
    - name: Run a command that moves the database
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __label_datacenters_step.argv }}"
        is_change: true
      delegate_to: "{{ peer_query_member }}"
      changed_when: true
      # Any argument may be a secret.
      no_log: true
  rescue:
    - name: Fail because a relabel command failed
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: COMMAND_FAILED
            message: >-
              a step in dsm_relabel_steps failed for {{ __label_datacenters_move.node }}.
              {{ ansible_failed_result | kmsops.fortanix_dsm._describe_failed_commands([__label_datacenters_step]) }}
            ways: [{text: "correct the cause, then rerun the playbook", command: {playbook: THIS_RUN}}]
        is_refusal: false
      no_log: false
