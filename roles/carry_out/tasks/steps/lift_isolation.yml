# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove network isolation with the site's command
  ansible.builtin.include_tasks: isolate/isolate_by_command.yml
  vars:
    __carry_out_isolating: {variable: dsm_unisolate_argv, task: Remove the host's network isolation}
  # If no method is configured, an operator has removed the isolation manually.
  when: "'dsm_unisolate_argv' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | length > 0"

- name: Remove network isolation with the site's task file
  ansible.builtin.include_tasks: isolate/isolate_by_tasks.yml
  vars:
    __carry_out_isolation_state: absent
  when: __carry_out_isolation_file | length > 0

- name: Remove the isolation rules from the host's firewall
  kmsops.fortanix_dsm.node_firewall:
    state: absent
    except_for: "{{ __carry_out_step.probed + [__carry_out_service] if __carry_out_step.reports_blocked else [] }}"
    notes: &outdated {requested: null, isolated: null}
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.has_firewall
  register: __carry_out_lifted
  vars: {__dsm_reads_back: true}

- name: Warn about saved rules that remain
  kmsops.fortanix_dsm.show:
    warning: "On {{ __carry_out_step.host }}, {{ __carry_out_lifted.note }}"
  no_log: false
  when: __carry_out_lifted.note | default('') | length > 0

# Tests and rehearsals report this after their result.
- name: Save the connections that the firewall blocked
  ansible.builtin.set_fact:
    carry_out_blocked:
      - >-
        Network isolation blocked connections from {{ __carry_out_step.host }} to {{ __carry_out_lifted.blocked | join(', ') }}.
        If DSM needs one of these to start (for online attestation, for example), add it to dsm_isolation_allow.
  when: __carry_out_step.reports_blocked and __carry_out_lifted.blocked | default([]) | length > 0

- name: Remove the backup request and the isolation marker
  kmsops.fortanix_dsm.node_notes:
    notes: *outdated
  delegate_to: "{{ __carry_out_step.host }}"
  when: not __carry_out_step.has_firewall
  vars: {__dsm_reads_back: true}
